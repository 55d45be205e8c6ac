// The legend of messages: what each kind says, and a click hides it from the pictures.
import { store, onChange, changed } from './store.js';
import { kindColour, kindMeaning } from './colours.js';
import { element } from './tables.js';

const box = document.getElementById('kinds');
/** Talk among neighbours, which goes on all the time. */
const chatter = new Set(['JOIN', 'INTRO', 'SYNC', 'QUERY']);
const known = new Set();

export const hidden = kind => chatter.has(kind);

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
    made.setAttribute('aria-pressed', String(!hidden(kind)));
    changed('kinds');
  });
  return made;
}

onChange(what => {
  if (what.has('all') || what.has('theme')) {
    known.clear();
  }
  if (store.traffic.some(({ kind }) => !known.has(kind))) {
    store.traffic.forEach(({ kind }) => known.add(kind));
    box.replaceChildren(...[...known].sort().map(button));
  }
});
