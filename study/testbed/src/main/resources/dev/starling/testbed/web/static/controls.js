// The controls: their commands, their availability, and the log of results.
import { store, live, onChange, changed, seconds } from './store.js';
import { post, isSaved, look } from './api.js';
import { send, hasEnded, isTimeCommand, markChanged, replaceRun } from './run.js';
import { element } from './tables.js';
import { beforehand, goOn, holdBack, stop as stopFollowing } from './spread.js';
import { hidePing } from './ping.js';
import { replaySnapshot, showSnapshot } from './snapshot-scene.js';
import { load as loadSnapshots } from './snapshots.js';
import { again } from './peers-history.js';
import { goTo } from './timeline.js';
import { $, button, calm, toast, wait } from './parts.js';

const value = id => $(id).value.trim();
const narrow = matchMedia('(max-width: 860px)');
const REAL_WAIT_MS = 1500;
const BEGINS_WITHIN_NS = 2e9; // The maximum delay from a publish command to its message.
let sentCount = 0; // The number of commands sent, by which a pending animation notices a later command.

const COMMANDS = {
  'ping-ab': () => `ping ${value('a')} ${value('b')}`,
  ping: () => 'ping',
  add: () => 'add',
  kill: () => `kill ${value('a')}`,
  publish: () => `publish ${value('a')} ${value('text')}`,
  cut: () => `cut ${value('a')} ${value('b')}`,
  'heal-ab': () => `heal ${value('a')} ${value('b')}`,
  heal: () => 'heal',
  partition: () => `partition ${value('parts')}`,
  topology: () => `topology ${value('shape')}`,
  loss: () => `loss ${value('loss')}%`,
  latency: () => `latency ${value('lat-min')}ms ${value('lat-max')}ms`,
  snapshot: () => 'snapshot',
};

/** Activates a control by name if it is available. */
export function press(name) {
  if (whyNot(name)) {
    return toast(whyNot(name), false);
  }
  if (name === 'replay') {
    return replaceRun('/api/again', { seed: value('seed') }).catch(problem => toast(problem.message, false));
  }
  const line = COMMANDS[name]();
  if (!/^(ping|snapshot)\b/.test(line)) {
    markChanged();
  }
  if (narrow.matches && !$('network').hidden) {
    bringIntoView($('net-moving'));
  }
  return sendWatched(line);
}

/** On a phone, the side panel lies below the picture in which a command takes effect. */
function bringIntoView(picture) {
  const { top, bottom } = picture.getBoundingClientRect();
  if (top < 0 || bottom > innerHeight) {
    picture.scrollIntoView({ block: 'start' });
  }
}

/** Sends a command and slows time to show its effect, unless the command is refused. */
export async function sendWatched(line) {
  if (!isTimeCommand(line)) {
    sentCount++;
    hidePing();
    showSnapshot(null);
  }
  if (line.startsWith('snapshot')) {
    return snapshotAndPlay(line);
  }
  if (line.startsWith('ping ') && !store.run.scenario) {
    stopFollowing();
  }
  if (line.startsWith('publish ') && !store.clock.simulated && $('watch').checked && !calm.matches) {
    return publishAndPlay(line);
  }
  await beforehand(line);
  const answer = await send(line);
  if (!answer.ok && line.startsWith('publish ')) {
    goOn();
  }
  return answer;
}

/** Takes a snapshot and shows it. Which payments it records is known only afterwards, so it is replayed rather than slowed. */
async function snapshotAndPlay(line) {
  const count = sentCount;
  const answer = await send(line);
  const [snapshot] = answer.ok ? await loadSnapshots().catch(() => []) : [];
  if (snapshot && count === sentCount) {
    stopFollowing();
    showSnapshot(snapshot);
    if ($('watch').checked && !calm.matches && !$('network').hidden) {
      await replaySnapshot();
    }
  }
  return answer;
}

/** On real sockets, delivery is too fast to see, so replay it slowly once it is complete or has timed out. */
async function publishAndPlay(line) {
  const known = new Set(live.items.keys());
  // Other peers and users publish too. Without a text, the testbed chooses one.
  const text = line.replace(/^publish\s+(\d+(\s+|$))?/, '').trim();
  const item = () => [...live.items.values()].find(each => !known.has(each.id) && (!text || each.text === text));
  const isThere = each => each && each.delivered >= each.of && live.timeNs > each.publishedNs + 1.1e6 * each.max;
  let refused = false;
  holdBack(true);
  const answer = send(line).then(told => { refused = !told.ok; return told; });
  for (const since = performance.now(); !refused && !isThere(item()) && performance.now() - since < (item() ? REAL_WAIT_MS : 10 * REAL_WAIT_MS);) {
    await wait(50);
  }
  holdBack(false);
  if (item() && !store.past) {
    again(item(), true);
  }
  return answer;
}

/** Returns why a control is unavailable, or an empty string. */
function whyNot(name) {
  if (hasEnded()) {
    return 'The testbed has ended.';
  }
  if ((name === 'loss' || name === 'latency') && !store.clock.simulated) {
    return 'This control needs --simulated. Real peers use the machine’s network.';
  }
  return name === 'snapshot' ? store.run.whyNoSnapshot ?? '' : '';
}

document.querySelectorAll('[data-command]').forEach(control => control.form || control.addEventListener('click', () => press(control.dataset.command)));
document.querySelectorAll('form[data-form]').forEach(form => form.addEventListener('submit', event => {
  event.preventDefault();
  press(form.dataset.form);
}));
$('swap').addEventListener('click', () => {
  [store.a, store.b] = [store.b, store.a];
  look({ peer: store.a });
  changed('selection', 'inspect');
});
for (const side of ['a', 'b']) {
  $(side).addEventListener('input', () => {
    if (/^\d+$/.test(value(side))) {
      store[side] = Number(value(side));
      if (side === 'a' && store.peers.has(store.a)) {
        look({ peer: store.a });
      }
      changed('chosen');
    }
  });
}
$('loss').addEventListener('input', () => { $('loss-out').textContent = value('loss') + ' %'; });

/** Logs the start or the result of a command. */
function log(timeNs, command, ok, text, givenUp) {
  const list = $('log');
  const begins = ok === undefined;
  let entry = begins ? null : [...list.querySelectorAll('.under-way')].findLast(each => each.dataset.asked === command);
  if (!entry) {
    entry = document.createElement('li');
    entry.dataset.asked = command;
    entry.dataset.since = timeNs;
    entry.append(button(seconds(timeNs), () => goTo(timeNs), { className: 'when', title: 'Go to this time' }), ' ', element('code', command), element('div'));
    list.querySelector('.hint')?.remove();
    list.prepend(entry);
  }
  entry.className = begins ? 'under-way' : '';
  entry.querySelector('.give-up')?.remove();
  if (begins && !isSaved) {
    entry.lastChild.before(giveUp(command));
  }
  entry.lastChild.textContent = begins ? 'in progress …' : text;
  entry.toggleAttribute('data-refused', !begins && !ok && !givenUp);
  entry.dataset.told = !begins && ok ? text : '';
  entry.lastChild.className = ok === false ? 'no' : '';
  while (list.children.length > 60) {
    list.lastChild.remove();
  }
}

/** Returns a button that stops waiting for a command. The command's effects continue. */
const giveUp = command => button('Stop waiting', ({ target }) => {
  target.disabled = true;
  post('/api/give-up', { command }).catch(problem => toast(problem.message, false));
}, { className: 'when give-up', title: 'Any effects of the command continue' });

/** Updates the delivery counts in the log, for pending publications and for those that continued after their command ended. */
function progress() {
  // Several items may have the same text, so each entry takes the first unmatched one.
  const left = [...live.items.values()].sort((one, other) => one.publishedNs - other.publishedNs || one.last - other.last);
  for (const entry of [...$('log').querySelectorAll('[data-asked^=publish]')].reverse()) {
    const underWay = entry.className === 'under-way';
    const refused = entry.hasAttribute('data-refused');
    const sinceNs = Number(entry.dataset.since);
    const at = refused ? -1 : left.findIndex(each => each.publishedNs >= sinceNs && each.publishedNs < sinceNs + BEGINS_WITHIN_NS && entry.dataset.asked.endsWith(each.text));
    const [its] = at < 0 ? [] : left.splice(at, 1);
    const item = (underWay || entry.dataset.told) && its;
    if (item) {
      const now = `${item.delivered} of ${item.of}`;
      entry.lastChild.textContent = underWay ? `in progress, ${now} …` : entry.dataset.told + (entry.dataset.told.endsWith(now) ? '' : `, by now ${now}`);
    }
  }
}

let shownLoss = null;
let shownLatency = '';

/** Shows the current conditions when they change, without overwriting the user's input otherwise. */
function showConditions() {
  const { loss, latencyMinMs, latencyMaxMs } = store.conditions;
  if (!store.clock.simulated) {
    return;
  }
  if (loss !== shownLoss) {
    shownLoss = loss;
    const percent = String(Math.round(loss * 1000) / 10);
    $('loss').value = percent;
    $('loss-out').textContent = percent + ' %';
  }
  const latency = `${latencyMinMs} ${latencyMaxMs}`;
  if (latency !== shownLatency && latencyMaxMs > 0) {
    shownLatency = latency;
    $('lat-min').value = latencyMinMs;
    $('lat-max').value = latencyMaxMs;
  }
}

let offeredParts = ''; // The suggested partition, which follows joins and kills until the user edits it.

/** Splits the peers into halves, such as {@code 0-4,6-9 | 10-19}. */
function halves(numbers) {
  const ranges = some => some.map((number, index) => some[index - 1] !== number - 1 ? `,${number}` : some[index + 1] !== number + 1 ? `-${number}` : '').join('').slice(1);
  const half = numbers.length >> 1;
  return half ? `${ranges(numbers.slice(0, half))} | ${ranges(numbers.slice(half))}` : '';
}

function offer() {
  document.querySelectorAll('[data-command]').forEach(control => {
    control.disabled = Boolean(control.title = whyNot(control.dataset.command));
  });
  document.querySelectorAll('input[data-simulated]').forEach(input => { input.disabled = !store.clock.simulated; });
  $('why-simulated').hidden = store.clock.simulated;
  $('why-snapshot').textContent = whyNot('snapshot');
  $('why-snapshot').hidden = !whyNot('snapshot');
}

onChange((what, messages, obeyed, event) => {
  if (what.has('all')) {
    $('log').replaceChildren(element('li', 'Commands from all sources and their results appear here.', 'hint'));
  }
  for (const entry of (event?.asked ?? []).concat(event?.begun ?? [], obeyed ?? []).sort((one, other) => one[0] - other[0])) {
    log(...entry);
  }
  progress();
  if (what.has('selection')) {
    $('a').value = store.a;
    $('b').value = store.b;
  }
  if (what.has('all') || what.has('ended') || what.has('offers')) {
    offer();
  }
  if (what.has('all')) {
    $('seed').value = store.run.seed;
  }
  if (what.has('all') || what.has('nodes') && $('parts').value === offeredParts) {
    $('parts').value = offeredParts = halves([...live.peers.keys()].sort((a, b) => a - b));
  }
  if (what.has('all') || what.has('topology')) {
    if (![...$('shape').options].some(option => option.value === store.run.topology)) {
      $('shape').add(new Option(store.run.topology));
    }
    $('shape').value = store.run.topology;
  }
  showConditions();
  if (what.has('cut')) {
    const lines = store.cut.length ? store.cut.slice(0, 12).concat(store.cut.length > 12 ? [`and ${store.cut.length - 12} more`] : []) : ['No link is cut.'];
    $('cuts').replaceChildren(...lines.map(line => element('li', line, store.cut.length ? '' : 'hint')));
  }
});
