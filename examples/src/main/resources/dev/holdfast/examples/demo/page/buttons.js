'use strict';

/** The buttons of the workers: each asks first, then tells the demo, with the token that only this page has. */
const Buttons = (() => {
  const token = document.querySelector('meta[name=holdfast-token]').content;
  const meanings = {
    kill: 'Sends SIGKILL, so the worker cannot clean up. Its locks become free when their leases expire, and the other workers finish its orders.',
    pause: 'Sends SIGSTOP, like a long GC pause. If the pause outlasts the lease, other workers acquire its locks, and the ledger must reject its stale writes.',
    resume: 'Sends SIGCONT. The worker continues and is notified of the leases it has lost.',
  };
  let asked;

  async function press({ worker, verb }) {
    say(`${verb}: worker ${worker} …`);
    try {
      const answer = await fetch(`/workers/${worker}/${verb}`, { method: 'POST', headers: { 'X-Holdfast-Token': token } });
      say((await answer.text()).trim(), !answer.ok);
    } catch (failure) {
      say('the demo is not responding', true);
    }
  }

  function ask(worker, verb) {
    asked = { worker, verb };
    const title = verb[0].toUpperCase() + verb.slice(1);
    at('ask-title').textContent = `${title} worker ${worker}?`;
    at('ask-text').textContent = meanings[verb];
    at('ask-yes').textContent = title;
    at('ask-yes').className = 'main ' + verb;
    at('ask').showModal();
  }

  function button(worker, verb) {
    const button = make('button');
    button.type = 'button';
    name(button, worker, verb);
    button.addEventListener('click', () => {
      if (button.getAttribute('aria-disabled') !== 'true') ask(worker, button.dataset.verb);
    });
    return button;
  }

  function name(button, worker, verb) {
    if (button.dataset.verb === verb) return;
    button.dataset.verb = verb;
    button.textContent = verb[0].toUpperCase() + verb.slice(1);
    button.setAttribute('aria-label', `${button.textContent} worker ${worker}`);
  }

  /** The two buttons of a worker: the same ones as long as the page lives, so that the focus stays where it is. */
  function of(worker) {
    const hold = button(worker, 'pause');
    const kill = button(worker, 'kill');
    kill.className = 'kill';
    const show = (state, running) => {
      name(hold, worker, state === 'paused' ? 'resume' : 'pause');
      const useless = !running || state !== 'running' && state !== 'paused';
      for (const button of [hold, kill]) button.setAttribute('aria-disabled', useless);
    };
    return { buttons: [hold, kill], show };
  }

  function start() {
    at('ask-no').addEventListener('click', () => at('ask').close());
    at('ask-yes').addEventListener('click', () => {
      at('ask').close();
      press(asked);
    });
  }

  return { of, start };
})();
