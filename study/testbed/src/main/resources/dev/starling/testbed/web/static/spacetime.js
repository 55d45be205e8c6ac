// The space–time diagram: time to the right, a line for each peer, an arrow for each message, and cuts across.
import { store, live, onChange, seconds, millis, nameOf, lastAction } from './store.js';
import { hidden, reveal } from './kinds.js';
import { colour, kindColour } from './colours.js';
import { SENT, LOST } from './events.js';
import { events, read } from './log.js';
import { table, whileOpen } from './tables.js';
import { select } from './network.js';
import { isInChannel } from './snapshot-scene.js';
import { TOP, paintAxes, strokeArrows, distanceToLine } from './draw-spacetime.js';
import { LEFT, describeLane, paintMarks, paintChosen, paintCut } from './spacetime-paint.js';
import { load as loadSnapshots, latest } from './snapshots.js';
import { $, calm, cleared, inHall, showHover } from './parts.js';

const canvas = $('st-canvas');
const HASTY = 6_000;
const FOLLOWED_NS = 2e9; // The initial width of the view.
let shown = false, loading = false;
let t0 = 0, t1 = FOLLOWED_NS, row0 = 0, rowHeight = 22;
let lanes = [];
let laneOf = new Map();
let size = { w: 0, h: 0 };
let dirty = true, hastyUntil = 0;
let own = null; // The user's own cut: peer → time.
let inconsistent = 0, drawnCount = 0;
let dragging = null;
let drawnNs = -1;
let framedAction = null; // The latest command to which the view has moved by itself.
let isFramed = false; // Whether the view still rests there, untouched by the user.

async function loadMore() {
  if (!shown || loading) {
    return;
  }
  loading = true;
  try {
    const before = events.next;
    await read();
    dirty ||= events.next !== before;
    offerKinds();
    if (isFramed && events.sent[0] > t1) {
      resumeFollowing(); // The log has dropped the command's messages.
    }
  } catch (problem) {
    $('st-status').textContent = problem.message;
  } finally {
    loading = false;
  }
}

function offerKinds() {
  events.kinds.slice($('st-kind').options.length - 1).forEach(kind => $('st-kind').add(new Option(kind, kind)));
}

function offerCuts() {
  const select = $('st-cut');
  const chosen = select.value;
  for (const option of [...select.options].slice(2)) {
    option.remove();
  }
  latest().forEach(snapshot => select.add(new Option('snapshot ' + snapshot.id, 's' + snapshot.id)));
  select.value = [...select.options].some(option => option.value === chosen) ? chosen : '';
  dirty = true;
}

function makeLanes() {
  // Dead peers retain their lanes, so that their history stays visible.
  const numbers = [...new Set([...live.seeds.keys(), ...live.peers.keys(), ...live.dead.keys()])];
  lanes = [...numbers.filter(number => number < 0).sort((a, b) => b - a), ...numbers.filter(number => number >= 0).sort((a, b) => a - b)];
  laneOf = new Map(lanes.map((number, index) => [number, index]));
  rowHeight = Math.max(1.2, Math.min(56, (size.h - TOP - 6) / Math.max(1, lanes.length)));
  if (rowHeight < 4) {
    rowHeight = 7; // There are too many lanes for one view, so scroll.
  }
  row0 = Math.max(0, Math.min(row0, lanes.length - (size.h - TOP) / rowHeight));
}

const x = timeNs => LEFT + (timeNs - t0) / (t1 - t0) * (size.w - LEFT - 10);
const timeAt = px => t0 + (px - LEFT) / (size.w - LEFT - 10) * (t1 - t0);
const y = lane => TOP + (lane - row0 + .5) * rowHeight;
const scene = () => ({ x, y, size, t0, t1, lanes, laneOf, rowHeight, events, left: LEFT, hall: inHall() });

const chosenSnapshot = () => latest().find(each => 's' + each.id === $('st-cut').value);

/** Returns a function that gives the selected cut's time for each peer, or null. */
function cut() {
  if ($('st-cut').value === 'own') {
    own ??= { base: (t0 + t1) / 2, at: new Map() };
    return number => own.at.get(number) ?? own.base;
  }
  const snapshot = chosenSnapshot();
  if (!snapshot) {
    return null;
  }
  const times = new Map(snapshot.processes.map(([peer, cutNs]) => [peer, cutNs]));
  return number => times.get(number);
}

/** Moves the user's cut to this time on a peer's lane. */
function bend(number, timeNs) {
  cut(); // This creates the user's cut on first use.
  own.at.set(number, timeNs);
  dirty = true;
}

function resize() {
  const box = canvas.parentElement.getBoundingClientRect();
  if (box.width !== size.w || box.height !== size.h) {
    size = { w: box.width, h: box.height };
    makeLanes();
    dirty = true;
  }
}

function draw() {
  paint(cleared(canvas).context);
  dirty = performance.now() < hastyUntil;
}

/** Returns the view for export. */
export const pictures = () => [{ name: 'spacetime', width: size.w, height: size.h, paint }];

function paint(context) {
  paintAxes(context, scene(), describeLane);
  context.save();
  context.beginPath();
  context.rect(LEFT, TOP - 4, size.w - LEFT, size.h - TOP + 4);
  context.clip();
  const crossing = cut();
  drawMessages(context, crossing);
  paintChosen(context, scene());
  paintMarks(context, scene());
  if (crossing) {
    paintCut(context, scene(), crossing);
  }
  context.restore();
}

/** Returns whether a message's kind is shown. Lost messages are shown even if their kind is hidden. */
const wanted = (i, only) => only >= 0 ? events.kind[i] === only : !hidden(events.kinds[events.kind[i]]) || events.state[i] === LOST;

function drawMessages(context, crossing) {
  const begin = events.at(t0 - events.longest - 1);
  const end = events.at(t1);
  const only = events.kinds.indexOf($('st-kind').value);
  const stride = performance.now() < hastyUntil ? Math.max(1, Math.ceil((end - begin) / HASTY)) : 1;
  const heads = (end - begin) / stride < 3000;
  const byKind = new Map();
  const lost = [];
  // A cut's consistency depends on all messages, not only the visible ones.
  const across = crossing ? events.backwards(crossing, ...d3.extent(lanes, crossing)) : [];
  // A snapshot covers only payments, so other messages may cross its cut.
  const red = new Set($('st-cut').value === 'own' ? across : []);
  const ofSnapshot = chosenSnapshot() !== undefined;
  const caught = [];
  const background = [];
  inconsistent = red.size;
  drawnCount = 0;
  for (let i = begin; i < end; i++) {
    if (red.has(i) || stride > 1 && i % stride !== 0) {
      continue;
    }
    if (!wanted(i, only)) {
      background.push(i);
      continue;
    }
    if (events.state[i] === LOST) {
      lost.push(i);
    } else if (ofSnapshot && isInChannel({ kind: events.kinds[events.kind[i]], from: events.from[i], to: events.to[i], sentNs: events.sent[i], endNs: events.end[i] }, crossing)) {
      caught.push(i);
    } else {
      let list = byKind.get(events.kind[i]);
      if (!list) {
        byKind.set(events.kind[i], list = []);
      }
      list.push(i);
    }
  }
  context.globalAlpha = Math.max(.12, Math.min(.85, 1500 / Math.max(1, (end - begin) / stride)));
  byKind.forEach((list, kind) => { drawnCount += strokeArrows(context, scene(), list, kindColour(events.kinds[kind]), heads, 1); });
  drawnCount += strokeArrows(context, scene(), lost, colour('bad'), heads, 1, [3, 3]);
  context.globalAlpha = 1;
  drawnCount += strokeArrows(context, scene(), caught, colour('hop-3'), true, 3);
  drawnCount += strokeArrows(context, scene(), red, colour('bad'), true, 2.4);
  if (drawnCount === 0 && only < 0 && !crossing) {
    // An empty diagram would look broken.
    context.globalAlpha = .25;
    strokeArrows(context, scene(), background, colour('idle'), heads, 1);
    context.globalAlpha = 1;
  }
  status(stride, crossing);
}

function verdict(crossing) {
  const snapshot = chosenSnapshot();
  if (!crossing) {
    return '';
  }
  if (snapshot) {
    return ` · the snapshot is ${snapshot.consistent ? 'consistent' : 'inconsistent'}${snapshot.complete ? '' : ' but incomplete'}; the thick line is its cut, and pink arrows are the payments that it found in flight`;
  }
  return inconsistent ? ` · the cut is inconsistent: ${inconsistent} received before it but sent after it` : ' · the cut is consistent';
}

function status(stride, crossing) {
  const text = verdict(crossing) || (drawnCount ? '' : ' · any faint arrows are background traffic; ping, publish or select a type');
  const shownNow = drawnCount.toLocaleString('en');
  const gone = events.dropped + Math.max(0, events.first ?? 0) > 0 ? ' in the log' : '';
  $('st-status').textContent = `${shownNow} of ${events.size.toLocaleString('en')} messages${gone}`
    + (stride > 1 ? `, 1 in ${stride} while moving` : '') + text;
  $('st-alt').textContent = `Space–time diagram of ${lanes.length} peers from ${seconds(t0)} to ${seconds(t1)}: ${shownNow} messages${text}.`;
}

function hasty() {
  hastyUntil = performance.now() + 180;
  dirty = true;
}

function stopFollowing() {
  $('st-follow').checked = false;
  isFramed = false;
}

/** Follows the displayed time again, after the view has rested at a command. */
function resumeFollowing() {
  $('st-follow').checked = true;
  $('st-cut').value = '';
  showCut();
  isFramed = false;
  t0 = t1 - FOLLOWED_NS;
  followedNs = -1;
}

/** Moves the view to the last command, once it has ended and as long as the log has its messages. A snapshot is shown with its cut. */
function showLastAction() {
  const action = lastAction();
  // The timeline determines the view, unless it only replays a snapshot.
  if (!shown || action?.endNs === undefined || action === framedAction || store.past && !store.snapshot || $('st-cut').value === 'own') {
    return;
  }
  framedAction = action;
  const { command, timeNs, endNs } = action;
  if (timeNs < live.sinceNs && !(events.size && events.sent[0] <= timeNs)) {
    return;
  }
  const snapshot = command.startsWith('snapshot') && latest()[0];
  $('st-cut').value = snapshot ? 's' + snapshot.id : '';
  showCut();
  if (!snapshot) {
    // Other commands, such as a cut or a kill, end at once and have their effect afterwards.
    const widthNs = Math.max(endNs - timeNs, /^(ping|publish)\b/.test(command) ? 1e6 : FOLLOWED_NS);
    [t0, t1] = [timeNs - .1 * widthNs, timeNs + 1.1 * widthNs];
  }
  stopFollowing();
  isFramed = true;
}

const refreshCuts = () => loadSnapshots().then(offerCuts, () => {});

function zoomBy(factor, px = size.w / 2) {
  const middle = timeAt(px);
  const width = Math.max(1e5, Math.min(600e9, (t1 - t0) * factor));
  const share = (px - LEFT) / (size.w - LEFT - 10);
  t0 = middle - share * width;
  t1 = t0 + width;
  hasty();
}

function pan(shareX, rows) {
  const width = t1 - t0;
  t0 += shareX * width;
  t1 = t0 + width;
  row0 = Math.max(0, Math.min(Math.max(0, lanes.length - (size.h - TOP) / rowHeight), row0 + rows));
  hasty();
}

canvas.addEventListener('wheel', event => {
  event.preventDefault();
  if (event.shiftKey) {
    pan(0, Math.sign(event.deltaY || event.deltaX) * Math.max(1, 40 / rowHeight));
  } else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
    stopFollowing();
    pan(event.deltaX / size.w, 0);
  } else {
    stopFollowing();
    zoomBy(Math.exp(event.deltaY / 400), event.offsetX);
  }
}, { passive: false });
canvas.addEventListener('pointerdown', event => {
  dragging = { x: event.offsetX, y: event.offsetY, moved: false };
  canvas.setPointerCapture(event.pointerId);
});
canvas.addEventListener('pointermove', event => {
  if (!dragging) {
    hover(event);
    return;
  }
  const dx = event.offsetX - dragging.x;
  const dy = event.offsetY - dragging.y;
  if (dragging.moved || Math.hypot(dx, dy) > 4) {
    stopFollowing();
    pan(-dx / (size.w - LEFT), -dy / rowHeight);
    dragging = { x: event.offsetX, y: event.offsetY, moved: true };
  }
});
canvas.addEventListener('pointerup', event => {
  if (dragging && !dragging.moved && $('st-cut').value === 'own') {
    const lane = Math.floor((event.offsetY - TOP) / rowHeight + row0);
    if (lanes[lane] !== undefined) {
      bend(lanes[lane], timeAt(event.offsetX));
    }
  } else if (dragging && !dragging.moved) {
    pick(event);
  }
  dragging = null;
});
canvas.addEventListener('pointercancel', () => { dragging = null; }); // The touch scrolls the page instead.
canvas.addEventListener('pointerleave', () => { $('st-hover').hidden = true; });
canvas.addEventListener('keydown', event => {
  const keys = {
    ArrowLeft: () => pan(-.15, 0), ArrowRight: () => pan(.15, 0), ArrowUp: () => pan(0, -3), ArrowDown: () => pan(0, 3),
    '+': () => zoomBy(.7), '=': () => zoomBy(.7), '-': () => zoomBy(1.4), 0: all,
    ...$('st-cut').value === 'own' && own ? { Enter: () => bend(store.a, (t0 + t1) / 2) } : {},
  };
  if (keys[event.key]) {
    event.preventDefault();
    event.stopPropagation();
    stopFollowing();
    keys[event.key]();
  }
});

/** Selects both peers of the clicked arrow, or the peer of the clicked lane. */
function pick(event) {
  const message = nearest(event);
  const line = lanes[Math.floor((event.offsetY - TOP) / rowHeight + row0)];
  const [from, to] = message >= 0 ? [events.from[message], events.to[message]] : [line, store.b];
  if (from >= 0) {
    select(from);
    if (to >= 0 && to !== from) {
      select(to, true);
    }
  }
}

/** Returns the message nearest to the pointer, or −1. */
function nearest(event) {
  let best = -1;
  let distance = 7;
  const begin = events.at(t0 - events.longest - 1);
  const end = Math.min(events.at(t1), begin + 20_000);
  const only = events.kinds.indexOf($('st-kind').value);
  for (let i = begin; i < end; i++) {
    const from = laneOf.get(events.from[i]);
    const to = laneOf.get(events.to[i]);
    if (from === undefined || to === undefined || events.state[i] === SENT || !wanted(i, only)) {
      continue;
    }
    const d = distanceToLine(event.offsetX, event.offsetY, x(events.sent[i]), y(from), x(events.end[i]), y(to));
    if (d < distance) {
      distance = d;
      best = i;
    }
  }
  return best;
}

function hover(event) {
  const best = nearest(event);
  showHover($('st-hover'), event, best >= 0 && `${events.kinds[events.kind[best]]}: ${nameOf(events.from[best])} → ${nameOf(events.to[best])}\nsent ${seconds(events.sent[best])}\n`
    + (events.state[best] === LOST ? 'lost' : 'received after ' + millis((events.end[best] - events.sent[best]) / 1e6)));
}

export function all() {
  if (events.size) {
    t0 = events.sent[0];
    t1 = Math.max(t0 + 1e6, events.sent[events.size - 1] + 2e8);
    dirty = true;
  }
}

$('st-fit').addEventListener('click', () => { stopFollowing(); all(); });
$('st-in').addEventListener('click', () => { stopFollowing(); zoomBy(.6); });
$('st-out').addEventListener('click', () => { stopFollowing(); zoomBy(1.6); });
$('st-kind').addEventListener('change', () => { dirty = true; });
$('st-cut').addEventListener('change', showCut);
$('st-follow').addEventListener('change', () => isFramed && resumeFollowing());

/** A cut is about the payments, which are otherwise hidden as background traffic. */
const revealPayments = () => reveal('spacetime', shown && $('st-cut').value ? ['PAYMENT'] : []);

function showCut() {
  own = null;
  revealPayments();
  const snapshot = chosenSnapshot();
  if ($('st-cut').value) {
    stopFollowing();
  }
  if (snapshot) {
    const [low, high] = d3.extent(snapshot.processes, process => process[1]);
    const margin = Math.max(5e7, high - low);
    t0 = low - margin;
    t1 = high + margin;
  }
  dirty = true;
}

/** Selects the latest snapshot, if any, as the cut. */
export async function showLatestCut() {
  await refreshCuts();
  if (latest().length) {
    $('st-cut').value = 's' + latest()[0].id;
    showCut();
  }
}

const fillTable = whileOpen($('st-table'), () => {
  const begin = events.at(t0);
  const end = events.at(t1);
  const only = events.kinds.indexOf($('st-kind').value);
  const rows = d3.range(begin, end).filter(i => wanted(i, only));
  return table('Messages in view', [
    ['sent', i => seconds(events.sent[i]), true], ['type', i => events.kinds[events.kind[i]]], ['from', i => nameOf(events.from[i])], ['to', i => nameOf(events.to[i])],
    ['state', i => ['in flight', 'received', 'lost'][events.state[i]]], ['transit time', i => events.state[i] === SENT ? '' : millis((events.end[i] - events.sent[i]) / 1e6), true]], rows);
});

let followedNs = -1;

function frame() {
  if (shown) {
    if (drawnNs !== store.timeNs && store.past) {
      dirty = true;
    }
    const width = t1 - t0;
    // With reduced motion, advance a page at a time instead of scrolling.
    const stays = calm.matches && !store.past && !store.clock.paused && store.timeNs >= t1 && store.timeNs < t1 + width;
    if ($('st-follow').checked && (store.past ? dirty : !store.clock.paused || followedNs !== store.timeNs) && store.timeNs > 0 && !stays) {
      t1 = store.past ? store.timeNs + .4 * width : store.timeNs;
      t0 = t1 - width;
      followedNs = store.timeNs;
      dirty = true;
    }
    resize();
    if (dirty) {
      drawnNs = store.timeNs;
      draw();
    }
  }
  requestAnimationFrame(frame);
}

let last = 0;
onChange((what, messages, obeyed) => {
  const userMovesTime = what.has('past') && store.past && !store.snapshot || (obeyed ?? []).some(([, command]) => command.startsWith('step'));
  if (what.has('all') || isFramed && userMovesTime) {
    resumeFollowing();
    framedAction = null;
  }
  if (shown && (what.has('all') || isFramed && obeyed?.length)) {
    refreshCuts().then(showLastAction);
  } else if (shown && (obeyed ?? []).some(([, command]) => command.startsWith('snapshot'))) {
    refreshCuts();
  }
  if (what.has('all')) {
    t0 = Math.max(0, store.timeNs - FOLLOWED_NS);
    t1 = store.timeNs;
    $('st-kind').replaceChildren(new Option('all', ''));
  }
  if (what.has('nodes') || what.has('all')) {
    makeLanes();
  }
  if (what.has('theme') || what.has('selection') || what.has('chosen') || what.has('cut') || what.has('kinds') || what.has('spread') || what.has('past')) {
    dirty = true;
  }
  if (shown && performance.now() - last > 450) {
    last = performance.now();
    loadMore();
    fillTable();
  }
});

export function visible(now) {
  shown = now;
  dirty = true;
  revealPayments();
  if (now) {
    loadMore();
    refreshCuts().then(showLastAction);
  }
}

/** Returns the drawn state, for tests. */
export function drawn() {
  return { messages: events.size, arrows: drawnCount, inconsistent, lanes: lanes.length, bent: own ? [...own.at.keys()] : [], kinds: [...events.kinds], from: t0, to: t1,
    point: (number, timeNs) => ({ x: x(timeNs), y: y(laneOf.get(number)) }),
    message: i => ({ from: events.from[i], to: events.to[i], sent: events.sent[i], end: events.end[i], state: events.state[i] }) };
}

requestAnimationFrame(frame);
