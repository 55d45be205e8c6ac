// Draws an analysed trace as SVG: the waterfall of a range of time, and an overview of the whole trace.
import { peerColour } from './colours.js';
import { millis, ticks } from './units.js';

export const ROW = 22;
export const AXIS = 24;
const RIGHT = 74;
const INDENT = 10;
const INDENTS_MAX = 8;
const LETTER = 6.3; // The approximate width of a character.

function svg(name, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  made.append(...children);
  return made;
}

/** Returns the horizontal scale for a range of time. Positions outside the range are clamped to its edges. */
export function scaleOf([fromNs, toNs], width) {
  const left = Math.round(Math.max(150, Math.min(330, .38 * width)));
  const right = width - (width > 500 ? RIGHT : 16);
  const clamp = px => Math.max(left, Math.min(right, px));
  const lengthNs = toNs - fromNs || 1;
  return {
    left, right, width, fromNs, toNs,
    x: timeNs => clamp(left + (timeNs - fromNs) / lengthNs * (right - left)), timeAt: px => fromNs + (clamp(px) - left) / (right - left) * lengthNs,
  };
}

/** Returns a span's time for its label: the transit of its message if the span itself takes no time. */
export const shownNs = ({ span, hop }) => hop && !span.durationNs ? hop.arrivedNs - hop.sentNs : span.durationNs;

const fitted = (text, px) => text.length * LETTER > px ? text.slice(0, Math.max(0, Math.floor(px / LETTER) - 1)) + '…' : text;

function labelOf(node, { left }, { nameOf, collapsed }) {
  const indent = Math.min(node.depth, INDENTS_MAX) * (left > 200 ? INDENT : INDENT / 2);
  const peer = fitted(nameOf(node.span.peer), (left - indent) / 2);
  const x = indent + 26 + (peer.length + 1) * LETTER;
  const name = (node.span.failed ? '✗ ' : '') + (collapsed.has(node.span.id) ? `(+${node.descendants}) ` : '') + node.span.name;
  return [
    ...node.children.length ? [
      svg('path', { class: 'twisty', transform: `translate(${indent + 8} 11)`, d: collapsed.has(node.span.id) ? 'M-2 -4L3 0L-2 4Z' : 'M-4 -2L0 3L4 -2Z' }),
      svg('rect', { class: 'toggle', x: 0, width: indent + 22, height: ROW })] : [],
    svg('rect', { fill: peerColour(node.span.peer), x: indent + 18, y: 4, width: 3, height: 14 }),
    svg('text', { x: indent + 26, y: 15 }, peer),
    svg('text', { class: node.span.failed ? 'bad' : 'dim', x, y: 15 }, fitted(name, left - x - 6))];
}

function barOf(node, scale, showsCriticalPath) {
  const { span, hop, beginNs, endNs } = node;
  const { x, left, width } = scale;
  if (endNs < scale.fromNs || beginNs > scale.toNs) {
    return [];
  }
  const fill = peerColour(span.peer);
  const workNs = span.transit && hop ? endNs : span.startNs;
  const parts = [];
  if (hop && x(hop.arrivedNs) - x(hop.sentNs) >= 1) {
    parts.push(svg('line', { class: 'transit', stroke: peerColour(hop.from), x1: x(hop.sentNs), x2: x(hop.arrivedNs), y1: 11, y2: 11 }));
  }
  const failed = span.failed ? { class: 'failed' } : {};
  if (endNs > workNs && workNs <= scale.toNs) {
    parts.push(svg('rect', { ...failed, fill, rx: 2, x: x(workNs), y: 5, width: Math.max(2, x(endNs) - x(workNs)), height: 12 }));
  } else if (endNs <= scale.toNs) {
    parts.push(svg('circle', { ...failed, fill, r: 4.5, transform: `translate(${x(endNs)} 11)` }));
  }
  for (const [fromNs, toNs] of showsCriticalPath ? node.critical : []) {
    parts.push(svg('rect', { class: 'critical', x: x(fromNs), y: 18, width: x(toNs) - x(fromNs), height: 2.5 }));
  }
  const text = shownNs(node) ? millis(shownNs(node) / 1e6) : '';
  const fitsAfter = x(endNs) + 9 + text.length * LETTER <= width;
  if (text && (fitsAfter || x(beginNs) - text.length * LETTER - 6 > left)) {
    parts.push(svg('text', { class: 'dim', y: 15, ...fitsAfter ? { x: x(endNs) + 9 } : { x: x(beginNs) - 6, 'text-anchor': 'end' } }, text));
  }
  return parts;
}

/**
 * @param rows the visible nodes
 * @param view {nameOf, collapsed, selected}, with the ids of the collapsed spans and of the selected one
 * @return the children of the waterfall's SVG element, of which the last is the axis
 */
export function drawWaterfall(trace, rows, scale, view) {
  const [fromMs, toMs] = [scale.fromNs, scale.toNs].map(timeNs => (timeNs - trace.startNs) / 1e6);
  const marks = ticks(fromMs, toMs, Math.max(1, Math.min(6, Math.floor((scale.right - scale.left) / 85)))).map(tick => [tick, scale.x(trace.startNs + tick * 1e6)]);
  const grid = svg('g', { 'aria-hidden': true }, ...marks.map(([, x]) => svg('line', { class: 'rule', x1: x, x2: x, y1: AXIS, y2: AXIS + rows.length * ROW })));
  const lines = rows.map((node, index) => svg('g', {
    id: 'span-' + index, 'data-row': index, role: 'treeitem', transform: `translate(0 ${AXIS + index * ROW})`, 'aria-level': node.depth + 1,
    'aria-selected': node.span.id === view.selected, ...node.children.length ? { 'aria-expanded': !view.collapsed.has(node.span.id) } : {},
    // The visible text is the row's name, so that speech input can select it. That text may be shortened, but the description is not.
    'aria-description': `${view.nameOf(node.span.peer)}: ${node.span.name}, ${millis(shownNs(node) / 1e6)}${node.span.failed ? ', failed' : ''}`,
  }, svg('rect', { class: 'row', width: scale.width, height: ROW }), ...labelOf(node, scale, view), ...barOf(node, scale, trace.nodes.length > 1)));
  const axis = svg('g', { class: 'axis', 'aria-hidden': true }, svg('rect', { width: scale.width, height: AXIS }),
    svg('text', { class: 'dim', x: 4, y: 16 }, 'Peer and span'), ...marks.map(([tick, x]) => svg('text', { class: 'dim', x, y: 16, 'text-anchor': 'middle' }, tick + ' ms')));
  return [grid, ...lines, axis];
}

export const emptyWaterfall = () => svg('svg', { class: 'bars', role: 'tree', tabindex: 0, 'aria-label': 'Waterfall of the spans' });

/** Paints all spans in miniature, and dims the time outside the range that the waterfall shows. */
export function paintOverview(canvas, trace, whole, [fromNs, toNs], shade) {
  const height = 36;
  const ratio = Math.min(devicePixelRatio || 1, 2);
  Object.assign(canvas, { width: whole.width * ratio, height: height * ratio });
  const context = canvas.getContext('2d');
  context.scale(ratio, ratio);
  const step = Math.min(6, (height - 6) / trace.nodes.length);
  trace.nodes.forEach((node, index) => {
    context.fillStyle = peerColour(node.span.peer);
    context.fillRect(whole.x(node.beginNs), 3 + index * step, Math.max(2, whole.x(node.endNs) - whole.x(node.beginNs)), Math.max(.6, step - 1));
  });
  context.fillStyle = shade;
  context.globalAlpha = .35;
  context.fillRect(whole.left, 0, whole.x(fromNs) - whole.left, height);
  context.fillRect(whole.x(toNs), 0, whole.right - whole.x(toNs), height);
}
