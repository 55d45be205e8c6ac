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

/** The hop colours repeat after this many hops, so adjacent hops always differ. */
const HOP_COLOURS = 7;

export const hopColour = hop => colour('hop-' + ((Math.max(1, hop) - 1) % HOP_COLOURS + 1));

/** Groups hops by colour for a legend, with names such as "hop 1, 8, 15". */
export function hopsAlike(hops) {
  const sorted = [...new Set(hops)].sort((one, other) => one - other);
  return [...Map.groupBy(sorted, hopColour)].map(([style, alike]) => ({ style, alike, name: `hop ${alike.slice(0, 3).join(', ')}${alike.length > 3 ? ', …' : ''}` }));
}

/** Returns the selected theme, or else the system's preference. */
export function theme() {
  return browserStorage.getItem('starling-theme') ?? (matchMedia('(prefers-color-scheme: light)').matches ? 'light' : 'dark');
}

export function applyTheme(name) {
  document.documentElement.dataset.theme = name;
  cache = {};
}
