// The legend of message kinds. A click shows or hides a kind in the pictures.
import { store, onChange, changed } from './store.js';
import { kindColour, kindMeaning, kindShape } from './colours.js';
import { element } from './tables.js';
import { $, button, group } from './parts.js';

const boxes = document.querySelectorAll('.kinds');
/** The hidden kinds, initially the continuous background traffic. */
const background = new Set(['JOIN', 'INTRO', 'SYNC', 'QUERY', 'PAYMENT', 'ACK', 'HELLO']);
/** With SRP, these kinds are keep-alives, and so are background traffic too. */
const KEEP_ALIVES = ['PING', 'PONG'];
/** The hidden kinds that are shown for the moment, by the part of the page that needs them. */
const revealed = new Map();
const known = new Set();
let transport = null;

export const hidden = kind => background.has(kind) && ![...revealed.values()].some(kinds => kinds.includes(kind));

function announce() {
  document.querySelectorAll('.kinds button').forEach(each => each.setAttribute('aria-pressed', String(!hidden(each.textContent))));
  changed('kinds');
}

/** Shows these kinds until the same part of the page names others. */
export function reveal(part, kinds) {
  if (String(kinds) !== String(revealed.get(part) ?? [])) {
    revealed.set(part, kinds);
    announce();
  }
}

/** Shows the kinds that a caption mentions, and hides those shown for the previous caption. */
export const showNamed = text => reveal('caption', text.match(/\b[A-Z]{3,}\b/g) ?? []);

function toggle(kind) {
  if (hidden(kind)) {
    background.delete(kind);
  } else {
    background.add(kind);
    revealed.forEach((kinds, part) => revealed.set(part, kinds.filter(each => each !== kind)));
  }
  announce();
}

function key(kind, className) {
  const made = element('i', '', `${className} ${kindShape(kind)}`);
  made.style.background = kindColour(kind);
  return made;
}

function switchOf(kind) {
  const made = button(kind, () => toggle(kind), { title: kindMeaning(kind), ariaPressed: String(!hidden(kind)) });
  made.prepend(key(kind, ''));
  return made;
}

/** Returns a kind's entry for the legend dialog. */
const meaning = kind => [group('dt', '', key(kind, 'key'), ' ', kind), element('dd', kindMeaning(kind) || 'a message of the protocol')];

onChange(what => {
  if (what.has('all') && transport !== store.run.transport) {
    transport = store.run.transport;
    KEEP_ALIVES.forEach(kind => transport === 'udp' ? background.add(kind) : background.delete(kind));
  }
  const rebuild = what.has('all') || what.has('theme');
  if (rebuild) {
    known.clear();
  }
  if (rebuild || store.traffic.some(({ kind }) => !known.has(kind))) {
    store.traffic.forEach(({ kind }) => known.add(kind));
    const kinds = [...known].sort();
    boxes.forEach(box => box.replaceChildren(...kinds.map(switchOf)));
    $('legend-kinds').replaceChildren(...kinds.flatMap(meaning));
  }
});
$('explain').addEventListener('click', () => $('dialog-legend').showModal());
