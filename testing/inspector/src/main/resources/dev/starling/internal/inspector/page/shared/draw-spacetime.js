// Draws the axes and arrows of a space–time diagram. A scene maps times and lanes to coordinates, and its `events` hold the messages in
// the parallel arrays from, to, sent, end and state.
import { colour } from './colours.js';
import { ticks } from './units.js';

export const SENT = 0, RECEIVED = 1, LOST = 2;
/** The margin for times. */
export const TOP = 26;

/** @param describe returns {name, selected, endNs} for a peer */
export function paintAxes(context, { x, y, size, left, hall, t0, t1, lanes, rowHeight }, describe) {
  context.font = `${hall ? 17 : 11}px system-ui, sans-serif`;
  context.textAlign = 'center';
  context.fillStyle = colour('dim');
  context.strokeStyle = colour('line');
  context.lineWidth = 1;
  context.beginPath();
  const times = ticks(t0 / 1e6, t1 / 1e6, Math.max(3, Math.floor(size.w / 130)));
  const spread = times.length > 1 ? times[1] - times[0] : 1;
  for (const tick of times) {
    context.moveTo(x(tick * 1e6), TOP - 6);
    context.lineTo(x(tick * 1e6), size.h);
    context.fillText(spread >= 100 ? (tick / 1000).toFixed(1) + ' s' : tick.toFixed(spread < 1 ? 2 : 0) + ' ms', x(tick * 1e6), hall ? 16 : 13);
  }
  context.stroke();
  context.textAlign = 'right';
  context.strokeStyle = colour('faint');
  context.globalAlpha = .5;
  context.beginPath();
  const every = Math.max(1, Math.ceil((hall ? 20 : 13) / rowHeight));
  lanes.forEach((number, lane) => {
    const py = y(lane);
    if (py < TOP - 2 || py > size.h + 4) {
      return;
    }
    const { name, selected, endNs = Infinity } = describe(number);
    const end = Math.max(left, Math.min(size.w, x(endNs)));
    context.moveTo(left, py);
    context.lineTo(end, py);
    if (lane % every === 0) {
      context.globalAlpha = 1;
      context.fillStyle = selected ? colour('warm') : colour('dim');
      context.fillText(name, left - 8, py + 4);
      context.globalAlpha = .5;
    }
  });
  context.stroke();
  context.globalAlpha = 1;
}

/** Draws arrows and returns how many are visible. */
export function strokeArrows(context, { x, y, size, left, laneOf, rowHeight, events }, list, style, heads, width, dash = []) {
  context.strokeStyle = context.fillStyle = style;
  context.lineWidth = width;
  context.setLineDash(dash);
  context.beginPath();
  let count = 0;
  const tips = [];
  for (const i of list) {
    const from = laneOf.get(events.from[i]);
    const to = laneOf.get(events.to[i]);
    if (from === undefined || to === undefined) {
      continue;
    }
    const x1 = x(events.sent[i]);
    const y1 = y(from);
    const open = events.state[i] === SENT;
    const x2 = open ? x1 + 6 : x(events.end[i]);
    const y2 = open ? y1 + Math.sign(to - from) * Math.min(6, rowHeight) : events.state[i] === LOST ? (y1 + y(to)) / 2 : y(to);
    if (x2 < left || x1 > size.w || Math.max(y1, y2) < TOP || Math.min(y1, y2) > size.h) {
      continue;
    }
    context.moveTo(x1, y1);
    context.lineTo(x2, y2);
    if (heads && !open) {
      tips.push([x1, y1, x2, y2, events.state[i]]);
    }
    if (++count % 500 === 0) {
      context.stroke();
      context.beginPath();
    }
  }
  context.stroke();
  context.setLineDash([]);
  context.beginPath();
  for (const [x1, y1, x2, y2, state] of tips) {
    if (state === LOST) {
      context.moveTo(x2 - 3, y2 - 3); context.lineTo(x2 + 3, y2 + 3); context.moveTo(x2 + 3, y2 - 3); context.lineTo(x2 - 3, y2 + 3);
      continue;
    }
    const angle = Math.atan2(y2 - y1, x2 - x1);
    context.moveTo(x2, y2);
    context.lineTo(x2 - 7 * Math.cos(angle - .35), y2 - 7 * Math.sin(angle - .35));
    context.lineTo(x2 - 7 * Math.cos(angle + .35), y2 - 7 * Math.sin(angle + .35));
    context.lineTo(x2, y2);
  }
  context.fill();
  if (tips.some(tip => tip[4] === LOST)) {
    context.stroke();
  }
  return count;
}

/** Returns a function that places labels, from left to right, in the first free row. Labels that do not fit are omitted. */
export function inRows(count) {
  const ends = new Array(count).fill(-Infinity);
  return (context, text, x, y) => {
    const row = ends.findIndex(end => end < x);
    if (row >= 0) {
      context.textAlign = 'left';
      context.fillText(text, x, y + 12 * row);
      ends[row] = x + context.measureText(text).width + 6;
    }
  };
}

/** Returns the distance from a point to a line segment. */
export function distanceToLine(px, py, x1, y1, x2, y2) {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
  const share = length ? Math.max(0, Math.min(1, ((px - x1) * (x2 - x1) + (py - y1) * (y2 - y1)) / length)) : 0;
  return Math.hypot(px - x1 - share * (x2 - x1), py - y1 - share * (y2 - y1));
}
