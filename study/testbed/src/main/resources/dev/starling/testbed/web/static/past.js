// Reconstructs an earlier state by undoing the later observations from the present state.
import { store, live, changed, linkKey, readCut } from './store.js';
import { conditionsAt } from './conditions.js';
import { events, read } from './log.js';
import { SENT, RECEIVED, LOST } from './events.js';

const FIELDS = ['timeNs', 'peers', 'links', 'seeds', 'seedLinks', 'cut', 'parts', 'cutPairs', 'traffic', 'lost', 'items', 'summary', 'missing', 'dead', 'series', 'run'];
let anchor = null; // The state at the time when the log was last read.

/** Reads the log, so that any time up to now can be shown. After a failure, the data read earlier can still be shown. */
export async function prepare() {
  const peers = new Map([...live.peers].map(([number, peer]) => [number, { ...peer }])); // Copy them, because the live objects keep changing.
  const now = { ...live, peers, links: new Map(live.links), seeds: new Map(live.seeds), items: new Map(live.items), dead: new Map(live.dead), series: [...live.series] };
  if (await read().then(() => true, () => false) && now.generation === live.generation) {
    anchor = { ...now, degree: degrees(now.links, now.seedLinks) };
  }
}

/** Returns the time range that can be shown without reading more of the log. */
export const known = () => anchor && anchor.generation === live.generation ? [anchor.sinceNs, anchor.timeNs] : null;

/** Shows the state at an earlier time. */
export function travel(timeNs) {
  store.past = true;
  Object.assign(store, pictureAt(timeNs));
  changed('past', 'peers', 'links', 'nodes', 'items', 'totals', 'cut', 'topology', 'time');
}

/** Shows the present state. */
export function showPresent() {
  store.past = false;
  FIELDS.forEach(field => { store[field] = live[field]; });
  changed('past', 'peers', 'links', 'nodes', 'items', 'totals', 'cut', 'topology', 'time');
}

export function pictureAt(timeNs) {
  const lives = livesOf();
  const there = number => lives.has(number) && lives.get(number).up <= timeNs && timeNs < lives.get(number).down;
  const { links, seedLinks } = linksAt(timeNs, there);
  const { items, missing } = itemsAt(timeNs, lives);
  const after = countAfter(timeNs);
  const degree = degrees(links, seedLinks);
  const peers = new Map();
  const seeds = new Map();
  for (const [number, life] of lives) {
    if (there(number)) {
      const peer = { ...life.peer, links: linksOf(life.peer, degree), received: Math.max(0, life.peer.received - (after.by.get(number) ?? 0)) };
      (number < 0 ? seeds : peers).set(number, peer);
    }
  }
  const { cut = [], topology = 'unknown' } = conditionsAt(timeNs);
  return {
    timeNs, peers: sorted(peers), seeds, links, seedLinks, items, missing, cut, ...readCut(cut), ...trafficAt(timeNs),
    dead: new Map([...lives].filter(([, life]) => life.down <= timeNs).map(([number, life]) => [number, life.down])),
    series: anchor.series.filter(point => point.timeNs <= timeNs), run: { ...anchor.run, topology },
    summary: { peers: peers.size, links: links.size, published: anchor.summary.published - after.published, delivered: anchor.summary.delivered - after.delivered },
  };
}

function degrees(links, seedLinks) {
  const degree = new Map();
  for (const [one, other] of [...links.values(), ...seedLinks]) {
    degree.set(one, (degree.get(one) ?? 0) + 1);
    degree.set(other, (degree.get(other) ?? 0) + (one < 0 ? 0 : 1));
  }
  return degree;
}

/** Returns the peer's own link count, which may be one less than others report right after a cut. */
function linksOf(peer, degree) {
  const now = anchor.peers.has(peer.number) || anchor.seeds.has(peer.number) ? peer.links - (anchor.degree.get(peer.number) ?? 0) : 0;
  return Math.max(0, now + (degree.get(peer.number) ?? 0));
}

const sorted = peers => new Map([...peers].sort(([one], [other]) => one - other));

/** Returns each peer's start and end time. A peer that started before the log counts as present from the start. */
function livesOf() {
  const nobody = number => ({ number, role: number < 0 ? 'seed' : 'peer', id: '–', address: '–', nat: '-', links: 0, received: 0, cached: 0 });
  const lives = new Map();
  for (const peer of [...anchor.peers.values(), ...anchor.seeds.values()]) {
    lives.set(peer.number, { up: -1, down: Infinity, peer });
  }
  for (const [number, down] of anchor.dead) {
    lives.set(number, { up: -1, down, peer: live.former.get(number) ?? nobody(number) });
  }
  for (const { what, peer, timeNs, id, address } of events.marks) {
    if (what === 'up' && timeNs <= anchor.timeNs) {
      const life = lives.get(peer) ?? { down: Infinity, peer: nobody(peer) };
      lives.set(peer, { ...life, up: timeNs, peer: { ...life.peer, id, address } });
    } else if (what === 'down' && lives.has(peer)) {
      lives.get(peer).down = timeNs;
    }
  }
  return lives;
}

function linksAt(timeNs, there) {
  const all = new Map(anchor.links);
  anchor.seedLinks.forEach(([one, other]) => all.set(linkKey(one, other), [one, other]));
  for (let i = events.links.length - 1; i >= 0 && events.links[i].timeNs > timeNs; i--) {
    const { one, other, up } = events.links[i];
    if (up) {
      all.delete(linkKey(one, other));
    } else {
      all.set(linkKey(one, other), [one, other]);
    }
  }
  const links = new Map();
  const seedLinks = [];
  for (const [key, link] of all) {
    if (there(link[0]) && there(link[1])) {
      if (link[0] < 0) {
        seedLinks.push(link);
      } else {
        links.set(key, link);
      }
    }
  }
  return { links, seedLinks };
}

/** Returns the items at a time, counted by the same rules as the server uses for the present. */
function itemsAt(timeNs, lives) {
  const items = new Map();
  const open = new Map();
  for (const item of anchor.items.values()) {
    if (item.publishedNs <= timeNs) {
      items.set(item.id, item);
    }
  }
  for (const mark of events.marks) {
    if (mark.what === 'published' && items.has(mark.item)) {
      const waiting = new Set([...lives].filter(([number, life]) => number >= 0 && number !== mark.peer && life.up <= mark.timeNs && life.down > mark.timeNs).map(([number]) => number));
      open.set(mark.item, { waiting, delays: [], later: 0 });
    }
  }
  for (const mark of events.marks) {
    const item = mark.what === 'delivered' && mark.timeNs <= timeNs ? open.get(mark.item) : null;
    if (item && item.waiting.delete(mark.peer)) {
      item.delays.push(Math.max(0, mark.timeNs - items.get(mark.item).publishedNs) / 1e6);
    } else if (item && mark.peer !== items.get(mark.item).from) {
      item.later++;
    }
  }
  const missing = new Map();
  for (const [id, { waiting, delays, later }] of open) {
    const still = [...waiting].filter(number => lives.get(number).down > timeNs);
    still.forEach(number => missing.set(number, (missing.get(number) ?? 0) + 1));
    delays.sort((a, b) => a - b);
    const quantile = share => delays.length ? delays[Math.min(delays.length - 1, Math.floor(share * delays.length))] : null;
    items.set(id, { ...items.get(id), delivered: delays.length, of: delays.length + still.length, later, p50: quantile(.5), p95: quantile(.95), max: quantile(1) });
  }
  return { items, missing };
}

function countAfter(timeNs) {
  const by = new Map();
  let [published, delivered] = [0, 0];
  for (const mark of events.marks) {
    if (mark.timeNs > timeNs && mark.timeNs <= anchor.timeNs) {
      if (mark.what === 'delivered') {
        delivered++;
        by.set(mark.peer, (by.get(mark.peer) ?? 0) + 1);
      } else if (mark.what === 'published') {
        published++;
      }
    }
  }
  return { by, published, delivered };
}

function trafficAt(timeNs) {
  const traffic = new Map(anchor.traffic.map(row => [row.kind, { ...row }]));
  const lost = { ...anchor.lost };
  for (let i = 0; i < events.size; i++) {
    const row = events.sent[i] > timeNs || events.end[i] > timeNs ? traffic.get(events.kinds[events.kind[i]]) : null;
    if (!row) {
      continue;
    }
    if (events.sent[i] > timeNs) {
      row.sent--;
      row.bytes -= events.bytes[i];
    }
    if (events.end[i] > timeNs && events.state[i] === RECEIVED) {
      row.received--;
    } else if (events.end[i] > timeNs && events.state[i] === LOST) {
      row.lost--;
      lost[events.reasons[events.why[i]]]--;
    }
  }
  return { traffic: [...traffic.values()], lost };
}

/** Returns the messages in flight at a time, with their sender, receiver, progress and kind. */
export function flightsAt(timeNs, most) {
  const flights = [];
  // A lost message is shown about as long as others, so that its direction is visible.
  const began = timeNs - Math.max(events.longest, events.took);
  for (let i = events.at(began); i < events.size && events.sent[i] <= timeNs && flights.length < most; i++) {
    const lost = events.state[i] === LOST;
    const end = lost ? events.sent[i] + 1.6 * events.took : events.end[i];
    if (events.state[i] !== SENT && end > timeNs) {
      flights.push({ from: events.from[i], to: events.to[i], kind: events.kinds[events.kind[i]], lost, sentNs: events.sent[i], endNs: events.end[i], share: (timeNs - events.sent[i]) / (end - events.sent[i]) });
    }
  }
  return flights;
}
