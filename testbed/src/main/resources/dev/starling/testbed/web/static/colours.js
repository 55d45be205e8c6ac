// The colours of things, from the style sheet's variables, so that dark and light stay one decision.

let cache = {};

export function colour(name) {
  return cache[name] ??= getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
}

/** What messages are called, their colour, and what they say. Red is for what is lost. */
const KINDS = {
  PUBLISH: ['accent', 'carries what a peer has published'],
  MESSAGE: ['accent', 'carries what a peer has published'],
  STREAM: ['dim', 'to one peer alone: payments, and the markers of snapshots'],
  PING: ['warm', 'are you there?'],
  PONG: ['blue', 'I am here'],
  JOIN: ['violet', 'may I be your neighbour?'],
  INTRO: ['hop-3', 'meet somebody whom I know'],
  SYNC: ['hop-2', 'do we have the same? Also: send me all that you get'],
  QUERY: ['hop-7', 'a question to all, or for one packet that is missing'],
};
const EXTRA = ['#d9a066', '#a0a8ff', '#7fb79b', '#b0a07a'];

/** A colour for each kind of message: the same in every view and every run. */
export function kindColour(kind) {
  const [name] = KINDS[kind] ?? [EXTRA[[...kind].reduce((sum, letter) => sum + letter.codePointAt(0), 0) % EXTRA.length]];
  return name.startsWith('#') ? name : colour(name);
}

export const kindMeaning = kind => KINDS[kind]?.[1] ?? '';

/** Neighbouring hops are told apart however long a way is: after so many the colours begin again. */
const HOP_COLOURS = 7;

export const hopColour = hop => colour('hop-' + ((Math.max(1, hop) - 1) % HOP_COLOURS + 1));

/** For a legend: those of these hops that have the same colour, with a name such as "hop 1, 8, 15". */
export function hopsAlike(hops) {
  const sorted = [...new Set(hops)].sort((one, other) => one - other);
  return [...Map.groupBy(sorted, hopColour)].map(([style, alike]) => ({ style, alike, name: `hop ${alike.slice(0, 3).join(', ')}${alike.length > 3 ? ', …' : ''}` }));
}

/** Dark or light: what was chosen, or what the system prefers. */
export function theme() {
  return localStorage.getItem('starling-theme') ?? (matchMedia('(prefers-color-scheme: light)').matches ? 'light' : 'dark');
}

export function applyTheme(name) {
  document.documentElement.dataset.theme = name;
  cache = {};
}
