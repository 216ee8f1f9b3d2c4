'use strict';

const hue = worker => 'w' + ((worker - 1) % 8 + 1);
const operations = totals => totals.accepted + totals.rejected + totals.duplicates;

function figure(id, value, unit, alert) {
  const element = at(id);
  element.replaceChildren(value);
  if (unit) element.append(make('small', '', unit));
  element.classList.toggle('alert', Boolean(alert));
}

const phases = {
  starting: () => 'starting the workers',
  running: state => `running, ${Math.floor(state.elapsed)} of ${state.facts.seconds} s`,
  checking: () => 'checking the results',
  passed: () => 'finished, all checks passed',
  failed: () => 'finished, a check failed',
};

let told;

/** Said aloud only when it becomes another one, not every second. */
function sayPhase({ phase }) {
  if (phase === told) return;
  told = phase;
  if (phase === 'passed' || phase === 'failed') say(phases[phase](), phase === 'failed');
}

function showPhase(state) {
  sayPhase(state);
  at('phase').className = 'phase ' + state.phase;
  at('phase').textContent = phases[state.phase](state);
  const done = { starting: 0, running: state.elapsed / state.facts.seconds }[state.phase] ?? 1;
  at('done').style.width = Math.min(100, 100 * done) + '%';
  const { workers, threads, leaseMillis, redis, orders } = state.facts;
  at('facts').textContent =
    `${workers} worker JVMs with ${threads} threads each · lease ${leaseMillis / 1000} s · Redis: ${redis} · ${orders}`;
}

function showFigures({ totals }, points) {
  const last = points[points.length - 1];
  if (last) figure('rate', grouped(last.operations));
  figure('p50', millis(totals.waits.p50 / 1000), 'ms');
  figure('p99', millis(totals.waits.p99 / 1000), 'ms');
  figure('holds', grouped(totals.holds));
  figure('handed', totals.holds ? Math.round(100 * totals.arrivals.local / totals.holds) : '0', '%');
  figure('losses', grouped(totals.losses), '', totals.losses);
  figure('refused', grouped(totals.refused), '', totals.refused);
}

/** @param permit holding or waiting, if the thread is at the semaphore */
function threadRow(thread, now, permit, semaphore) {
  const row = make('tr', permit ? 'permit' : thread.phase);
  row.append(
    make('td', 'n', thread.thread),
    make('td', 'is', { holding: 'holds', waiting: 'waits', idle: '–' }[permit || thread.phase]),
    make('td', 'lock', permit ? semaphore : thread.account || ''),
    make('td', 'token', thread.token || ''),
    make('td', 'for', thread.account ? millis(Math.max(0, 1000 * (now - thread.since))) + ' ms' : ''));
  row.children[2].title = thread.account || '';
  row.children[3].title = thread.token ? 'fencing token' : '';
  return row;
}

/** What is shown of a worker. It stays, and only its texts change, so that a button keeps the focus. */
function workerPanel({ worker, pid }) {
  const panel = make('div');
  const title = make('h3', '', 'Worker ' + worker);
  const state = make('span', 'state');
  const orders = make('span', 'ops');
  title.append(make('span', '', 'pid ' + pid), state, orders);
  const head = make('div', 'worker-head');
  const control = Buttons.of(worker);
  head.append(title, ...control.buttons);
  const heads = make('tr');
  for (const [type, text] of [['n', 'thread'], ['is', 'state'], ['lock', 'lock'], ['token', 'fencing token'], ['for', 'duration']]) {
    const cell = make('th', type);
    cell.scope = 'col';
    cell.append(make('span', 'unseen', text));
    heads.append(cell);
  }
  const thead = make('thead');
  thead.append(heads);
  const tbody = make('tbody');
  const table = make('table');
  table.setAttribute('aria-label', 'Threads of worker ' + worker);
  table.append(thead, tbody);
  panel.append(head, table);
  const show = (last, running, now, { name, holders, waiters }) => {
    panel.className = `worker ${hue(worker)} ${last.state}`;
    state.textContent = last.state;
    orders.textContent = grouped(operations(last.totals)) + ' orders';
    control.show(last.state, running);
    const among = (callers, { thread }) => callers.some(caller => caller.worker === worker && caller.thread === thread);
    const permit = thread => among(holders, thread) && 'holding' || among(waiters, thread) && 'waiting';
    tbody.replaceChildren(...last.threads.map(thread => threadRow(thread, now, permit(thread), name)));
  };
  return { panel, show };
}

const panels = new Map();

function showWorkers({ workers, phase, elapsed, semaphore }) {
  for (const worker of workers) {
    if (!panels.has(worker.worker)) {
      panels.set(worker.worker, workerPanel(worker));
      at('workers').append(panels.get(worker.worker).panel);
    }
    panels.get(worker.worker).show(worker, phase === 'running', elapsed, semaphore);
  }
}

function chip(worker, thread, type) {
  return make('span', `chip ${hue(worker)} ${type || ''}`, `${worker}·${thread}`);
}

/** Who waits for which lock, as the threads say: the longest queues first, and in each who has waited longest. */
function queues({ workers, elapsed }) {
  const threads = workers.flatMap(({ worker, threads }) => threads.map(thread => ({ ...thread, worker })));
  const waiting = new Map();
  for (const thread of threads.filter(({ phase }) => phase === 'waiting').sort((a, b) => a.since - b.since)) {
    waiting.set(thread.account, [...waiting.get(thread.account) || [], thread]);
  }
  return [...waiting]
    .sort(([a, one], [b, other]) => other.length - one.length || (a < b ? -1 : 1))
    .slice(0, 6)
    .map(([account, waiters]) => queueRow(account, threads.find(thread => thread.phase === 'holding' && thread.account === account), waiters, elapsed));
}

function queueRow(account, holder, waiters, now) {
  const row = make('li');
  const lock = make('span', 'lock', account);
  lock.title = account;
  const named = ({ worker, thread }) => `worker ${worker}, thread ${thread}`;
  const chips = make('span', 'chips');
  chips.setAttribute('aria-hidden', 'true');
  chips.append(
    holder ? chip(holder.worker, holder.thread, 'holder') : make('span', 'chip', 'no live holder'),
    make('span', 'behind', '←'),
    ...waiters.map(({ worker, thread }) => chip(worker, thread)));
  const text = ` is ${holder ? 'held by ' + named(holder) : 'without a live holder'}; waiting: `
    + waiters.map(waiter => `${named(waiter)} for ${millis(1000 * (now - waiter.since))} ms`).join('; ');
  row.append(lock, make('span', 'unseen', text), chips);
  return row;
}

/** A chip for each permit, with its holder if it has one, and the waiters behind them. */
function showSemaphore({ name, permits, calls, holders, waiters }) {
  at('permits').textContent = `at most ${permits} gateway calls at a time, ${grouped(calls)} so far; holders ← waiters`;
  const chips = make('span', 'chips');
  chips.setAttribute('aria-hidden', 'true');
  chips.append(
    ...holders.map(({ worker, thread }) => chip(worker, thread, 'holder')),
    ...Array.from({ length: permits - holders.length }, () => make('span', 'chip', 'free')),
    make('span', 'behind', '←'),
    ...waiters.map(({ worker, thread }) => chip(worker, thread)));
  const row = make('li');
  row.append(make('span', 'lock', name), make('span', 'unseen', `: ${holders.length} holders, ${waiters.length} waiters`), chips);
  at('semaphore').replaceChildren(row);
}

function counterRow({ name, value, of }) {
  const row = make('li');
  row.append(make('span', 'name', name), make('b', '', spaced(value)), make('span', 'of', of ? 'of ' + spaced(of) : ''));
  if (of) {
    const bar = make('span', 'bar-of');
    bar.setAttribute('aria-hidden', 'true');
    const left = make('span');
    left.style.width = Math.max(0, Math.min(100, 100 * Number(value) / Number(of))) + '%';
    bar.append(left);
    row.append(bar);
  }
  return row;
}

function eventRow(event) {
  const row = make('li');
  row.append(make('time', '', event.at.toFixed(1) + ' s'), make('span', event.kind, event.text));
  return row;
}

function fill(id, rows, otherwise) {
  at(id).replaceChildren(...(rows.length ? rows : [make('li', 'empty', otherwise)]));
}

function showVerdict(state) {
  at('verdict').hidden = state.verdict.length === 0;
  if (!state.verdict.length) return;
  at('verdict').className = 'verdict ' + state.phase;
  at('verdict-title').textContent = state.phase === 'passed' ? 'All checks passed' : 'A check failed';
  at('checks').replaceChildren(...state.verdict.map(check => {
    const [style, mark] = check.skipped ? ['skipped', '–'] : check.passed ? ['', '✓'] : ['bad', '✗'];
    const row = make('li', style);
    const text = make('span', '', check.text.replace(/(\d) (?=\d{3})/g, '$1\u202f'));
    text.append(...check.details.map(detail => make('small', '', detail)));
    row.append(make('span', 'mark', mark), make('b', '', check.name), text);
    return row;
  }));
}

function show(state) {
  Charts.seconds = state.facts.seconds;
  Charts.groups(state.facts.groups);
  Charts.mark(state.events);
  Charts.add(state.points);
  Strip.show(state);
  showPhase(state);
  showFigures(state, state.points);
  showWorkers(state);
  showSemaphore(state.semaphore);
  fill('counters', state.counters.map(counterRow), 'not read yet');
  fill('queues', queues(state), 'no waiters');
  fill('events', state.events.slice().reverse().map(eventRow), 'no events yet');
  showVerdict(state);
}

Charts.start();
Strip.start();
Buttons.start();
listen(() => {
  Charts.clear();
  Strip.clear();
}, show);
