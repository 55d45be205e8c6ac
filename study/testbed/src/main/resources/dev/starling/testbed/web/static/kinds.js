// The legend of message kinds. A click shows or hides a kind in the pictures.
import { store, onChange, changed } from './store.js';
import { kindColour, kindMeaning } from './colours.js';
import { element } from './tables.js';

const boxes = document.querySelectorAll('.kinds');
/** The hidden kinds, initially the continuous background traffic. */
const chatter = new Set(['JOIN', 'INTRO', 'SYNC', 'QUERY']);
/** The kinds that are shown only while a caption mentions them. */
let named = [];
const known = new Set();

export const hidden = kind => chatter.has(kind);

function tell() {
  document.querySelectorAll('.kinds button').forEach(each => each.setAttribute('aria-pressed', String(!hidden(each.textContent))));
  changed('kinds');
}

/** Shows the kinds that a text mentions, and hides those shown for the previous text. */
export function showNamed(text) {
  const before = named;
  before.forEach(kind => chatter.add(kind));
  named = [...chatter].filter(kind => text.split(/\W+/).includes(kind));
  named.forEach(kind => chatter.delete(kind));
  if (String(named) !== String(before)) {
    tell();
  }
}

function button(kind) {
  const made = element('button', kind);
  const dot = element('i');
  dot.style.background = kindColour(kind);
  made.prepend(dot);
  made.type = 'button';
  made.title = kindMeaning(kind);
  made.setAttribute('aria-pressed', String(!hidden(kind)));
  made.addEventListener('click', () => {
    if (!chatter.delete(kind)) {
      chatter.add(kind);
    }
    tell();
  });
  return made;
}

/** Returns a kind's entry for the legend dialog. */
function meaning(kind) {
  const name = element('dt', kind);
  const dot = element('i', '', 'key round');
  dot.style.background = kindColour(kind);
  name.prepend(dot, ' ');
  return [name, element('dd', kindMeaning(kind) || 'a message of the protocol')];
}

onChange(what => {
  const rebuild = what.has('all') || what.has('theme');
  if (rebuild) {
    known.clear();
  }
  if (rebuild || store.traffic.some(({ kind }) => !known.has(kind))) {
    store.traffic.forEach(({ kind }) => known.add(kind));
    const kinds = [...known].sort();
    boxes.forEach(box => box.replaceChildren(...kinds.map(button)));
    document.getElementById('legend-kinds').replaceChildren(...kinds.flatMap(meaning));
  }
});
document.getElementById('explain').addEventListener('click', () => document.getElementById('dialog-legend').showModal());
