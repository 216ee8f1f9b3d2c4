'use strict';

const hue = worker => 'w' + ((worker - 1) % 8 + 1);
const named = ({ worker, thread }) => `worker ${worker}, thread ${thread}`;
const duration = seconds => seconds < 1 ? millis(Math.max(0, 1000 * seconds)) + ' ms' : seconds.toFixed(1) + ' s';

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
  stopped: () => 'the run was stopped, so nothing was checked',
};

let told;

/** Said aloud only when it becomes another one, not every second. */
function sayPhase({ phase }) {
  if (phase === told) return;
  told = phase;
  const over = ['passed', 'failed', 'stopped'].includes(phase);
  if (over) say(phases[phase](), phase !== 'passed');
  at('live').hidden = over;
}

function showPhase(state) {
  sayPhase(state);
  at('phase').className = 'phase ' + state.phase;
  at('phase').textContent = phases[state.phase](state);
  const done = state.phase === 'starting' ? 0 : state.elapsed / state.facts.seconds;
  at('done').style.width = Math.min(100, 100 * done) + '%';
  const { workers, threads, leaseMillis, redis, orders, longestAccount } = state.facts;
  at('main').style.setProperty('--name', Math.max(8, longestAccount) * 9 + 'px');
  at('facts').textContent =
    `${workers} worker JVMs with ${threads} threads each · lease ${leaseMillis / 1000} s · Redis: ${redis} · ${orders}`;
}

function showFigures({ totals, figures }) {
  figure('rate', figures.rate);
  figure('p50', figures.p50, 'ms');
  figure('p99', figures.p99, 'ms');
  figure('holds', grouped(totals.holds));
  figure('handed', grouped(totals.arrivals.local));
  figure('losses', grouped(totals.losses), '', totals.losses);
  figure('refused', grouped(totals.refused), '', totals.refused);
}

function threadRow(thread) {
  const row = make('tr', thread.phase);
  row.append(
    make('td', 'n', thread.thread),
    make('td', 'is', { holding: 'holds', expired: 'expired', waiting: 'waits', idle: '–' }[thread.phase]),
    make('td', 'lock', thread.lock || ''),
    make('td', 'token', thread.token || ''),
    make('td', 'for', thread.lock ? duration(thread.seconds) : ''));
  row.children[2].title = thread.lock || '';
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
  const show = (last, running) => {
    panel.className = `worker ${hue(worker)} ${last.state}`;
    state.textContent = last.state;
    orders.textContent = grouped(last.totals.operations) + ' orders';
    control.show(last.state, running);
    tbody.replaceChildren(...last.threads.map(threadRow));
  };
  return { panel, show };
}

const panels = new Map();

function showWorkers({ workers, phase }) {
  for (const worker of workers) {
    if (!panels.has(worker.worker)) {
      panels.set(worker.worker, workerPanel(worker));
      at('workers').append(panels.get(worker.worker).panel);
    }
    panels.get(worker.worker).show(worker, phase === 'running');
  }
}

function chip({ worker, thread }, type = '', note = '') {
  return make('span', `chip ${hue(worker)} ${type}`, `${worker}·${thread} ${note}`.trim());
}

const holderChip = holder => chip(holder, 'holder', holder.state === 'running' ? '' : holder.state);

/** A lock or semaphore with its waiters: as chips, and as text for a screen reader. */
function queueRow(name, holderChips, holders, waiters) {
  const lock = make('span', 'lock', name);
  lock.title = name;
  const chips = make('span', 'chips');
  chips.setAttribute('aria-hidden', 'true');
  chips.append(...holderChips, make('span', 'behind', '←'), ...waiters.map(waiter => chip(waiter)));
  const list = callers => callers.map(named).join('; ') || 'nobody';
  const row = make('li');
  row.append(lock, make('span', 'unseen', ` is held by ${list(holders)}; waiting: ${list(waiters)}`), chips);
  return row;
}

function lockRow({ account, holder, waiters }) {
  return queueRow(account, [holder ? holderChip(holder) : make('span', 'chip', 'grant pending')], holder ? [holder] : [], waiters);
}

/** A chip for each permit, with its holder if it has one, and the waiters behind them. */
function showSemaphore({ name, permits, calls, holders, expired, waiters }) {
  at('permits').textContent = `${permits} permits, ${grouped(calls)} gateway calls so far; holders ← waiters`;
  const chips = [
    ...expired.map(holder => chip(holder, 'expired', 'expired')),
    ...holders.map(holderChip),
    ...Array.from({ length: permits - holders.length }, () => make('span', 'chip', waiters.length ? 'grant pending' : 'free')),
  ];
  at('semaphore').replaceChildren(queueRow(name, chips, holders, waiters));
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
  row.append(make('time', '', event.at.toFixed(2) + ' s'), make('span', event.kind, event.text));
  return row;
}

function fill(id, rows, otherwise) {
  at(id).replaceChildren(...(rows.length ? rows : [make('li', 'empty', otherwise)]));
}

function showVerdict(state) {
  at('verdict').hidden = state.verdict.length === 0;
  if (!state.verdict.length) return;
  const overlaps = state.verdict.find(check => check.name.endsWith('overlap'));
  at('overlaps').textContent = overlaps.passed ? `${overlaps.name}: ${overlaps.text}` : overlaps.text;
  at('overlaps').className = 'overlaps ' + (overlaps.passed ? 'good' : 'bad');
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
  showFigures(state);
  showWorkers(state);
  showSemaphore(state.semaphore);
  fill('counters', state.counters.map(counterRow), state.phase === 'stopped' ? 'no final values: the run was stopped' : 'not read yet');
  fill('queues', state.queues.map(lockRow), 'no waiters');
  fill('events', state.events.slice().reverse().map(eventRow), 'no events yet');
  at('omitted').textContent = state.omitted;
  showVerdict(state);
}

Charts.start();
Strip.start();
Buttons.start();
listen(show);
