// Maps each peer to a legend label and its colour.
import { store, health, onChange, changed } from './store.js';
import { colour, hopColour } from './colours.js';
import { hopOf, isFollowing, stop } from './spread.js';

const NAT = { '-': 'faint', public: 'good', UNRESTRICTED: 'good', STATIC: 'blue', EASY: 'warm', HARD: 'bad', UNREACHABLE: 'bad' };
const HEALTH = { healthy: 'accent', 'waiting for a message': 'warm', 'a link cut': 'violet', isolated: 'bad', seed: 'blue' };
const PARTS = ['accent', 'warm', 'violet', 'blue', 'bad', 'good'];

const select = document.getElementById('colour');
let by = select.value; // The colouring that applies while no message is followed.

select.addEventListener('change', () => {
  by = select.value;
  stop();
  changed('colour');
});
onChange(what => {
  if (what.has('message') || what.has('all')) {
    select.value = isFollowing() ? 'hop' : by;
  }
});

export function wordOf(node) {
  const hop = hopOf(node.number);
  if (hop) {
    return hop;
  }
  switch (by) {
    case 'role': return node.role;
    case 'nat': return node.nat === '-' ? 'not asked for' : node.nat;
    case 'part': return 'part ' + (store.parts.get(node.number) ?? 0);
    case 'degree': return node.links === 0 ? 'no link' : node.links < 3 ? '1–2 links' : node.links < 8 ? '3–7 links' : '8 links or more';
    default: return health(node);
  }
}

export function colourOf(word) {
  if (word.startsWith('hop ')) {
    return hopColour(parseInt(word.slice(4), 10));
  }
  const degree = { 'no link': 'bad', '1–2 links': 'warm', '3–7 links': 'accent', '8 links or more': 'blue' };
  const name = word.startsWith('part ') ? PARTS[Number(word.slice(5)) % PARTS.length]
    : degree[word] ?? HEALTH[word] ?? { peer: 'accent', publisher: 'text', 'not yet': 'idle', 'came later': 'dim', 'has it, way unknown': 'accent', dead: 'dim' }[word]
      ?? NAT[word] ?? Object.entries(NAT).find(([key]) => word.toUpperCase().includes(key))?.[1] ?? 'faint';
  return colour(name);
}
