// The page's state of the testbed, and its change listeners.
import { isTimeCommand } from './run.js';

const listeners = [];

const CONTROLS_MAX = 400;
/** The first event has at most this many rows about earlier commands. With fewer, it has all of them. */
const ASKED_ROWS_MAX = 120;

/** The present state. */
export const live = {
  run: {}, clock: { simulated: false, paused: false, speed: 1 }, timeNs: 0, sinceNs: 0, generation: -1,
  peers: new Map(), links: new Map(), seeds: new Map(), seedLinks: [], proxied: [], cut: [], parts: new Map(), cutPairs: new Set(),
  traffic: [], lost: {}, drops: {}, items: new Map(), summary: {}, series: [], next: 0,
  conditions: { topology: '', loss: 0 }, missing: new Map(), dead: new Map(),
  former: new Map(), firstConditions: {}, controls: [], controlsSinceNs: 0,
};

/** The displayed state, present or past, and the user's selection. */
export const store = { ...live, past: false, a: 0, b: 1, message: null, snapshot: null };

export const linkKey = (one, other) => one < other ? `${one} ${other}` : `${other} ${one}`;

/** Registers a callback that receives the set of changed aspects after each change. */
export function onChange(listener) {
  listeners.push(listener);
}

export function changed(...what) {
  const words = new Set(what);
  listeners.forEach(listener => listener(words, []));
}

export function take(event) {
  const what = new Set(['time']);
  if (event.type === 'all') {
    live.peers.clear();
    live.links.clear();
    live.items.clear();
    live.seeds.clear();
    live.series.length = 0;
    live.former.clear();
    live.controls = [];
    live.run = event.run;
    live.firstConditions = { ...event.run };
    live.controlsSinceNs = event.asked.length < ASKED_ROWS_MAX ? 0 : event.asked[0][0];
    store.past = false;
    live.generation = event.generation;
    ['all', 'peers', 'links', 'items'].forEach(word => what.add(word));
  }
  live.timeNs = event.timeNs;
  live.clock = event.clock;
  live.clock.speed ??= Infinity;
  live.next = event.next;
  live.sinceNs = event.sinceNs;
  takeControls(event);
  takeConditions(event, what);
  takePeers(event, what);
  takeLinks(event, what);
  takeCut(event, what);
  for (const row of event.items ?? []) {
    const [id, from, text, publishedNs, delivered, of, p50, p95, max, later, last, peers] = row;
    if (!live.items.has(id)) {
      what.add('published');
    }
    live.items.delete(id);
    live.items.set(id, { id, from, text, publishedNs, delivered, of, p50, p95, max, later, last, peers });
    what.add('items');
  }
  while (live.items.size > 64) {
    live.items.delete(live.items.keys().next().value);
  }
  takeTotals(event, what);
  if (store.past) {
    listeners.forEach(listener => listener(new Set(['live']), [], event.obeyed ?? [], event));
    return;
  }
  Object.assign(store, live);
  listeners.forEach(listener => listener(what, event.messages ?? [], event.obeyed ?? [], event));
}

/** Updates the conditions, which this page or the terminal may have changed. */
function takeConditions(event, what) {
  if (event.whyNoSnapshot && !live.run.whyNoSnapshot) {
    live.run.whyNoSnapshot = event.whyNoSnapshot;
    what.add('offers');
  }
  const topology = event.conditions?.topology;
  live.conditions = event.conditions ?? live.conditions;
  if (topology && topology !== live.run.topology) {
    live.run.topology = topology;
    what.add('topology');
  }
}

function takePeers(event, what) {
  for (const [number, id, address, nat, links, received, cached] of event.peers ?? []) {
    const known = live.peers.get(number);
    if (!known) {
      what.add('nodes');
    }
    live.peers.set(number, Object.assign(known ?? { number, role: 'peer' }, { id, address, nat, links, received, cached }));
    what.add('peers');
  }
  for (const number of event.gone ?? []) {
    live.former.set(number, live.peers.get(number));
    live.peers.delete(number);
    what.add('nodes').add('peers');
  }
}

function takeLinks(event, what) {
  if (event.proxied && String(event.proxied) !== String(live.proxied)) {
    live.proxied = event.proxied;
    what.add('proxied');
  }
  for (const [one, other] of event.links ?? []) {
    live.links.set(linkKey(one, other), [one, other]);
    what.add('links');
  }
  for (const [one, other] of event.unlinked ?? []) {
    live.links.delete(linkKey(one, other));
    what.add('links');
  }
}

/** Returns the latest accepted command that acted on the network, if any. */
export const lastAction = () => live.controls.findLast(({ ok, command }) => ok && !isTimeCommand(command));

/** Returns whether an event reports a command that started after a time, from any source, and so outdates a result of that time. */
export const outdates = (event, timeNs) => (event?.begun ?? []).some(([startNs, command]) => startNs > timeNs && !isTimeCommand(command));

/** Records commands with their start and end times. A refusal voids a command, but giving up waiting does not. */
function takeControls(event) {
  for (const [timeNs, command, ok, , givenUp] of (event.asked ?? []).concat(event.begun ?? [], event.obeyed ?? [])) {
    if (ok === undefined) {
      live.controls.push({ timeNs, command, ok: true });
    } else {
      const asked = live.controls.findLast(each => each.command === command && each.endNs === undefined);
      if (asked) {
        Object.assign(asked, { endNs: timeNs, ok: Boolean(ok || givenUp) });
      }
    }
  }
  if (live.controls.splice(0, live.controls.length - CONTROLS_MAX).length) {
    live.controlsSinceNs = live.controls[0].timeNs;
  }
}

function takeCut(event, what) {
  if (!event.cut) {
    return;
  }
  Object.assign(live, { cut: event.cut, ...readCut(event.cut) });
  what.add('cut');
}

/** Parses lines such as {@code cut 1 2} and {@code partition 0-4 | 5-9} into cut pairs and the part of each peer. */
export function readCut(lines) {
  const parts = new Map();
  const cutPairs = new Set();
  for (const line of lines) {
    if (line.startsWith('cut ')) {
      const [, one, other] = line.split(' ').map(Number);
      cutPairs.add(linkKey(one, other));
    } else if (line.startsWith('partition ')) {
      line.slice(10).split('|').forEach((part, index) => {
        for (const range of part.trim().split(/[ ,]+/)) {
          const [low, high] = range.split('-').map(Number);
          for (let peer = low; peer <= (high ?? low); peer++) {
            parts.set(peer, index + 1);
          }
        }
      });
    }
  }
  return { parts, cutPairs };
}

function takeTotals(event, what) {
  if (event.summary) {
    live.summary = event.summary;
    live.drops = event.drops;
  }
  if (event.traffic) {
    live.traffic = event.traffic.map(([kind, sent, received, lost, bytes]) => ({ kind, sent, received, lost, bytes }));
    live.lost = event.lost;
    live.series.push({
      timeNs: event.timeNs,
      wallMs: performance.now(),
      sent: Object.fromEntries(live.traffic.map(each => [each.kind, each.sent])),
    });
    if (live.series.length > 1200) {
      live.series.splice(0, live.series.length - 1200);
    }
    what.add('totals');
  }
  const seeds = event.seeds ?? [];
  if (seeds.length !== live.seeds.size) {
    what.add('nodes');
  }
  live.seeds = new Map(seeds.map(([number, id, address, links]) =>
    [number, { number, id, address, role: 'seed', nat: 'public', links, received: 0, cached: 0 }]));
  takeMissing(event, what);
  const seedLinks = event.seedLinks ?? [];
  if (String(seedLinks) !== String(live.seedLinks)) {
    live.seedLinks = seedLinks;
    what.add('links');
  }
}

function takeMissing(event, what) {
  const pairs = event.missing ?? [];
  if (pairs.length || live.missing.size) {
    what.add('peers');
  }
  live.missing.clear();
  for (let i = 0; i < pairs.length; i += 2) {
    live.missing.set(pairs[i], pairs[i + 1]);
  }
  const dead = event.dead ?? [];
  if (dead.length !== live.dead.size || dead.some(([number]) => !live.dead.has(number))) {
    what.add('nodes');
  }
  live.dead = new Map(dead);
}

/** Returns the most recently published item. The map is ordered by last change instead. */
export const newest = items => [...items.values()].reduce((best, item) => best && best.publishedNs > item.publishedNs ? best : item, null);

/** Returns a peer's health as a legend label. */
export function health(peer) {
  if (peer.role === 'seed') {
    return 'bootstrap node';
  }
  if (peer.links === 0) {
    return 'isolated';
  }
  if (store.missing.has(peer.number)) {
    return 'waiting for a message';
  }
  return cutOff(peer.number) ? 'has a cut link' : 'healthy';
}

function cutOff(number) {
  for (const pair of store.cutPairs) {
    const [one, other] = pair.split(' ').map(Number);
    if (one === number || other === number) {
      return true;
    }
  }
  return false;
}

/** The labels of the NAT types, by the names that peers report. Only SRP detects the type. */
const NAT_LABELS = {
  '-': 'not detected', unknown: 'not detected', public: 'bootstrap node', 'addr-restricted': 'address-restricted', 'endpoint-restricted': 'symmetric',
};

export const natLabel = name => NAT_LABELS[name] ?? name;

/** Returns the display name of a peer number. */
export const nameOf = number => number < 0 ? 'bootstrap ' + -number : 'peer ' + number;

export const nodeOf = number => store.peers.get(number) ?? store.seeds.get(number);
export { seconds, millis } from './units.js';
