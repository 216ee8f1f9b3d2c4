'use strict';

/* What the scripts of each page need. A page has an element #phase for what goes on, and #said for what is read out. */

const at = id => document.getElementById(id);
const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const spaced = digits => digits.replace(/\B(?=(\d{3})+$)/g, '\u202f');
const grouped = number => spaced(Math.round(number).toString());
const millis = value => value < 10 ? value.toFixed(2) : value < 100 ? value.toFixed(1) : grouped(value);

/** An element with a class and a text. Names come from the user's file: they are only ever set as text. */
function make(tag, type, text) {
  const element = document.createElement(tag);
  if (type) element.className = type;
  if (text !== undefined) element.textContent = text;
  return element;
}

/** Rows of text under heads of text. */
function fillTable(place, heads, rows) {
  const cells = (row, tag) => {
    const tr = make('tr');
    tr.append(...row.map(text => make(tag, '', text)));
    return tr;
  };
  const head = cells(heads, 'th');
  for (const th of head.children) th.scope = 'col';
  const thead = make('thead');
  thead.append(head);
  const tbody = make('tbody');
  tbody.append(...rows.map(row => cells(row, 'td')));
  const table = make('table');
  table.append(thead, tbody);
  table.setAttribute('aria-label', place.getAttribute('aria-label'));
  place.replaceChildren(table);
}

function say(text, bad) {
  at('said').textContent = text;
  at('said').classList.toggle('bad', Boolean(bad));
}

/** Shows each state that the demo sends, or the one that was saved with the page. */
function listen(show) {
  if (at('saved')) {
    show(JSON.parse(at('saved').textContent));
    return;
  }
  const source = new EventSource('/events');
  source.onmessage = message => show(JSON.parse(message.data));
  const end = () => {
    source.close();
    awaitNextRun();
  };
  source.addEventListener('over', end);
  source.onerror = () => {
    at('phase').className = 'phase gone';
    at('phase').textContent = 'disconnected: the demo has stopped';
    say('disconnected: the demo has stopped', true);
    end();
  };
}

/** Reloads as soon as a demo answers at this address, so that nothing of the old run stays. */
function awaitNextRun() {
  setTimeout(() => fetch('/', { method: 'HEAD' }).then(() => location.reload(), awaitNextRun), 1000);
}
