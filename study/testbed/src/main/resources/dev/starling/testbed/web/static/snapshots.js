// The snapshots view: consistency, each peer's state, messages in flight and late peers.
import { store, onChange, seconds, millis } from './store.js';
import { get } from './api.js';
import { table, element, counted } from './tables.js';

const $ = id => document.getElementById(id);
let snapshots = [];
let chosen = null;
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
  await load();
  draw();
}

/** Returns the snapshots that were complete at the displayed time. */
const taken = () => snapshots.filter(snapshot => !store.past || snapshot.endNs <= store.timeNs);
let listed = 0;

function draw() {
  listed = taken().length;
  if (!taken().some(snapshot => snapshot.id === chosen)) {
    chosen = taken()[0]?.id ?? null;
  }
  list();
  detail();
}

function list() {
  $('sn-list').replaceChildren(...taken().map(snapshot => {
    const button = element('button', `Snapshot ${snapshot.id}`);
    button.type = 'button';
    button.setAttribute('aria-pressed', String(snapshot.id === chosen));
    button.append(element('small', `from peer ${snapshot.initiator} at ${seconds(snapshot.startNs)}, ${counted(snapshot.processes.length, 'state')}`));
    button.addEventListener('click', () => { chosen = snapshot.id; list(); detail(); });
    return button;
  }));
}

function verdict(holds, yes, no) {
  return element('span', holds ? '✓ ' + yes : '✗ ' + no, holds ? 'verdict' : 'verdict no');
}

function detail() {
  const box = $('sn-detail');
  const snapshot = snapshots.find(each => each.id === chosen);
  if (!snapshot) {
    const why = store.run.whyNoSnapshot;
    box.replaceChildren(element('p', !why
      ? 'No snapshot has been taken yet. Take one: it records the state of every peer and of every channel between them, while messages go on, and checks that nothing was counted twice or lost.'
      : `${why}. The space–time diagram can still show a cut that you draw.`, 'empty'));
    return;
  }
  const verdicts = element('div', '', 'verdicts');
  verdicts.append(
    verdict(snapshot.complete, 'complete', `incomplete: ${snapshot.missing.length} missing`),
    verdict(snapshot.consistent, 'consistent: nothing received that was not sent', 'inconsistent: something was received before it was sent'),
    snapshot.conserved && snapshot.found !== snapshot.expected
      ? element('span', `${snapshot.found} of ${snapshot.expected}: the difference was paid to or by peers that are not in it`, 'verdict open')
      : verdict(snapshot.conserved, `conserved: ${snapshot.found} of ${snapshot.expected}`, `not conserved: ${snapshot.found} instead of ${snapshot.expected}`));
  const late = snapshot.processes.filter(process => process[4]).map(process => process[0]);
  const parts = [
    element('h2', `Snapshot ${snapshot.id}, begun by peer ${snapshot.initiator}, took ${millis((snapshot.endNs - snapshot.startNs) / 1e6)}`), verdicts,
    element('p', late.length ? `Late: ${late.length === 1 ? 'peer' : 'peers'} ${late.join(', ')}` : 'Nobody was late.'),
  ];
  if (snapshot.missing.length) {
    parts.push(element('h2', 'Missing'), table('', [['who and why', text => text]], snapshot.missing));
  }
  const states = snapshot.processes.reduce((sum, process) => sum + process[3], 0);
  const moving = snapshot.channels.reduce((sum, channel) => sum + channel[3], 0);
  parts.push(
    element('p', `${states} held by peers and ${moving} on the way make ${states + moving}.`),
    element('p', 'Peers pay each other tokens all the time, so that there is something to count: none may be missing, and none may be there twice.', 'note'),
    table('States of the peers', [
      ['peer', row => row[0], true], ['recorded at', row => seconds(row[1]), true], ['holds tokens', row => row[3], true], ['late', row => row[4] ? 'late' : '']], snapshot.processes),
    table('Channels with something on the way', [
      ['from', row => row[0], true], ['to', row => row[1], true], ['messages', row => row[2], true], ['carry', row => row[3], true]],
    snapshot.channels.filter(row => row[2] > 0)));
  box.replaceChildren(...parts);
}

$('sn-refresh').addEventListener('click', refresh);
export function visible(now) {
  shown = now;
  if (now) {
    refresh();
  }
}
onChange((what, messages, obeyed) => {
  if (shown && what.has('past') && taken().length !== listed) {
    draw();
  }
  if (shown && (what.has('all') || what.has('offers') || (obeyed ?? []).some(([, command]) => command.startsWith('snapshot')))) {
    refresh();
  }
});
