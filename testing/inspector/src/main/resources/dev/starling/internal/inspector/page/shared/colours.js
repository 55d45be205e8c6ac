// Reads colours from the style sheet's variables, so that the themes are defined in one place.
import { browserStorage } from './storage.js';

let cache = {};

export function colour(name) {
  return cache[name] ??= getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
}

/** The colour, description and shape of each message kind. Red is reserved for losses. */
const KINDS = {
  PUBLISH: ['accent', 'a published message'],
  MESSAGE: ['accent', 'a published message, on a stream of its own'],
  PING: ['warm', 'a request for a PONG; with SRP, a keep-alive between neighbours'],
  PONG: ['blue', 'the response to a PING'],
  STREAM: ['dim', 'an SRP packet to a single peer, such as the testbed’s pings and their responses'],
  MARKER: ['violet', 'shows that its sender has recorded its state for a snapshot', 'diamond'],
  PAYMENT: ['hop-1', 'a transfer of tokens; the peers pay each other all the time, so that a snapshot has something to count'],
  REPORT: ['hop-5', 'a peer’s recorded state, on its way to the initiator of the snapshot'],
  ACK: ['faint', 'acknowledges payments, markers and reports over UDP'],
  HELLO: ['idle', 'opens a channel for payments and markers'],
  JOIN: ['hop-6', 'asks for introductions to members of a group'],
  INTRO: ['hop-3', 'introduces another peer'],
  SYNC: ['hop-2', 'compares caches, or asks a neighbour to forward everything'],
  QUERY: ['hop-7', 'a query to all peers, or a request for a missing packet'],
};
const EXTRA = ['#d9a066', '#a0a8ff', '#7fb79b', '#b0a07a'];

/** Returns the colour of a message kind, which is the same in every view and run. */
export function kindColour(kind) {
  const [name] = KINDS[kind] ?? [EXTRA[[...kind].reduce((sum, letter) => sum + letter.codePointAt(0), 0) % EXTRA.length]];
  return name.startsWith('#') ? name : colour(name);
}

export const kindMeaning = kind => KINDS[kind]?.[1] ?? '';

export const kindShape = kind => KINDS[kind]?.[2] ?? 'round';

/** Returns a peer's colour in traces. Consecutive numbers get distant hues, and none gets red, which marks failures. */
export const peerColour = number => `hsl(${Math.round(25 + ((number * .618034 + .48) % 1 + 1) % 1 * 305)}, 62%, ${colour('peer-lightness')})`;

const HOP_COLOURS = 7;

const hopsPerColour = deepest => Math.ceil(Math.max(1, deepest) / HOP_COLOURS);

/** Returns a hop's colour. If a path has more hops than there are colours, consecutive hops share one. */
export const hopColour = (hop, deepest = hop) => colour('hop-' + Math.min(HOP_COLOURS, Math.ceil(Math.max(1, hop) / hopsPerColour(deepest))));

/** Returns the legend entry of a hop, with a name such as "hop 2" or "hops 4–6". */
export function hopBand(hop, deepest) {
  const first = hop - (hop - 1) % hopsPerColour(deepest);
  const last = Math.min(deepest, first + hopsPerColour(deepest) - 1);
  return { name: last > first ? `hops ${first}–${last}` : `hop ${first}`, style: hopColour(hop, deepest) };
}

export const hopBands = deepest => Array.from({ length: Math.ceil(deepest / hopsPerColour(deepest)) }, (none, index) => hopBand(index * hopsPerColour(deepest) + 1, deepest));

/** Returns the selected theme, or else the system's preference. */
export function theme() {
  return browserStorage.getItem('starling-theme') ?? (matchMedia('(prefers-color-scheme: light)').matches ? 'light' : 'dark');
}

export function applyTheme(name) {
  document.documentElement.dataset.theme = name;
  cache = {};
}
