// The snapshots view: the verdicts, each peer's state, the payments in flight, and the slow and missing peers.
import { store, onChange, seconds, millis } from './store.js';
import { get } from './api.js';
import { algorithm, replaySnapshot, showSnapshot } from './snapshot-scene.js';
import { table, element, counted } from './tables.js';
import { $, button } from './parts.js';

const ATTEMPT = 'attempt';
/** The reasons why a peer is missing, by their words in the API. */
const REASONS = { late: 'did not report before the deadline', closed: 'its channels were closed', 'not reached': 'no marker reached it' };
const HOW = {
  'Chandy–Lamport': 'Streams deliver in order, so the testbed uses the Chandy–Lamport algorithm. On its first marker, a peer records its balance and sends a marker on every channel. It then records each incoming channel until that channel’s marker arrives.',
  'Lai–Yang': 'UDP may reorder packets, so the testbed uses the Lai–Yang algorithm. Every payment shows whether its sender had already recorded its balance, and a peer records its own before it accepts such a payment or a marker. Markers tell how many earlier payments a channel must still deliver.',
};
let snapshots = [];
let attempt = null; // The latest snapshot command, {timeNs, ok, text}, while it is in progress or if it has failed.
let chosen = null; // The id that the user has selected. Without one, the view shows the newest entry.
let shown = false;

/** Loads the snapshots, newest first. */
export async function load() {
  snapshots = (await get('/api/snapshots')).snapshots;
  snapshots.forEach(snapshot => {
    snapshot.processes.sort((one, other) => one[0] - other[0]);
    snapshot.channels.sort((one, other) => one[0] - other[0] || one[1] - other[1]);
  });
  return snapshots;
}

export const latest = () => snapshots;

async function refresh() {
  try {
    await load();
    draw();
  } catch (problem) {
    $('sn-detail').replaceChildren(element('p', problem.message, 'empty'));
  }
}

/** A replay starts shortly before its snapshot. */
const isReplayed = ({ id, startNs, endNs }) => id === store.snapshot?.id && store.timeNs >= startNs - (endNs - startNs);

/** Returns the attempt and the snapshots that had ended at the displayed time or are being replayed, newest first. */
const entries = () => [...attempt ? [{ ...attempt, id: ATTEMPT, endNs: attempt.timeNs }] : [], ...snapshots]
  .filter(entry => !store.past || entry.endNs <= store.timeNs || isReplayed(entry));
let listed = 0;

function draw() {
  const all = entries();
  const entry = all.find(each => each.id === chosen) ?? all[0];
  listed = all.length;
  $('sn-list').replaceChildren(...all.map(each => line(each, each === entry)));
  $('sn-detail').replaceChildren(...!entry ? explanation() : entry.id === ATTEMPT ? unfinished() : detail(entry));
}

const attemptTitle = () => attempt.ok === undefined ? 'Snapshot in progress' : 'Snapshot failed';

function summary({ id, timeNs, startNs, consistent, conserved, complete, processes, missing }) {
  const fault = !consistent ? ' · ✗ inconsistent' : !conserved ? ' · ✗ not conserved' : !complete ? ' · ✗ incomplete' : '';
  return id === ATTEMPT ? `at ${seconds(timeNs)}` : `at ${seconds(startNs)} · ${processes.length} of ${counted(processes.length + missing.length, 'peer')}${fault}`;
}

function line(entry, isChosen) {
  const made = button(entry.id === ATTEMPT ? attemptTitle() : `Snapshot ${entry.id}`, () => {
    chosen = entry.id;
    draw();
    $('sn-list').querySelector('[aria-pressed=true]').focus({ preventScroll: true });
  }, { ariaPressed: String(isChosen) });
  made.append(element('small', summary(entry)));
  return made;
}

function explanation() {
  const why = store.run.whyNoSnapshot;
  return [element('p', why ? `${why}. The space–time diagram can still show a cut that you draw.`
    : 'No snapshot has been taken yet. A snapshot records the state of every peer and every channel while the peers keep running, and checks that no token was lost or counted twice.', 'empty')];
}

const unfinished = () => [element('h2', attemptTitle()), element('p', attempt.text ?? 'The initiator is waiting for the reports of the other peers.', attempt.ok === false ? 'problem' : 'note')];

function verdict(holds, yes, no) {
  return element('span', holds ? '✓ ' + yes : '✗ ' + no, holds ? 'verdict' : 'verdict no');
}

function verdicts({ complete, consistent, conserved, found, expected, processes, missing }) {
  const among = missing.length ? ` among the ${counted(processes.length, 'recorded peer')}` : '';
  const box = element('div', '', 'verdicts');
  box.append(
    verdict(complete, 'complete', missing.length ? `incomplete: ${processes.length} of ${processes.length + missing.length} peers` : 'incomplete: some channels were not recorded in full'),
    verdict(consistent, `consistent${among}: every received payment was also sent`, 'inconsistent: a payment was received but not sent'),
    conserved && found !== expected
      ? element('span', `${found} tokens, where these peers began with ${expected}: the difference was paid to or by peers outside the snapshot`, 'verdict open')
      : verdict(conserved, `conserved: ${found} of ${expected}`, `not conserved: ${found} instead of ${expected}`));
  return box;
}

function missingPeers({ missing }) {
  const rows = missing.map(text => /^peer-(\d+) (.*)/.exec(text)?.slice(1) ?? ['', text]);
  return rows.length ? [table('Missing peers', [['peer', row => row[0]], ['reason', row => REASONS[row[1]] ?? row[1]]], rows)] : [];
}

function detail(snapshot) {
  const slow = snapshot.processes.filter(process => process[4]).map(process => process[0]);
  const [held, moving] = [snapshot.processes, snapshot.channels].map(rows => d3.sum(rows, row => row[3]));
  const replay = button('Replay in the network view', () => {
    $('tab-network').click();
    showSnapshot(snapshot);
    replaySnapshot();
  });
  return [
    element('h2', `${algorithm()} snapshot ${snapshot.id}, started by peer ${snapshot.initiator}, took ${millis((snapshot.endNs - snapshot.startNs) / 1e6)}`), verdicts(snapshot),
    element('p', `${held} tokens held by peers and ${moving} in flight make ${held + moving}.`),
    ...slow.length ? [element('p', `Slow to report (over three times the median): ${slow.length === 1 ? 'peer' : 'peers'} ${slow.join(', ')}`)] : [],
    element('p', `The peers pay each other tokens all the time, so that there is something to count. ${HOW[algorithm()]}`, 'note explanation'), replay, ...missingPeers(snapshot),
    table('Recorded states', [
      ['peer', row => row[0], true], ['recorded at', row => seconds(row[1]), true], ['tokens', row => row[3], true], ['report', row => row[4] ? 'slow' : 'on time', true]], snapshot.processes),
    table('Recorded channels with payments in flight', [
      ['from', row => row[0], true], ['to', row => row[1], true], ['payments', row => row[2], true], ['tokens', row => row[3], true]],
    snapshot.channels.filter(row => row[2] > 0))];
}

$('sn-refresh').addEventListener('click', refresh);

export function visible(now) {
  shown = now;
  if (now) {
    refresh();
  }
}

onChange((what, messages, obeyed, event) => {
  const commands = [...event?.asked ?? [], ...event?.begun ?? [], ...obeyed ?? []].filter(([, command]) => command.startsWith('snapshot'));
  if (what.has('all')) {
    snapshots = [];
    attempt = chosen = null;
  }
  if (commands.length) {
    // A new snapshot replaces the selection, so that an earlier verdict is never taken for its result.
    const [timeNs, , ok, text] = commands.sort((one, other) => one[0] - other[0]).at(-1);
    attempt = ok ? null : { timeNs, ok, text };
    chosen = null;
  }
  if (shown && (what.has('all') || what.has('offers') || commands.length)) {
    refresh();
  } else if (shown && what.has('past') && entries().length !== listed) {
    draw();
  }
});
