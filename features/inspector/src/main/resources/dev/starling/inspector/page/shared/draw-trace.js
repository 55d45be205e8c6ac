// Draws the spans of a trace as a waterfall.
import { millis, ticks } from './units.js';

const ROW = 19;

function svg(name, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  made.append(...children);
  return made;
}

/**
 * @param rows the spans in display order, each {label, depth, startNs, durationNs, failed, attributes}
 * @param left the x position at which the bars start, after their labels
 */
export function drawWaterfall(rows, start, end, width, left = width > 600 ? 240 : 186) {
  const totalMs = (end - start) / 1e6 || 1;
  const x = ms => left + ms / totalMs * (width - 70 - left);
  const height = 30 + rows.length * ROW;
  const grid = ticks(0, totalMs, Math.min(6, Math.floor((width - 70 - left) / (totalMs < 1000 ? 60 : 95)))).flatMap(tick => [
    svg('line', { class: 'grid', x1: x(tick), x2: x(tick), y1: 20, y2: height }),
    svg('text', { class: 'dim', x: x(tick), y: 13, 'text-anchor': 'middle' }, tick + ' ms')]);
  const bars = rows.map(({ label, depth, startNs, durationNs, failed, attributes }, index) => {
    const indent = Math.min(depth, 8) * 9;
    return svg('g', { transform: `translate(0 ${26 + index * ROW})` },
      svg('text', { x: indent, y: 12 }, label.slice(0, Math.floor((left - indent) / 6.2))),
      svg('rect', { class: failed ? 'span bad' : 'span', rx: 3, y: 3, height: 11, x: x((startNs - start) / 1e6), width: Math.max(2, x(durationNs / 1e6) - left) }),
      svg('text', { class: 'dim', y: 12, x: x((startNs + durationNs - start) / 1e6) + 5 }, millis(durationNs / 1e6)),
      svg('title', {}, Object.entries(attributes).map(([key, text]) => `${key}: ${text}`).join('\n')));
  });
  return svg('svg', { class: 'bars', role: 'img', 'aria-label': 'Waterfall; the table below has the same', width, height }, ...grid, ...bars);
}
