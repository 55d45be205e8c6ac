// The colours of things, from the style sheet's variables, so that dark and light stay one decision.

let cache = {};

export function colour(name) {
  return cache[name] ??= getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
}

/** What messages are called, their colour, and what they say. Red is for what is lost. */
const KINDS = {
  PUBLISH: ['accent', 'carries what a peer has published'],
  MESSAGE: ['accent', 'carries what a peer has published'],
  STREAM: ['good', 'to one peer alone: payments, and the markers of snapshots'],
  PING: ['warm', 'are you there?'],
  PONG: ['blue', 'I am here'],
  JOIN: ['violet', 'may I be your neighbour?'],
  INTRO: ['#e58fb1', 'meet somebody whom I know'],
  SYNC: ['#8fd0e5', 'this is what I have'],
  QUERY: ['#c5d86d', 'send me what I lack'],
};
const EXTRA = ['#d9a066', '#a0a8ff', '#7fb79b', '#b0a07a'];

/** A colour for each kind of message: the same in every view and every run. */
export function kindColour(kind) {
  const [name] = KINDS[kind] ?? [EXTRA[[...kind].reduce((sum, letter) => sum + letter.codePointAt(0), 0) % EXTRA.length]];
  return name.startsWith('#') ? name : colour(name);
}

export const kindMeaning = kind => KINDS[kind]?.[1] ?? '';

/** Hops from the publisher: near is warm, far is cold. */
export const hopColour = hop => d3.interpolateRgbBasis([colour('warm'), colour('accent'), colour('blue'), colour('violet')])(Math.min(1, (hop - 1) / 7));

/** Dark or light: what was chosen, or what the system prefers. */
export function theme() {
  return localStorage.getItem('starling-theme') ?? (matchMedia('(prefers-color-scheme: light)').matches ? 'light' : 'dark');
}

export function applyTheme(name) {
  document.documentElement.dataset.theme = name;
  cache = {};
}
