// The space–time diagram: a lane for each peer, an arrow for each message, and the faults, log lines and failure among them.
import { colour } from './colours.js';
import { shape } from './draw-network.js';
import { SENT, RECEIVED, LOST, TOP, paintAxes, strokeArrows, inRows, distanceToLine } from './draw-spacetime.js';
import { table, counted } from './tables.js';
import { seconds } from './units.js';
import { prepare, shorten, fill } from './dom.js';
import { run, nameOf, contentOf, outcomeOf, isMissing, byStart } from './run.js';
import { $, state, update, goTo, showRange, isShown, styleOf, shownLanes } from './state.js';

const ROW_MIN = 16;
/** The failure opens with this many of the latest faults, and at least this many of the latest events. */
const FAULTS_SHOWN = 4, EVENTS_SHOWN = 12;
/** The arrow of a lost message ends after this time, although the loss may have been noticed minutes later. */
const LOST_NS = 1e8;
const HEADS_MAX = 3000;
const NOTE_COLOURS = { log: 'text', warning: 'warm', network: 'faint', up: 'blue', down: 'bad' };

const canvas = $('st-canvas');
let scene = null;
let firstRow = 0;
let drag = null;

export function showFailure() {
  const time = run.failure.start;
  const earliest = (entries, count) => entries.filter(entry => entry.start <= time).slice(-count)[0]?.start;
  const events = [...run.messages.filter(isShown), ...run.notes.filter(note => note.type === 'log')].sort(byStart);
  showRange(Math.min(earliest(run.faults, FAULTS_SHOWN) ?? time, earliest(events, EVENTS_SHOWN) ?? run.startNs), time);
  update({ time });
}

const arrowEnd = message => message.state === LOST || message.state === SENT ? Math.min(run.nowNs, message.start + LOST_NS) : message.end;

function layOut(w, h) {
  const { from: t0, to: t1 } = state;
  const lanes = shownLanes();
  const nameMax = Math.min(w > 600 ? 22 : 9, Math.max(4, ...lanes.map(lane => nameOf(lane).length)));
  const left = 16 + 7 * nameMax;
  const rowHeight = Math.max(ROW_MIN, Math.min(130, (h - TOP - 14) / Math.max(1, lanes.length)));
  firstRow = Math.max(0, Math.min(firstRow, lanes.length - (h - TOP - 14) / rowHeight));
  const messages = run.messages.filter(message => message.start <= t1 && arrowEnd(message) >= t0 && isShown(message));
  const column = field => messages.map(message => message[field]);
  return {
    t0, t1, lanes, left, nameMax, rowHeight, messages, size: { w, h }, laneOf: new Map(lanes.map((lane, row) => [lane, row])),
    notes: run.notes.filter(note => note.lane >= 0 && note.type in NOTE_COLOURS && note.start >= t0 && note.start <= t1),
    events: { from: column('from'), to: column('to'), sent: column('start'), end: messages.map(arrowEnd), state: messages.map(drawnState) },
    x: time => left + (time - t0) / (t1 - t0) * (w - left - 10),
    y: row => TOP + 14 + (row - firstRow + .5) * rowHeight,
  };
}

const drawnState = message => isMissing(message) ? LOST : message.state;
const yOf = lane => scene.y(scene.laneOf.get(lane));
const timeAt = px => state.from + (px - scene.left) / (scene.size.w - scene.left - 10) * (state.to - state.from);
const inView = ({ start, end }) => start <= scene.t1 && end >= scene.t0;

function band(context, { start, end }, top, height, style, alpha) {
  const from = Math.max(scene.left, scene.x(start));
  context.fillStyle = colour(style);
  context.globalAlpha = end > start ? alpha : 1;
  context.fillRect(from, top, Math.max(2, Math.min(scene.size.w, scene.x(Math.min(end, run.nowNs))) - from), height);
  context.globalAlpha = 1;
  return from;
}

/** Returns a function that labels a lane from left to right, within the canvas, and omits labels that would overlap. */
function labeller(context, rows) {
  const writers = new Map();
  return (lane, text, x, y) => {
    if (!writers.has(lane)) {
      writers.set(lane, inRows(rows));
    }
    writers.get(lane)(context, text, Math.max(scene.left + 2, Math.min(x, scene.size.w - context.measureText(text).width - 4)), y);
  };
}

function paintFaults(context) {
  const { lanes, rowHeight, size } = scene;
  for (const lane of lanes) {
    run.lanes[lane].downtimes.filter(down => down.end > down.start && inView(down)).forEach(down => band(context, down, yOf(lane) - 4, 8, 'faint', .8));
  }
  const label = labeller(context, rowHeight > 70 ? 2 : 1);
  for (const fault of run.faults.filter(inView)) {
    for (const lane of fault.lanes.length ? fault.lanes : [-1]) {
      const [top, height] = lane < 0 ? [TOP - 4, size.h] : [yOf(lane) - .42 * rowHeight, .84 * rowHeight];
      label(lane, shorten(fault.text, 60), band(context, fault, top, height, 'warm', lane < 0 ? .08 : .15) + 5, top + 12);
    }
  }
}

function paintMessages(context) {
  const { messages, events } = scene;
  const groups = Map.groupBy(messages.keys(), i => messages[i].kind);
  for (const [index, list] of [...groups].sort(([a], [b]) => run.kinds[b].background - run.kinds[a].background)) {
    const kind = run.kinds[index];
    const heads = list.length < HEADS_MAX;
    const width = kind.background || !heads ? 1 : 1.4;
    const having = test => list.filter(i => test(events.state[i]));
    context.globalAlpha = Math.max(.15, Math.min(kind.background ? .6 : .9, 300 / list.length));
    const observed = having(each => each <= RECEIVED);
    strokeArrows(context, scene, observed.filter(i => messages[i].bytes), styleOf(kind), heads, width);
    strokeArrows(context, scene, observed.filter(i => !messages[i].bytes), styleOf(kind), heads, .4);
    strokeArrows(context, scene, having(each => each > LOST), styleOf(kind), heads, width, [2, 3]);
    context.globalAlpha = kind.background ? .4 : 1;
    strokeArrows(context, scene, having(each => each === LOST), colour('bad'), true, width + .6, [4, 3]);
  }
  context.globalAlpha = 1;
}

function paintNotes(context) {
  const label = labeller(context, Math.max(0, Math.min(3, Math.floor((scene.rowHeight / 2 - 6) / 12))));
  for (const notes of Map.groupBy(scene.notes, note => note.lane).values()) {
    const labels = notes.filter(note => note.type !== 'network').length;
    for (const { lane, start, type, text } of notes) {
      context.fillStyle = colour(NOTE_COLOURS[type]);
      shape(context, { x: scene.x(start), y: yOf(lane) }, 3.5, type !== 'up' && type !== 'down');
      // Among many lines, the reader could not tell which one a label belongs to.
      if (type !== 'network' && labels <= scene.size.w / 50 || type === 'down') {
        label(lane, shorten(text, labels <= scene.size.w / 200 ? 80 : 36), scene.x(start) + 4, yOf(lane) + 17);
      }
    }
  }
}

function paintTimes(context) {
  context.fillStyle = colour('dim');
  context.fillRect(scene.x(state.time), TOP - 4, 1, scene.size.h);
  if (run.failure) {
    context.fillStyle = colour('bad');
    context.fillRect(scene.x(run.failure.start) - 1, TOP - 4, 2.5, scene.size.h);
    context.textAlign = 'right';
    context.fillText('failure', scene.x(run.failure.start) - 6, TOP + 8);
  }
}

export const messageTable = (caption, messages) => table(caption, [
  ['sent', message => seconds(message.start), true], ['from', message => nameOf(message.from)], ['to', message => nameOf(message.to)],
  ['protocol', message => run.kinds[message.kind].name], ['content', contentOf], ['outcome', outcomeOf]], messages);

export function drawSpacetime() {
  $('st-failure').hidden = !run.failure;
  const { context, width, height } = prepare(canvas);
  scene = layOut(width, height);
  paintAxes(context, scene, lane => ({ name: shorten(nameOf(lane), scene.nameMax) }));
  context.beginPath();
  context.rect(scene.left, TOP - 4, width, height);
  context.clip();
  [paintFaults, paintMessages, paintNotes, paintTimes].forEach(paint => paint(context));
  $('st-status').textContent = counted(scene.messages.length, 'message') + (scene.rowHeight === ROW_MIN ? '; drag up for more peers' : '');
  if ($('st-table').parentElement.open) {
    fill($('st-table'), scene.events, () => [messageTable('Messages in view', scene.messages)]);
  }
}

function zoom(factor, pivot = state.time >= state.from && state.time <= state.to ? state.time : (state.from + state.to) / 2) {
  const before = state.to - state.from;
  const width = Math.max(1e5, Math.min(before * factor, Math.max(before, 2 * (run.nowNs - run.startNs))));
  const from = pivot - (pivot - state.from) * width / before;
  update({ from, to: from + width });
}

function pan(dx, dy) {
  const shift = timeAt(dx) - timeAt(0);
  firstRow += dy / scene.rowHeight;
  update({ from: state.from + shift, to: state.to + shift, follow: false });
}

/** Returns the log lines under the pointer, or else the nearest message. */
function find({ offsetX, offsetY }) {
  const notes = scene.notes.filter(note => Math.hypot(scene.x(note.start) - offsetX, yOf(note.lane) - offsetY) < 7);
  let message = null;
  let least = notes.length ? 0 : 8;
  for (const each of scene.messages) {
    const endY = each.state === LOST || each.state === SENT ? (yOf(each.from) + yOf(each.to)) / 2 : yOf(each.to);
    const distance = distanceToLine(offsetX, offsetY, scene.x(each.start), yOf(each.from), scene.x(arrowEnd(each)), endY);
    if (distance < least) {
      [message, least] = [each, distance];
    }
  }
  return { notes, message };
}

function hover(event) {
  const { notes, message } = find(event);
  const box = $('st-hover');
  box.textContent = message
    ? `${run.kinds[message.kind].name}: ${nameOf(message.from)} → ${nameOf(message.to)}\n${contentOf(message)}\nsent at ${seconds(message.start)}; ${outcomeOf(message)}`
    : notes.slice(0, 5).map(note => `${seconds(note.start)} ${shorten(note.text, 200)}`).join('\n');
  box.hidden = !box.textContent;
  box.style.left = Math.max(0, Math.min(event.offsetX + 14, scene.size.w - 304)) + 'px';
  box.style.top = Math.max(0, Math.min(event.offsetY + 14, scene.size.h - box.offsetHeight)) + 'px';
  canvas.style.cursor = box.hidden ? 'grab' : 'pointer';
}

function select(event) {
  const { notes, message } = find(event);
  goTo((message ?? notes[0])?.start ?? Math.max(run.startNs, Math.min(run.nowNs, timeAt(event.offsetX))));
  if (run.spanById.has(message?.span)) {
    update({ view: 'traces', trace: message.span });
  }
}

/** Ignores input until the first recording has been drawn. */
const on = (type, listener) => canvas.addEventListener(type, event => scene && listener(event), { passive: false });

on('wheel', event => {
  event.preventDefault();
  if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
    pan(event.deltaX, 0);
  } else {
    state.follow = false;
    zoom(Math.exp(event.deltaY / 400), timeAt(event.offsetX));
  }
});
on('pointerdown', event => {
  drag = { x: event.offsetX, y: event.offsetY, moved: false };
  canvas.setPointerCapture(event.pointerId);
});
on('pointermove', event => {
  if (!drag) {
    hover(event);
  } else if (drag.moved || Math.hypot(drag.x - event.offsetX, drag.y - event.offsetY) > 4) {
    pan(drag.x - event.offsetX, drag.y - event.offsetY);
    drag = { x: event.offsetX, y: event.offsetY, moved: true };
  }
});
on('pointerup', event => {
  if (drag && !drag.moved && event.button === 0) {
    select(event);
  }
  drag = null;
});
on('pointercancel', () => { drag = null; });
on('pointerleave', () => { $('st-hover').hidden = true; });
on('keydown', event => {
  const action = {
    ArrowLeft: () => pan(-80, 0), ArrowRight: () => pan(80, 0), ArrowUp: () => pan(0, -48), ArrowDown: () => pan(0, 48),
    '+': () => zoom(.6), '=': () => zoom(.6), '-': () => zoom(1.6),
  }[event.key];
  if (action && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    action();
  }
});
$('st-failure').addEventListener('click', showFailure);
$('st-all').addEventListener('click', () => showRange(run.startNs, run.nowNs));
$('st-in').addEventListener('click', () => zoom(.5));
$('st-out').addEventListener('click', () => zoom(2));
