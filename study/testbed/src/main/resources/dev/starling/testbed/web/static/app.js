// The main page: views, keyboard shortcuts, dialogs, and the event stream that drives them.
import { store, take, onChange, changed, seconds, millis } from './store.js';
import { follow, get, sharedRun, look, looked, reloadOnce } from './api.js';
import { theme, applyTheme } from './colours.js';
import { press, replay } from './controls.js';
import { toast } from './toast.js';
import { element, table, whileOpen } from './tables.js';
import * as network from './network.js';
import * as spacetime from './spacetime.js';
import * as traces from './traces.js';
import * as snapshots from './snapshots.js';
import * as charts from './charts.js';
import './peer.js';
import * as timeline from './timeline.js';
import { choose as chooseMessage } from './spread.js';
import './lessons.js';
import { fullScreen } from './hall.js';
import './comparing.js';
import './intro.js';
import { shownPing } from './ping.js';
import { choose } from './lesson.js';
import { startTour, endTour, touring } from './tour.js';
import { health } from './store.js';
import { browserStorage, rememberControls } from './storage.js';

const $ = id => document.getElementById(id);
const VIEWS = { network, spacetime, traces, snapshots, charts };
const names = Object.keys(VIEWS);

applyTheme(theme());

export function show(name) {
  for (const each of names) {
    const tab = $('tab-' + each);
    tab.setAttribute('aria-selected', String(each === name));
    tab.tabIndex = each === name ? 0 : -1;
    $(each).hidden = each !== name;
    VIEWS[each].visible(each === name);
  }
  look({ view: name === 'network' ? null : name });
}

names.forEach((name, index) => {
  const tab = $('tab-' + name);
  tab.addEventListener('click', () => show(name));
  tab.addEventListener('keydown', event => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (step) {
      const next = names[(index + step + names.length) % names.length];
      show(next);
      $('tab-' + next).focus();
    }
  });
});

function chip(...parts) {
  const made = element('span', '', 'chip');
  made.append(...parts);
  return made;
}

function head() {
  const { world, seed, topology, transport } = store.run;
  $('run').replaceChildren(
    chip(element('b', world), ' world'), chip('random seed ', element('b', String(seed))),
    chip(element('b', String(store.peers.size)), ' peers'), chip('topology ', element('b', topology)), chip(element('b', transport)));
}

const paces = []; // Recent samples of world time against wall time.

/** Shows a warning if the page or the machine cannot keep up. */
function behind() {
  if (store.past) {
    paces.length = 0;
    $('behind').hidden = true;
    return;
  }
  const now = { wallMs: performance.now(), timeNs: store.timeNs, key: `${store.clock.paused} ${store.clock.speed}` };
  if (paces.length && (paces.at(-1).key !== now.key || paces.at(-1).timeNs > now.timeNs)) {
    paces.length = 0;
  }
  paces.push(now);
  while (paces.length > 2 && now.wallMs - paces[0].wallMs > 4000) {
    paces.shift();
  }
  const wall = now.wallMs - paces[0].wallMs;
  const wanted = store.clock.speed;
  const pace = wall > 2000 ? (now.timeNs - paces[0].timeNs) / 1e6 / wall : wanted;
  const words = [];
  if (store.clock.simulated && !store.clock.paused && Number.isFinite(wanted) && pace < .7 * wanted) {
    words.push(`${pace.toFixed(pace < .1 ? 3 : 1)}× of ${wanted}×: this machine cannot keep up`);
  }
  if (store.missed > 0) {
    words.push(`${Math.max(1, Math.round(100 * store.missed / Math.max(1, store.next)))} % of the events arrived too quickly to be counted`);
  }
  $('behind').textContent = $('behind').title = words.join('; ');
  $('behind').hidden = !words.length;
}

function numbers() {
  const summary = store.summary;
  const rows = [
    ['links', summary.links], ['pings', store.past || summary.pingsSent === undefined ? '–' : `${summary.pingsAnswered} of ${summary.pingsSent}`], ['median RTT', millis(summary.rttMsP50)],
    ['published', summary.published], ['delivered', summary.delivered],
  ];
  $('numbers').replaceChildren(...rows.map(([name, value]) => {
    const row = document.createElement('div');
    row.append(element('dt', name), element('dd', String(value ?? '–')));
    return row;
  }));
}

const fillTable = whileOpen($('net-table'), () => table('Peers', [
  ['peer', peer => peer.number, true], ['state', health], ['role', peer => peer.role], ['id', peer => peer.id], ['address', peer => peer.address],
  ['NAT', peer => peer.nat], ['links', peer => peer.links, true], ['received', peer => peer.received, true], ['cached', peer => peer.cached, true]],
[...store.peers.values()], peer => network.select(peer.number)));

let speed = '';
let generation = null;

/** Shows the current speed, which another client may have set. */
function showSpeed() {
  const now = Number.isFinite(store.clock.speed) ? String(store.clock.speed) : 'max';
  if (now !== speed) {
    speed = now;
    const select = $('speed');
    if (![...select.options].some(option => option.value === now)) {
      select.add(new Option(now + '×', now));
    }
    select.value = now;
  }
}

onChange(what => {
  if (what.has('live')) {
    return;
  }
  showSpeed();
  $('time').textContent = seconds(store.timeNs);
  if (what.has('all') || what.has('nodes') || what.has('topology')) {
    head();
  }
  behind();
  if (what.has('all')) {
    if (generation !== null && generation !== store.generation) {
      look({ peer: null, trace: null, time: null }); // They belonged to the previous run.
      [store.a, store.b] = [0, 1];
    }
    generation = store.generation;
    if (!store.peers.has(store.a)) {
      store.a = [...store.peers.keys()][0] ?? 0;
    }
    if (!store.peers.has(store.b) || store.b === store.a) {
      store.b = [...store.peers.keys()].find(number => number !== store.a) ?? 1;
    }
    changed('selection');
    if (looked.peer !== null && looked.view) {
      store.a = Number(looked.peer); // The peer's card would cover the view that the URL selects.
      changed('selection');
    } else if (looked.peer !== null) {
      network.select(Number(looked.peer));
    }
    if (looked.trace) {
      chooseMessage(looked.trace);
    }
    timeline.open();
  }
  numbers();
  fillTable();
});

/** Reloads because an overlay, which has its own page, has replaced the testbed. */
function makeRoom() {
  look({ view: null, peer: null, trace: null, time: null });
  reloadOnce();
}

const STATES = { on: ['on', 'live'], off: ['off', 'reconnecting'], silent: ['off', 'not responding'], ended: ['off', 'the testbed has ended'], refused: ['off', 'no token'], failed: ['off', 'error in this page: reload it'], saved: ['on', 'a saved run'] };
follow(event => event.type === 'overlay' || event.type === 'demo' ? makeRoom() : take(event), state => {
  const [style, text] = STATES[state];
  $('connection').className = 'dot ' + style;
  $('connection').textContent = text;
  document.body.classList.toggle('saved', state === 'saved');
  const ended = state === 'ended' || state === 'refused' || state === 'saved';
  if (ended !== store.ended) {
    store.ended = ended;
    document.body.classList.toggle('ended', ended && state !== 'saved');
    changed('ended');
  }
});

// ---- sharing

const SHARED_MAX = 10_000;
const encode = text => btoa(Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('')).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
const decode = text => new TextDecoder().decode(Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), c => c.charCodeAt(0)));

async function share(file) {
  try {
    const text = file ?? (await get('/api/share')).file;
    $('share-file').value = text;
    $('share-link').value = `${location.origin}/#replay=${encode(text)}`;
    $('share-problem').textContent = !file && text.split('\n').length > SHARED_MAX + 1 ? `The recording contains only the first ${SHARED_MAX} commands.` : '';
    $('share-what').textContent = store.clock.simulated
      ? 'The recording contains the run’s settings and each command with its time. It replays exactly, on any testbed’s page or with ./starling testbed replay FILE. The link contains no token, so it works only in a browser that has already opened a testbed at this address.'
      : 'The recording contains the run’s settings and each command with its time. A replay on real sockets runs the same commands at the same times, but its results may differ.';
    if (!$('dialog-share').open) {
      $('dialog-share').showModal();
    }
  } catch (problem) {
    toast(problem.message, false);
  }
}

$('share').addEventListener('click', () => share());
$('share2').addEventListener('click', () => share());
$('copy-link').addEventListener('click', () => {
  $('share-link').select();
  navigator.clipboard?.writeText($('share-link').value).then(() => toast('Copied. The link works on a machine where a testbed is running.'), () => toast('This browser does not permit copying. Copy the link by hand.', false));
});
$('save-file').addEventListener('click', () => {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([$('share-file').value], { type: 'text/plain' }));
  link.download = `starling-${store.run.seed}.jsonl`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
});
$('load-file').addEventListener('click', () => $('file').click());
$('file').addEventListener('change', async () => {
  const [file] = $('file').files;
  if (file) {
    $('share-file').value = (await file.text()).slice(0, 1_000_000);
    $('file').value = '';
  }
});
$('replay-file').addEventListener('click', async () => {
  const problem = await replay($('share-file').value);
  $('share-problem').textContent = problem;
  if (!problem) {
    $('dialog-share').close();
  }
});
if (sharedRun) {
  try {
    share(decode(sharedRun));
  } catch {
    toast('The link contains no valid recording.', false);
  }
}

// ---- dialogs, theme and keys

document.querySelectorAll('[data-close]').forEach(button => button.addEventListener('click', () => button.closest('dialog').close()));

function otherTheme() {
  const next = theme() === 'dark' ? 'light' : 'dark';
  browserStorage.setItem('starling-theme', next);
  applyTheme(next);
  changed('theme');
}
$('theme').addEventListener('click', otherTheme);

const KEYS = [
  ['1 … 5', 'network, space–time, traces, snapshots, charts'], ['space', 'pause or resume'], ['.', 'step 50 ms'], ['p', 'ping A → B'], ['b', 'publish from A'],
  ['n', 'add a peer'], ['k', 'kill A'], ['c', 'cut A – B'], ['h', 'heal all'], ['s', 'take a snapshot'], ['/', 'find a peer, or search traces'],
  ['0  +  −', 'fit, zoom in, zoom out'], ['arrows', 'select a peer or a span, or pan'], ['v  e', 'replay; return to the present'], ['[  ]', 'go to the previous or next mark'], ['r', 'share or replay'], ['l', 'lessons and scenarios'], ['f', 'full screen, with large labels'], ['t', 'switch the theme'], ['g', 'the tour'], ['?', 'this list'], ['Esc', 'close'],
];
$('keys').replaceChildren(...KEYS.flatMap(([key, what]) => [element('dt', key), element('dd', what)]));
$('help').addEventListener('click', () => $('dialog-help').showModal());

const ACTIONS = {
  ' ': () => press('pause'), '.': () => press('step'), p: () => press('ping-ab'), b: () => press('publish'), n: () => press('add'), k: () => press('kill'),
  v: timeline.play, e: timeline.now, '[': () => timeline.jump(-1), ']': () => timeline.jump(1),
  c: () => press('cut'), h: () => press('heal'), s: () => press('snapshot'), r: () => share(), l: choose, t: otherTheme, f: fullScreen, g: startTour, '?': () => $('dialog-help').showModal(),
  0: () => $('spacetime').hidden ? network.fit() : spacetime.all(),
  '/': () => ($('traces').hidden ? $('find') : $('tr-search')).focus(),
};
names.forEach((name, index) => { ACTIONS[index + 1] = () => show(name); });

const TYPED_IN = 'input:not([type=range], [type=checkbox]), textarea, select';
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && touring()) {
    endTour();
    return;
  }
  if (touring() || document.querySelector('dialog[open]')) {
    return;
  }
  // A dialog that was just closed may keep the focus until the next frame.
  const own = event.key === ' ' ? `${TYPED_IN}, input, button, summary` : TYPED_IN;
  const taken = !event.target.closest('dialog') && event.target.closest(own);
  if (event.ctrlKey || event.metaKey || event.altKey || taken || !ACTIONS[event.key]) {
    return;
  }
  event.preventDefault();
  ACTIONS[event.key]();
});

rememberControls('colour', 'show-messages', 'show-seeds', 'watch', 'tl-speed');
show(names.includes(looked.view) ? looked.view : 'network');

// Exposes the displayed state to tests, which compare it with the testbed.
window.starling = { store, network: network.drawn, spacetime: spacetime.drawn, charts: charts.drawn, timeline: timeline.drawn, travel: timeline.goTo, ping: shownPing };
