// Draws the lines, arrows, marks and cuts of the space–time diagram. A scene maps times and peers to coordinates.
import { store, nameOf, onChange } from './store.js';
import { inHall } from './full-screen.js';
import { colour } from './colours.js';
import { SENT, LOST } from './events.js';
import { events } from './log.js';
import { hops } from './spread.js';
import { inRows } from './picture.js';

/** The margins for names and times. */
export let LEFT = 62;
export const TOP = 26;
onChange(() => { LEFT = inHall() ? 100 : 62; });

export function paintAxes(context, { x, y, size, t0, t1, lanes, rowHeight }) {
  context.font = `${inHall() ? 17 : 11}px system-ui, sans-serif`;
  context.textAlign = 'center';
  context.fillStyle = colour('dim');
  context.strokeStyle = colour('line');
  context.lineWidth = 1;
  const scale = d3.scaleLinear([t0 / 1e6, t1 / 1e6], [LEFT, size.w - 10]);
  context.beginPath();
  const ticks = scale.ticks(Math.max(3, Math.floor(size.w / 130)));
  const spread = ticks.length > 1 ? ticks[1] - ticks[0] : 1;
  for (const tick of ticks) {
    context.moveTo(scale(tick), TOP - 6);
    context.lineTo(scale(tick), size.h);
    context.fillText(spread >= 100 ? (tick / 1000).toFixed(1) + ' s' : tick.toFixed(spread < 1 ? 2 : 0) + ' ms', scale(tick), inHall() ? 16 : 13);
  }
  context.stroke();
  context.textAlign = 'right';
  context.strokeStyle = colour('faint');
  context.globalAlpha = .5;
  context.beginPath();
  const every = Math.max(1, Math.ceil((inHall() ? 20 : 13) / rowHeight));
  lanes.forEach((number, lane) => {
    const py = y(lane);
    if (py < TOP - 2 || py > size.h + 4) {
      return;
    }
    const end = store.dead.has(number) ? Math.max(LEFT, Math.min(size.w, x(store.dead.get(number)))) : size.w;
    context.moveTo(LEFT, py);
    context.lineTo(end, py);
    if (lane % every === 0) {
      context.globalAlpha = 1;
      context.fillStyle = number === store.a ? colour('warm') : colour('dim');
      context.fillText(nameOf(number) + (store.dead.has(number) ? ' †' : ''), LEFT - 8, py + 4);
      context.globalAlpha = .5;
    }
  });
  context.stroke();
  context.globalAlpha = 1;
}

/** Draws arrows and returns how many are visible. */
export function strokeArrows(context, { x, y, size, laneOf, rowHeight }, list, style, heads, width, dash = []) {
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
    if (x2 < LEFT || x1 > size.w || Math.max(y1, y2) < TOP || Math.min(y1, y2) > size.h) {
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

export function paintMarks(context, { x, y, size, t0, t1, laneOf, rowHeight }) {
  const colours = { published: 'warm', delivered: 'good', up: 'blue', down: 'bad' };
  const r = Math.min(4, Math.max(1.5, rowHeight / 4));
  const write = inRows(4);
  for (const mark of events.marks) {
    if (mark.timeNs < t0 || mark.timeNs > t1) {
      continue;
    }
    const px = x(mark.timeNs);
    if (mark.what === 'control') {
      context.fillStyle = colour('warm');
      context.globalAlpha = .7;
      context.fillRect(px, TOP - 4, 1, size.h);
      write(context, mark.text.slice(0, 24), px + 4, TOP + 6);
      context.globalAlpha = 1;
      continue;
    }
    const lane = laneOf.get(mark.peer);
    if (lane !== undefined) {
      context.fillStyle = context.strokeStyle = colour(colours[mark.what]);
      context.beginPath();
      if (mark.what === 'down') {
        const py = y(lane);
        context.moveTo(px - 1.6 * r, py - 1.6 * r); context.lineTo(px + 1.6 * r, py + 1.6 * r);
        context.moveTo(px + 1.6 * r, py - 1.6 * r); context.lineTo(px - 1.6 * r, py + 1.6 * r);
        context.lineWidth = 2;
        context.stroke();
        continue;
      }
      context.arc(px, y(lane), r, 0, 2 * Math.PI);
      context.fill();
    }
  }
}

/** Draws the path of the selected message and the timeline's position. */
export function paintChosen(context, { x, y, size, t0, t1, laneOf }) {
  context.strokeStyle = colour('text');
  context.lineWidth = 2.4;
  context.beginPath();
  for (const { from, to, sentNs, atNs, unknown } of hops()) {
    if (!unknown && laneOf.has(from) && laneOf.has(to) && atNs >= t0 && sentNs <= t1) {
      context.moveTo(x(sentNs), y(laneOf.get(from)));
      context.lineTo(x(atNs), y(laneOf.get(to)));
    }
  }
  context.stroke();
  if (store.past) {
    context.fillStyle = colour('warm');
    context.fillRect(x(store.timeNs) - 1, 0, 2, size.h);
  }
}

export function paintCut(context, { x, y, lanes }, crossing) {
  context.strokeStyle = colour('violet');
  context.lineWidth = 2.2;
  context.beginPath();
  let begun = false;
  lanes.forEach((number, lane) => {
    const time = crossing(number);
    if (time === undefined) {
      return;
    }
    context[begun ? 'lineTo' : 'moveTo'](x(time), y(lane));
    begun = true;
  });
  context.stroke();
}
