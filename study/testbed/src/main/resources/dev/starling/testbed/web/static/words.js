// Maps each peer to a legend label and its colour.
import { store, health, natLabel, onChange, changed } from './store.js';
import { colour, hopColour } from './colours.js';
import { deepestHop, hopOf, isFollowing, stop } from './spread.js';
import { snapshotWord } from './snapshot-scene.js';

const COLOURS = {
  peer: 'accent', 'bootstrap node': 'blue', dead: 'dim', 'proxied link': 'warm',
  healthy: 'accent', 'waiting for a message': 'warm', 'has a cut link': 'violet', isolated: 'bad',
  unrestricted: 'good', 'address-restricted': 'violet', 'port-restricted': 'hop-1', symmetric: 'bad', 'not detected': 'idle',
  'no link': 'bad', '1–2 links': 'warm', '3–7 links': 'accent', '8 links or more': 'violet', 'in no partition': 'idle',
  publisher: 'text', 'not yet': 'idle', 'joined later': 'dim', 'received, path unknown': 'accent',
  'state recorded': 'violet', 'not recorded yet': 'idle', 'not in the snapshot': 'bad',
};
const PARTS = ['accent', 'warm', 'violet', 'hop-3', 'bad', 'good'];

const select = document.getElementById('colour');
let by = select.value; // The colouring that applies while no message or snapshot is shown.
let chosen = false; // Until the user chooses, a network with symmetric NATs is coloured by NAT type.

select.addEventListener('change', () => {
  by = select.value;
  chosen = true;
  stop();
  changed('colour');
});
onChange(what => {
  const before = by;
  if (!chosen && what.has('peers')) {
    by = [...store.peers.values()].some(peer => peer.nat === 'endpoint-restricted') ? 'nat' : 'health';
  }
  if (by !== before || what.has('message') || what.has('snapshot') || what.has('all')) {
    select.value = store.snapshot ? 'snapshot' : isFollowing() ? 'hop' : by;
  }
});

export function wordOf(node) {
  if (node.number < 0) {
    return 'bootstrap node';
  }
  const word = snapshotWord(node.number) ?? hopOf(node.number);
  if (word) {
    return word;
  }
  switch (by) {
    case 'role': return node.role;
    case 'nat': return natLabel(node.nat);
    case 'part': return store.parts.has(node.number) ? 'partition ' + store.parts.get(node.number) : 'in no partition';
    case 'degree': return node.links === 0 ? 'no link' : node.links < 3 ? '1–2 links' : node.links < 8 ? '3–7 links' : '8 links or more';
    default: return health(node);
  }
}

export function colourOf(word) {
  const [, series, number] = /^(hop|partition) (\d+)/.exec(word) ?? [];
  return series === 'hop' ? hopColour(Number(number), deepestHop()) : colour(series ? PARTS[(number - 1) % PARTS.length] : COLOURS[word] ?? 'faint');
}
