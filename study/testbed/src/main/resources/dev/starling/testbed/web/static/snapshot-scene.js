// Shows a snapshot in the network view: which peers have recorded their state, which channels are being recorded, and the payments found in them.
import { store, live, onChange, changed, outdates, lastAction } from './store.js';
import { get } from './api.js';
import { colour } from './colours.js';
import { below, letters, strokeLinks } from './draw-network.js';
import { RECEIVED } from './events.js';
import { reveal } from './kinds.js';
import { events, read } from './log.js';
import { choose } from './spread.js';
import { counted } from './tables.js';
import { replay } from './timeline.js';
import { $, until } from './parts.js';

const LABELS_MAX = 40;
const WORDS_MAX = 6; // With more labels, they are only numbers.
const CATCH_UP_MS = 2000;
let cutNs = new Map(); // peer → the time at which it recorded its state
let markerNs = new Map(); // 'from to' → the arrival of the channel's marker, once the log has been read
let summarized = null; // The snapshot whose card the first screen shows, without drawing it over the network.
let untouched = false; // Whether this run still shows the first screen.

/** Chandy–Lamport needs FIFO channels, which streams provide and UDP does not. */
export const algorithm = () => store.run.transport === 'udp' ? 'Lai–Yang' : 'Chandy–Lamport';

/** Shows a snapshot of the API in the network view, or none. */
export function showSnapshot(snapshot) {
  untouched = false;
  summarized = null;
  if (snapshot) {
    choose(null);
  }
  if (snapshot !== store.snapshot) {
    store.snapshot = snapshot;
    cutNs = new Map(snapshot?.processes.map(([peer, timeNs]) => [peer, timeNs]));
    markerNs = new Map();
    changed('snapshot');
  }
  describe();
}

/** Shows the result of the snapshot with which the testbed's initial round ends. */
async function introduce() {
  const action = lastAction();
  const [snapshot] = action?.command.startsWith('snapshot') ? (await get('/api/snapshots')).snapshots : [];
  if (snapshot && untouched && action === lastAction()) {
    summarized = snapshot;
    describe();
  }
}

/** Replays the shown snapshot slowly, and returns when the replay has ended. */
export async function replaySnapshot() {
  const { snapshot } = store;
  // The command's result arrives before the observations of its last messages.
  await until(() => live.timeNs >= snapshot.endNs, CATCH_UP_MS);
  await read().catch(() => {});
  if (store.snapshot === snapshot && snapshot.startNs >= live.sinceNs) {
    findMarkers(snapshot);
    // The time that the initiator then waits for reports shows nothing new.
    const lastNs = Math.min(snapshot.endNs, Math.max(...cutNs.values(), ...markerNs.values()));
    const marginNs = .06 * (lastNs - snapshot.startNs);
    await replay(snapshot.startNs - marginNs, lastNs - snapshot.startNs + 2 * marginNs, lastNs + marginNs);
  }
}

function findMarkers({ startNs, endNs }) {
  const kind = events.kinds.indexOf('MARKER');
  for (let i = events.at(startNs), end = events.at(endNs + 1); i < end; i++) {
    const channel = `${events.from[i]} ${events.to[i]}`;
    if (events.kind[i] === kind && events.state[i] === RECEIVED && !markerNs.has(channel)) {
      markerNs.set(channel, events.end[i]);
    }
  }
}

const hasPassed = timeNs => timeNs !== undefined && (!store.past || timeNs <= store.timeNs);

/** Returns a peer's legend label while a snapshot is shown, or null. */
export function snapshotWord(number) {
  if (!store.snapshot || number < 0) {
    return null;
  }
  return hasPassed(cutNs.get(number)) ? 'state recorded' : store.past && store.timeNs < store.snapshot.endNs ? 'not recorded yet' : 'not in the snapshot';
}

/** Returns whether a snapshot with these recording times finds a message in its channel: sent before the sender's cut, and received after the receiver's. */
export const isInChannel = ({ kind, from, to, sentNs, endNs }, cutOf) => kind === 'PAYMENT' && sentNs < cutOf(from) && endNs > cutOf(to);

/** Highlights the payments that the shown snapshot records. */
export function highlighted(flight) {
  return store.snapshot && isInChannel(flight, peer => cutNs.get(peer)) ? { ...flight, style: colour('hop-3'), size: 6 } : flight;
}

/** A channel is recorded from its receiver's cut until its marker arrives. */
const isRecording = ([from, to]) => store.past && hasPassed(cutNs.get(to)) && store.timeNs < (markerNs.get(`${from} ${to}`) ?? store.snapshot.endNs);

const withPayments = () => store.snapshot.channels.filter(channel => channel[2] > 0 && hasPassed(cutNs.get(channel[1])) && !isRecording(channel));

/** Draws each channel on the half of its link that is next to the receiver, because a link has a channel in each direction. */
export function paintChannels(context, scene) {
  if (!store.snapshot) {
    return;
  }
  const halves = { ...scene, screen: point => point };
  const halfOf = ([from, to]) => {
    const [one, other] = [scene.screen(from), scene.screen(to)];
    return one && other ? [{ x: (one.x + other.x) / 2, y: (one.y + other.y) / 2 }, other] : [];
  };
  const recording = store.snapshot.channels.filter(isRecording);
  context.globalAlpha = store.snapshot.channels.length > 100 ? .4 : .9;
  strokeLinks(context, halves, recording.map(halfOf), colour('violet'), store.snapshot.channels.length > 100 ? 1 : 2, [4, 3]);
  context.globalAlpha = 1;
  const filled = withPayments().map(channel => [channel[3], halfOf(channel)]).filter(([, half]) => half.length);
  strokeLinks(context, halves, filled.map(([, half]) => half), colour('hop-3'), 3);
  paintTokens(context, scene, filled.length <= LABELS_MAX ? filled : []);
}

/** Writes each channel's tokens on its line, at the first point where they cover neither a peer nor another label. */
function paintTokens(context, scene, channels) {
  const height = scene.hall ? 24 : 14;
  const taken = channels.length ? [...store.peers.keys()].map(scene.screen).filter(Boolean).map(point => ({ ...point, width: 2 * height })) : [];
  context.font = letters(scene, 11);
  for (const [tokens, [middle, end]] of channels) {
    const text = channels.length <= WORDS_MAX ? counted(tokens, 'token') : String(tokens);
    const { width } = context.measureText(text);
    const points = [0, 1, -1, 2, -2].flatMap(row => [.4, .2, .6, 0].map(share => ({ x: middle.x + share * (end.x - middle.x), y: middle.y + share * (end.y - middle.y) + row * height, width })));
    const point = points.find(one => taken.every(other => Math.abs(one.x - other.x) > (width + other.width) / 2 + 4 || Math.abs(one.y - other.y) >= height)) ?? points[0];
    taken.push(point);
    below(context, scene, { x: point.x, y: point.y - .6 * height }, text, colour('text'));
  }
}

function describe() {
  const snapshot = store.snapshot ?? (store.past ? null : summarized);
  $('cut-card').hidden = !snapshot;
  $('cut-card').querySelector('ul').hidden = !store.snapshot;
  reveal('network', snapshot && store.past ? ['PAYMENT'] : []);
  if (!snapshot) {
    return;
  }
  const recorded = snapshot.processes.filter(([, timeNs]) => hasPassed(timeNs));
  const [held, moving] = [d3.sum(recorded, process => process[3]), d3.sum(store.snapshot ? withPayments() : snapshot.channels, channel => channel[3])];
  const faults = [
    ...snapshot.complete ? [] : [`It is incomplete${snapshot.missing.length ? `: ${counted(snapshot.missing.length, 'peer')} did not report` : ''}.`],
    ...snapshot.consistent ? [] : ['It is not consistent.'], ...snapshot.conserved ? [] : ['The tokens are not conserved.']];
  const text = store.past && store.timeNs < snapshot.endNs
    ? `Peer ${snapshot.initiator} starts. On its first marker${store.run.transport === 'udp' ? ', or a payment sent after the cut' : ''}, a peer records its balance and sends markers to all neighbours. Recorded so far: ${counted(recorded.length, 'peer')}.`
    : `${counted(recorded.length, 'peer')} held ${held} tokens, and ${moving} were in flight: ${held + moving} in total. `
      + (faults.join(' ') || (snapshot.found === snapshot.expected ? 'None is lost or counted twice.' : 'The rest was paid to or by peers that have left.'));
  $('cut-title').textContent = `${algorithm()} snapshot`;
  if ($('cut-text').textContent !== text) {
    $('cut-text').textContent = text;
  }
}

$('cut-replay').addEventListener('click', () => {
  showSnapshot(store.snapshot ?? summarized);
  replaySnapshot();
});
$('cut-details').addEventListener('click', () => $('tab-snapshots').click());
$('cut-close').addEventListener('click', () => showSnapshot(null));

onChange((what, messages, obeyed, event) => {
  const isReplaced = what.has('all') || what.has('colour') || what.has('message') && live.items.has(store.message);
  const shown = store.snapshot ?? summarized;
  if (isReplaced || shown && outdates(event, shown.startNs)) {
    showSnapshot(null);
  } else if (what.has('snapshot') || what.has('past')) {
    describe();
  }
  untouched ||= what.has('all') && !live.run.scenario;
  if (untouched && !summarized && (what.has('all') || obeyed?.length)) {
    introduce().catch(() => {}); // The first screen then has no snapshot.
  }
});
