// The legend of peer colours with their counts, for the page and for exported pictures.
import { colour, hopsAlike } from './colours.js';
import { colourOf } from './words.js';
import { element } from './tables.js';

const FIRST = ['publisher', 'hop', 'state', 'not', 'joined'];
const LAST = ['bootstrap node', 'dead', 'proxied link'];
let entries = []; // {name, count, style}
let told = '';

const rank = ({ name }) => (FIRST.indexOf(name.split(' ')[0]) + 1 || FIRST.length + 1) + LAST.indexOf(name) + 1;

/** @param counts the number of peers for each label */
export function showLegend(counts) {
  const hops = new Map();
  entries = [];
  for (const [name, count] of counts) {
    if (name.startsWith('hop ')) {
      hops.set(Number(name.slice(4)), count);
    } else {
      entries.push({ name, count, style: colourOf(name) });
    }
  }
  entries.push(...hopsAlike([...hops.keys()]).map(({ name, style, alike }) => ({ name, style, count: d3.sum(alike, hop => hops.get(hop)) })));
  entries.sort((one, other) => rank(one) - rank(other) || one.name.localeCompare(other.name, 'en', { numeric: true }));
  const now = JSON.stringify(entries);
  if (now !== told) {
    told = now;
    document.getElementById('legend').replaceChildren(...entries.map(line));
  }
}

function line({ name, count, style }) {
  const key = element('i', '', `key ${{ 'bootstrap node': 'diamond', dead: 'cross', 'proxied link': 'stroke' }[name] ?? 'round'}`);
  key.style.background = style;
  const made = element('span');
  made.append(key, `${name}: ${count}`);
  return made;
}

/** Draws the legend downwards from a position. */
export function paintLegend(context, x, y) {
  context.font = '13px system-ui, sans-serif';
  context.textAlign = 'left';
  entries.forEach(({ name, count, style }, row) => {
    context.fillStyle = style;
    paintKey(context, name, x + 5, y + 19 * row - 4);
    context.fillStyle = colour('text');
    context.fillText(`${name}: ${count}`, x + 16, y + 19 * row);
  });
}

const OUTLINES = {
  'proxied link': [[-6, -1], [6, -1], [6, 1], [-6, 1]],
  'bootstrap node': [[0, -6], [6, 0], [0, 6], [-6, 0]],
  dead: [[-3.5, -5], [0, -1.5], [3.5, -5], [5, -3.5], [1.5, 0], [5, 3.5], [3.5, 5], [0, 1.5], [-3.5, 5], [-5, 3.5], [-1.5, 0], [-5, -3.5]],
};

function paintKey(context, name, x, y) {
  context.beginPath();
  if (OUTLINES[name]) {
    OUTLINES[name].forEach(([right, down], index) => index ? context.lineTo(x + right, y + down) : context.moveTo(x + right, y + down));
  } else {
    context.arc(x, y, 5, 0, 2 * Math.PI);
  }
  context.fill();
}
