// Reads colours from the style sheet's variables, so that the themes are defined in one place.
import { browserStorage } from './storage.js';

let cache = {};

export function colour(name) {
  return cache[name] ??= getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
}

/** The colour and description of each message kind. Red is reserved for losses. */
const KINDS = {
  PUBLISH: ['accent', 'carries what a peer has published'],
  MESSAGE: ['accent', 'carries what a peer has published'],
  STREAM: ['dim', 'to one peer alone: payments, and the markers of snapshots'],
  PING: ['warm', 'are you there?'],
  PONG: ['blue', 'I am here'],
  JOIN: ['violet', 'may I be your neighbour?'],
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
