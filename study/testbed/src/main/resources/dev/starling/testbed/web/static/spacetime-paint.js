// Draws the marks and cuts of the space–time diagram. A scene maps times and peers to coordinates.
import { store, nameOf, onChange } from './store.js';
import { inHall } from './parts.js';
import { colour } from './colours.js';
import { events } from './log.js';
import { hops } from './spread.js';
import { TOP, inRows } from './draw-spacetime.js';

/** The margin for names. */
export let LEFT = 84;
onChange(() => { LEFT = inHall() ? 136 : 84; });

export const describeLane = number => ({ name: nameOf(number) + (store.dead.has(number) ? ' †' : ''), selected: number === store.a, endNs: store.dead.get(number) });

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
  // A border in the background colour separates the cut from the markers, which start on it.
  for (const [name, width] of [['ground', 7], ['text', 3]]) {
    context.strokeStyle = colour(name);
    context.lineWidth = width;
    context.stroke();
  }
}
