// The legend of peer colours with their counts, for the page and for exported pictures.
import { colour, hopBand } from './colours.js';
import { paintDead, shape } from './draw-network.js';
import { showLegend } from './parts.js';
import { deepestHop } from './spread.js';
import { colourOf } from './words.js';

const FIRST = ['publisher', 'hop', 'state', 'not', 'joined'];
const SHAPES = { 'bootstrap node': 'diamond', dead: 'cross', 'proxied link': 'stroke' };
let entries = [];

const rank = word => (FIRST.indexOf(word.split(' ')[0]) + 1 || FIRST.length + 1) + Object.keys(SHAPES).indexOf(word) + 1;

/** @param counts the number of peers for each label */
export function showCounts(counts) {
  const sorted = counts.toSorted(([one], [other]) => rank(one) - rank(other) || one.localeCompare(other, 'en', { numeric: true }));
  entries = d3.groups(sorted, ([word]) => word.startsWith('hop ') ? hopBand(Number(word.slice(4)), deepestHop()).name : word)
    .map(([name, alike]) => ({ name: `${name}: ${d3.sum(alike, ([, count]) => count)}`, style: colourOf(alike[0][0]), shape: SHAPES[name] }));
  showLegend(entries);
}

/** Draws the legend downwards from a position. */
export function paintLegend(context, x, top) {
  Object.assign(context, { font: '13px system-ui, sans-serif', textAlign: 'left' });
  entries.forEach((entry, row) => {
    const key = { x: x + 5, y: top + 19 * row - 4 };
    context.fillStyle = entry.style;
    entry.shape === 'cross' ? paintDead(context, key, 7, entry.style) : entry.shape === 'stroke' ? context.fillRect(x - 1, key.y - 1, 12, 2) : shape(context, key, 5, entry.shape === 'diamond');
    context.fillStyle = colour('text');
    context.fillText(entry.name, x + 16, key.y + 4);
  });
}
