'use strict';

/**
 * Who held which lock, and when: a row for each lock, a bar for each hold, in the colour of its worker. A holder whose lease has
 * expired goes on as a thin bar until its release. This only draws what the demo sends.
 */
const Strip = (() => {
  const KEPT = 12;
  const ROW = 26;
  const BAR = 14;
  const TOP = 18;
  const AXIS = 20;
  const LISTED = 30;

  /** The ended holds by their keys, because a lock that gets a row again is sent with its earlier holds. */
  const ended = new Map();
  let latest = { elapsed: 0, lanes: [], open: [], events: [], workers: [] };
  let label = 0;
  let canvas;

  // What is drawn: the latest state, unless the timeline is frozen.
  let holds = [];
  let marks = [];
  let lanes = [];
  let now = 0;

  const paint = worker => colour('--' + hue(worker));
  const key = hold => `${hold.worker}.${hold.thread}|${hold.from}`;
  const visible = span => holds.filter(hold => Math.max(hold.valid, hold.to) >= now - span);

  function show(state) {
    latest = state;
    for (const hold of state.holds) ended.set(key(hold), hold);
    for (const [name, hold] of ended) if (hold.to < state.elapsed - KEPT) ended.delete(name);
    refresh();
  }

  function refresh() {
    if (!at('still').checked) {
      now = latest.elapsed;
      lanes = latest.lanes;
      holds = [...ended.values(), ...latest.open];
      marks = latest.events.filter(event => Marks[event.kind]);
    }
    draw();
    table();
    describe();
  }

  function draw() {
    const span = Number(at('window').value);
    const width = at('strip').clientWidth;
    const height = TOP + lanes.length * ROW + AXIS;
    const ratio = devicePixelRatio || 1;
    canvas.width = width * ratio;
    canvas.height = height * ratio;
    canvas.style.height = height + 'px';
    const ctx = canvas.getContext('2d');
    ctx.scale(ratio, ratio);
    ctx.font = '12px system-ui, sans-serif';
    label = Math.min(width / 2, Math.max(40, ...lanes.map(account => ctx.measureText(account).width)) + 12);
    const x = time => label + (time - (now - span)) / span * (width - label - 4);
    const ends = { lost: colour('--warn'), died: colour('--bad') };
    const rows = Map.groupBy(visible(span), hold => hold.account);
    drawAxis(ctx, x, span, width, height);
    lanes.forEach((account, index) => {
      const middle = TOP + index * ROW + ROW / 2;
      ctx.fillStyle = colour('--text');
      ctx.textAlign = 'left';
      ctx.fillText(account, 0, middle + 4, label - 8);
      ctx.save();
      ctx.beginPath();
      ctx.rect(label, 0, width - label, height);
      ctx.clip();
      for (const hold of rows.get(account) ?? []) drawHold(ctx, hold, x, middle, ends[hold.end]);
      ctx.restore();
    });
    drawMarks(ctx, x, span, height);
  }

  function drawAxis(ctx, x, span, width, height) {
    const step = [0.1, 0.5, 1, 2].find(size => span / size <= (width < 600 ? 5 : 8)) || 5;
    ctx.strokeStyle = colour('--line');
    ctx.fillStyle = colour('--quiet');
    ctx.textAlign = 'center';
    ctx.lineWidth = 1;
    for (let i = Math.max(0, Math.ceil((now - span) / step)); i * step <= now; i++) {
      const time = i * step;
      ctx.beginPath();
      ctx.moveTo(x(time), TOP);
      ctx.lineTo(x(time), height - AXIS);
      ctx.stroke();
      if (x(time) > label + 12 && x(time) < width - 18) ctx.fillText((step < 1 ? time.toFixed(1) : time) + ' s', x(time), height - 5);
    }
    lanes.forEach((account, index) => {
      ctx.fillStyle = colour('--line');
      ctx.fillRect(label, TOP + index * ROW + ROW / 2, width - label, 1);
    });
  }

  function drawHold(ctx, hold, x, middle, end) {
    const from = x(hold.from);
    ctx.fillStyle = paint(hold.worker);
    ctx.fillRect(from, middle - BAR / 2, Math.max(1, x(hold.valid) - from), BAR);
    if (hold.to > hold.valid) ctx.fillRect(x(hold.valid), middle + BAR / 2 + 1, x(hold.to) - x(hold.valid), 3);
    if (end) {
      ctx.fillStyle = end;
      ctx.fillRect(x(hold.to) - 1, middle - BAR / 2 - 4, 3, BAR + 8);
    }
  }

  function drawMarks(ctx, x, span, height) {
    ctx.font = '600 12px system-ui, sans-serif';
    ctx.textAlign = 'center';
    const letters = markLetters(ctx, TOP - 5, 10);
    for (const event of marks) {
      if (event.at < now - span || event.at > now) continue;
      const { letter, colour: name } = Marks[event.kind];
      const place = Math.max(label + 6, x(event.at));
      const index = lanes.indexOf(event.account);
      ctx.strokeStyle = ctx.fillStyle = colour(name);
      ctx.setLineDash([3, 3]);
      ctx.beginPath();
      ctx.moveTo(place, TOP);
      ctx.lineTo(place, height - AXIS);
      ctx.stroke();
      ctx.setLineDash([]);
      if (index >= 0) {
        ctx.beginPath();
        ctx.arc(place, TOP + index * ROW + ROW / 2, 4, 0, 2 * Math.PI);
        ctx.fill();
      }
      letters(letter, place);
    }
  }

  function swatch(type, text) {
    const item = make('span');
    item.append(make('i', 'block ' + type), text);
    return item;
  }

  function describe() {
    if (at('strip-workers').childElementCount !== latest.workers.length) {
      at('strip-workers').replaceChildren(...latest.workers.map(({ worker }) => swatch(hue(worker), 'worker ' + worker)));
    }
    Object.assign(at('strip').dataset, { now, holds: holds.length, marks: marks.map(event => event.kind).join(' ') });
    at('strip').setAttribute('aria-label', `Timeline of the locks ${lanes.join(', ')}, ${at('window').selectedOptions[0].text}`);
  }

  function table() {
    if (!at('strip-table').open) return;
    const rows = visible(Number(at('window').value)).sort((a, b) => b.to - a.to).slice(0, LISTED).map(hold =>
      [hold.account, named(hold), ...[hold.from, hold.valid, hold.to].map(time => time.toFixed(3)), hold.end]);
    fillTable(at('strip-table').lastElementChild, ['lock', 'holder', 'from (s)', 'valid until', 'to', 'end'], rows);
  }

  function start() {
    canvas = make('canvas');
    at('strip').append(canvas);
    at('window').addEventListener('change', refresh);
    at('still').addEventListener('change', refresh);
    at('strip-table').addEventListener('toggle', table);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
    new ResizeObserver(draw).observe(at('strip'));
    at('marks').replaceChildren(...Object.values(Marks).map(({ letter, name, colour }) => {
      const item = make('span');
      item.append(make('b', 'mark-' + colour.slice(2), letter), ' ' + name);
      return item;
    }));
  }

  return { show, start };
})();
