// The panel of live peers: its views, its statistics and its keys.
import { store, live, health, onChange, changed, millis, newest } from './store.js';
import { get, file, look, looked } from './api.js';
import { $, fill, group, inHall, showChips } from './parts.js';
import { hasEnded } from './run.js';
import { rememberControls } from './storage.js';
import { element, table, whileOpen } from './tables.js';
import * as network from './network.js';
import * as spacetime from './spacetime.js';
import * as traces from './traces.js';
import * as snapshots from './snapshots.js';
import * as charts from './charts.js';
import * as timeline from './timeline.js';
import { press, sendWatched } from './controls.js';
import { shownPing } from './ping.js';
import { showSnapshot } from './snapshot-scene.js';
import { choose, hops, seen } from './spread.js';
import { startTour } from './tour.js';
import './peer.js';
import './comparing.js';
import './intro.js';

export { take } from './store.js';
export { showNamed } from './kinds.js';

const VIEWS = { network, spacetime, traces, snapshots, charts };
const names = Object.keys(VIEWS);
const TRACES_MAX = 80;
const HISTORY_PART = 20_000;

function show(name) {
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

const paces = []; // Recent samples of world time against wall time.

/** Shows a warning if the machine cannot keep up. */
function behind() {
  const now = { wallMs: performance.now(), timeNs: store.timeNs, key: `${store.clock.paused} ${store.clock.speed} ${store.past} ${live.generation}` };
  if (paces.length && paces.at(-1).key !== now.key) {
    paces.length = 0;
  }
  paces.push(now);
  while (paces.length > 2 && now.wallMs - paces[0].wallMs > 4000) {
    paces.shift();
  }
  const wall = now.wallMs - paces[0].wallMs;
  const wanted = store.clock.speed;
  const pace = wall > 2000 ? (now.timeNs - paces[0].timeNs) / 1e6 / wall : wanted;
  $('behind').hidden = store.past || hasEnded() || !store.clock.simulated || store.clock.paused || !Number.isFinite(wanted) || !(pace < .7 * wanted);
  $('behind').textContent = $('behind').title = $('behind').hidden ? '' : `${pace.toFixed(pace < .1 ? 3 : 1)}× of ${wanted}×: this machine cannot keep up`;
}

function head() {
  const { run: { world, seed, topology, transport }, summary } = store;
  showChips([['', world, ' world'], ['random seed ', seed], ['', store.peers.size, ' peers'], ['topology ', topology], ['', transport]]);
  const rows = [
    ['links', summary.links], ['pings', store.past || summary.pingsSent === undefined ? '–' : `${summary.pingsAnswered} of ${summary.pingsSent}`], ['median RTT', millis(summary.rttMsP50)],
    ['published', summary.published], ['delivered', summary.delivered],
  ];
  fill($('numbers'), rows, () => rows.map(([name, value]) => group('div', '', element('dt', name), element('dd', String(value ?? '–')))));
}

const fillTable = whileOpen($('net-table'), () => table('Peers', [
  ['peer', peer => peer.number, true], ['state', health], ['role', peer => peer.role], ['id', peer => peer.id], ['address', peer => peer.address],
  ['NAT', peer => peer.nat], ['links', peer => peer.links, true], ['received', peer => peer.received, true], ['cached', peer => peer.cached, true]],
[...store.peers.values()], peer => network.select(peer.number)));

let generation = null;

/** Selects what the URL names, if it belongs to this run. */
function select() {
  if (generation !== null && generation !== store.generation) {
    look({ peer: null, trace: null, time: null });
    [store.a, store.b] = [0, 1];
  }
  generation = store.generation;
  store.a = looked.peer !== null ? Number(looked.peer) : store.peers.has(store.a) ? store.a : [...store.peers.keys()][0] ?? 0;
  if (!store.peers.has(store.b) || store.b === store.a) {
    store.b = [...store.peers.keys()].find(number => number !== store.a) ?? 1;
  }
  // The peer's card would cover another view.
  changed('selection', ...looked.peer !== null && !looked.view ? ['inspect'] : []);
  looked.trace ? choose(looked.trace) : live.run.scenario && showLastResult();
  timeline.open(Boolean(looked.trace));
}

/** Shows the result that a lesson explains, after a reload or a rewind. */
async function showLastResult() {
  const action = live.controls.findLast(({ ok, command }) => ok && /^(publish|snapshot|add|cut|kill|partition|topology)\b/.test(command));
  if (action?.command.startsWith('publish')) {
    choose(newest(live.items)?.id ?? null);
  } else if (action?.command.startsWith('snapshot')) {
    const [snapshot = null] = await snapshots.load().catch(() => []);
    if (live.controls.includes(action)) {
      showSnapshot(snapshot);
    }
  }
}

onChange(what => {
  if (!what.has('live') && live.generation >= 0) {
    head();
    behind();
    fillTable();
  }
  if (what.has('all')) {
    select();
  }
});

export const EVENTS = ['all', 'changes'];
export const runShown = () => live.generation;

export async function send(command, isStep = false) {
  if (isStep && command.startsWith('publish') && !$('watch').checked) {
    $('watch').click();
  }
  const answer = await sendWatched(command);
  await (isStep && seen());
  return answer;
}

export function showView(name = 'network') {
  show(name);
  if (name === 'spacetime') {
    spacetime.showLatestCut();
  }
}

let wasInHall = false;

export function redraw() {
  changed('theme', 'ended');
  if (wasInHall !== inHall()) {
    wasInHall = inHall();
    setTimeout(() => network.fit(), 400);
  }
}

export function pictures() {
  const name = looked.view ?? 'network';
  return VIEWS[name].pictures?.() ?? [...$(name).querySelectorAll('.detail svg')].map((svg, index) => ({ name: `${name}-${index + 1}`, svg }));
}

/** Fetches all data that the views request from a testbed. */
export async function save() {
  const event = await get('/api/overview');
  const history = [];
  for (let from = 0; from < event.next; from = history.at(-1).next) {
    history.push(await get(`/api/history?from=${from}&most=${Math.min(HISTORY_PART, event.next - from)}`));
  }
  const answers = { '/api/traces': await get('/api/traces'), '/api/snapshots': await get('/api/snapshots') };
  const pathOf = id => '/api/trace/' + encodeURIComponent(id);
  for (const id of [...new Set([...live.items.keys(), ...answers['/api/traces'].traces.map(([each]) => each)])].slice(0, TRACES_MAX)) {
    answers[pathOf(id)] = await get(pathOf(id)).catch(() => undefined);
  }
  answers['/api/traces'].traces = answers['/api/traces'].traces.filter(([id]) => answers[pathOf(id)]);
  const worker = await file('/lib/d3.min.js') + '\n' + (await file('/layout-worker.js')).replace(/^importScripts.*$/m, '');
  return { event, history, answers, files: { '/layout-worker.js': worker } };
}

export const KEYS = [
  ...names.map((name, index) => [String(index + 1), `the view ${$('tab-' + name).textContent}`, () => show(name)]),
  ...[['p', 'ping A → B', 'ping-ab'], ['b', 'publish from A', 'publish'], ['n', 'add a peer', 'add'], ['k', 'kill A', 'kill'], ['c', 'cut A – B', 'cut'], ['h', 'heal all', 'heal'], ['s', 'take a snapshot', 'snapshot']]
    .map(([key, what, control]) => [key, what, () => press(control)]),
  ['/', 'find a peer, or search traces', () => ($('traces').hidden ? $('find') : $('tr-search')).focus()],
  ['0', 'fit the picture', () => $('spacetime').hidden ? network.fit() : spacetime.all()],
  ['+  −', 'zoom the focused picture'], ['arrows', 'select a peer or a span, or pan'], ['g', 'the tour', startTour],
];

rememberControls('colour', 'show-messages', 'show-seeds', 'watch');
show(names.includes(looked.view) ? looked.view : 'network');

// Exposes the displayed state to tests, which compare it with the testbed.
window.starling = {
  store, network: network.drawn, spacetime: spacetime.drawn, charts: charts.drawn, travel: timeline.goTo, ping: shownPing,
  timeline: () => ({ marks: timeline.marks().map(({ timeNs, text }) => ({ timeNs, text })), hops: hops() }),
};
