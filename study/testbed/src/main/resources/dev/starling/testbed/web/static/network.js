// The network view. Peers are drawn on a canvas that is updated on changes, over a cached image of the links. Messages are animated on another canvas.
import { store, live, onChange, changed, linkKey, health, natLabel, nodeOf, nameOf } from './store.js';
import { colour } from './colours.js';
import { look, fileUrl } from './api.js';
import { way } from './spread.js';
import { wordOf } from './words.js';
import { fly, land, landsAt, inFlight, forgetFlights, flightsShown, paintSpecks } from './flights.js';
import { paintPing, pingProgress } from './ping.js';
import { highlighted, paintChannels } from './snapshot-scene.js';
import { showCounts, paintLegend } from './legend.js';
import { strokeLinks, paintDots } from './draw-network.js';
import { CROWD, radius, proxiedLinks, paintLinks, paintWay, paintGhosts, paintNodes, paintRing } from './network-paint.js';
import { $, calm, inHall, showHover } from './parts.js';

const still = $('net-still');
const moving = $('net-moving');
const below = document.createElement('canvas'); // The cached image of the links.
const worker = new Worker(fileUrl('/layout-worker.js'));
let at = new Map(); // number → {x, y}, as it is drawn
let settled = at; // The latest layout, which the next redraw uses.
let view = d3.zoomIdentity;
let dirty = true;
let linksDirty = true;
let viewChanged = 0; // When the view last changed, or 0 when the picture has caught up with it.
let drawnView = d3.zoomIdentity;
let drawnAt = 0;
let began = null; // The last redraw, until its cost is measured: {ms, links}
const costMs = { links: 0, peers: 0 };
let graphDirty = true;
let layoutPending = false; // Whether the worker has yet to answer the latest graph.
let fitted = false; // Whether the user has panned or zoomed, which disables automatic fitting.
let hotNow = true;
let tree = null;
let hovered = null;
let movingKey = '';
let shown = true;
let size = { w: 0, h: 0, dpr: 1 };
let drawnNs = -1;
let graph = '';
let order = ''; // The structure for which the layout was made: a ring, a partition, or neither.
const drawnAs = new Map();

const FRAME_MS = 1000 / 60;
const COST_MAX_MS = 2000; // A longer delay means that the browser was suspended.
const LEGEND_WIDTH = 190;
const DOTS_MAX = 600; // Above this number, messages in flight are drawn simplified.
const CIRCLE_MAX = 60; // Up to this size, a full mesh is laid out as a circle, because no force layout can untangle it.
const SEEDS_SHOWN_MAX = 2000; // The number of peers above which seeds are hidden, since a seed has a line to each.

const withSeeds = () => $('show-seeds').checked && store.peers.size <= SEEDS_SHOWN_MAX;

function nodes() {
  return withSeeds() ? [...store.peers.values(), ...store.seeds.values()] : [...store.peers.values()];
}

function sendGraph() {
  graphDirty = false;
  layoutPending = true;
  const links = [...store.links.values()];
  const all = nodes();
  const ring = /^(ring|line)$/.test(store.run.topology ?? '') || store.run.topology === 'full' && store.peers.size <= CIRCLE_MAX;
  const parts = all.map(node => store.parts.get(node.number) ?? 0);
  // Dead peers retain their position in a ring.
  const round = [...new Set([...store.peers.keys(), ...store.dead.keys()])].filter(number => number >= 0).sort((a, b) => a - b);
  const now = `${ring && round.length} ${store.parts.size ? parts : ''}`;
  if (now !== order) {
    order = now;
    fitted = false;
    hotNow = true;
  }
  const dead = [...store.dead.keys()].filter(number => isGhost(number) && (number >= 0 || withSeeds()));
  worker.postMessage({
    numbers: all.map(node => node.number), parts, round: ring ? round : null, dead: dead.map(number => [number, store.parts.get(number) ?? 0]),
    links: withSeeds() ? links.concat(store.seedLinks) : links,
    weak: 3 / Math.max(8, store.peers.size),
  });
}

worker.onmessage = event => {
  const { positions, hot, first } = event.data;
  layoutPending &&= !first;
  if (calm.matches && hot && !first) {
    return; // With reduced motion, show only the initial and final positions.
  }
  settled = new Map();
  for (let i = 0; i < positions.length; i += 3) {
    settled.set(positions[i], { x: positions[i + 1], y: positions[i + 2] });
  }
  dirty = linksDirty = true;
  if (!fitted && (hotNow || hot)) {
    fit(0);
  }
  hotNow = hot;
};

function resize() {
  const box = moving.parentElement.getBoundingClientRect();
  const dpr = Math.min(devicePixelRatio || 1, 2);
  if (box.width === size.w && box.height === size.h && dpr === size.dpr) {
    return;
  }
  size = { w: box.width, h: box.height, dpr };
  for (const canvas of [still, moving, below]) {
    canvas.width = Math.max(1, Math.round(box.width * dpr));
    canvas.height = Math.max(1, Math.round(box.height * dpr));
  }
  if (!fitted) {
    fit(0);
  }
  linksDirty = true;
  drawStill(); // Resizing has cleared the canvas.
}

const zoom = d3.zoom().scaleExtent([.02, 12])
  // One finger scrolls a narrow page, two move and zoom the picture.
  .filter(event => !event.shiftKey && event.type !== 'dblclick' && !(event.touches?.length === 1 && innerWidth <= 860))
  .on('zoom', event => {
    view = event.transform;
    viewChanged = performance.now();
    if (event.sourceEvent) {
      fitted = true;
    }
  });
d3.select(moving).call(zoom).on('dblclick.zoom', null);

/** Returns a transition of this duration, or an immediate change with reduced motion. */
const gliding = ms => ms && !calm.matches ? d3.select(moving).transition().duration(ms) : d3.select(moving);

export function fit(duration = 250) {
  if (!settled.size || !size.w) {
    return;
  }
  const xs = [...settled.values()].map(p => p.x);
  const ys = [...settled.values()].map(p => p.y);
  const [x0, x1] = d3.extent(xs);
  const [y0, y1] = d3.extent(ys);
  const scale = Math.min(inHall() ? 9 : 6, .94 * Math.min(size.w / (x1 - x0 + 44), size.h / (y1 - y0 + 44)));
  const target = d3.zoomIdentity.translate(size.w / 2, size.h / 2).scale(scale).translate(-(x0 + x1) / 2, -(y0 + y1) / 2);
  gliding(duration).call(zoom.transform, target);
}

const scene = () => ({ screen, width: size.w, height: size.h, scale: view.k, hall: inHall(), seeds: withSeeds() });

function screen(number) {
  const p = at.get(number);
  return p && { x: view.applyX(p.x), y: view.applyY(p.y) };
}

/** Transforms the existing image during a pan or zoom. A large picture is redrawn only when the gesture pauses. */
function moveStill() {
  const k = view.k / drawnView.k;
  still.style.transformOrigin = '0 0';
  still.style.transform = `translate(${view.x - drawnView.x * k}px, ${view.y - drawnView.y * k}px) scale(${k})`;
}

function drawStill() {
  began = { ms: performance.now(), links: linksDirty || view !== drawnView };
  if (at !== settled) {
    // Highlights, dots and hit testing use the positions as drawn.
    at = settled;
    tree = null;
  }
  if (began.links) {
    const context = below.getContext('2d', { alpha: false });
    context.setTransform(size.dpr, 0, 0, size.dpr, 0, 0);
    context.fillStyle = colour('ground');
    context.fillRect(0, 0, size.w + 1, size.h + 1);
    paintLinks(context, scene());
  }
  dirty = linksDirty = false;
  viewChanged = 0;
  drawnView = view;
  movingKey = '';
  still.style.transform = 'none';
  const context = still.getContext('2d', { alpha: false });
  context.setTransform(1, 0, 0, 1, 0, 0);
  context.drawImage(below, 0, 0);
  context.setTransform(size.dpr, 0, 0, size.dpr, 0, 0);
  paintPeers(context);
}

const isGhost = number => store.dead.has(number) && !store.peers.has(number);
const ghosts = () => [...store.dead.keys()].filter(number => isGhost(number) && at.has(number));

/** Returns a peer's previous label while the dot that changes it is still in flight. A selected message handles this itself. */
function drawnWord(node) {
  const word = wordOf(node);
  if (!store.past && store.message === null && landsAt(node.number) && drawnAs.has(node.number)) {
    return drawnAs.get(node.number);
  }
  drawnAs.set(node.number, word);
  return word;
}

function paintPeers(context) {
  const now = scene();
  const groups = d3.group(nodes(), drawnWord);
  const dead = ghosts();
  paintWay(context, now, way());
  paintChannels(context, now);
  paintGhosts(context, now, dead);
  paintNodes(context, now, groups);
  showCounts([...groups, ['dead', dead], ['proxied link', proxiedLinks()]].map(([word, members]) => [word, members.length]).filter(([, count]) => count));
}

const flights = now => $('show-messages').checked ? flightsShown(now).map(highlighted) : [];

function drawMoving(now) {
  const some = flights(now);
  // Skip the redraw if nothing has changed.
  const key = some.length ? '' : `${hovered} ${store.a} ${store.b} ${view} ${pingProgress(now)}`;
  if (key && key === movingKey) {
    return;
  }
  movingKey = key;
  const context = moving.getContext('2d');
  context.setTransform(size.dpr, 0, 0, size.dpr, 0, 0);
  context.clearRect(0, 0, size.w, size.h);
  paintMoving(context, some, now);
}

/** Returns the view with its legend, for export. */
export const pictures = () => [{
  name: 'network', width: size.w + LEGEND_WIDTH, height: size.h,
  paint(context) {
    paintLinks(context, scene());
    paintPeers(context);
    paintMoving(context, flights(performance.now()), performance.now());
    context.fillStyle = colour('ground');
    context.fillRect(size.w, 0, LEGEND_WIDTH, size.h);
    paintLegend(context, size.w + 8, 28);
  },
}];

function paintMoving(context, some, nowMs) {
  const now = scene();
  if (hovered != null) {
    const near = [...store.links.values()].filter(([one, other]) => one === hovered || other === hovered);
    strokeLinks(context, now, near, colour('warm'), 1.8);
    near.slice(0, 200).forEach(([one, other]) => paintRing(context, now, one === hovered ? other : one, colour('faint')));
    paintRing(context, now, hovered, colour('warm'));
  }
  paintRing(context, now, store.b, colour('violet'), 'B');
  paintRing(context, now, store.a, colour('warm'), 'A');
  (store.peers.size > CROWD || some.length > DOTS_MAX ? paintSpecks : paintDots)(context, screen, some);
  paintPing(context, now, pingProgress(nowMs), radius(now) + 12);
}

/**
 * Redraws if due, using at most a quarter of the time. The cost is measured by the delay of the next frame, because the browser renders only after
 * the script returns.
 */
function redraw(now) {
  if (began) {
    costMs[began.links ? 'links' : 'peers'] = Math.min(COST_MAX_MS, Math.max(0, now - began.ms - FRAME_MS));
    drawnAt = now;
    began = null;
  }
  const rests = now - viewChanged > 140;
  const due = now - drawnAt >= 3 * costMs[linksDirty ? 'links' : 'peers'];
  if (viewChanged ? store.peers.size <= CROWD && costMs.links < 8 || rests || dirty && !fitted && due : dirty && due) {
    drawStill();
  } else if (viewChanged) {
    moveStill();
  }
}

function frame(now) {
  if (shown && !document.hidden) {
    for (const number of land(now)) {
      // Update the peer even if another dot is already in flight to it.
      dirty = drawnAs.delete(number) && store.message === null || dirty;
    }
    if (graphDirty && store.peers.size) {
      sendGraph();
    }
    dirty ||= store.past && drawnNs !== store.timeNs;
    drawnNs = store.timeNs;
    redraw(performance.now());
    resize();
    drawMoving(now);
  }
  requestAnimationFrame(frame);
}

function find(event) {
  const [x, y] = d3.pointer(event, moving);
  tree ??= d3.quadtree(nodes().filter(node => at.has(node.number)), node => at.get(node.number).x, node => at.get(node.number).y);
  return tree.find(view.invertX(x), view.invertY(y), (radius(scene()) + 9) / view.k);
}

moving.addEventListener('pointermove', event => {
  const node = find(event);
  hovered = node?.number ?? null;
  moving.style.cursor = node ? 'pointer' : 'grab';
  showHover($('hover'), event, node && `${nameOf(node.number)} · ${health(node)}\n${node.id}\n${node.address}\n`
    + `${node.nat === '-' || node.number < 0 ? '' : `NAT: ${natLabel(node.nat)} · `}${node.links} links · ${node.received} received · ${node.cached} cached`);
});
moving.addEventListener('pointerleave', () => { hovered = null; $('hover').hidden = true; });
moving.addEventListener('click', event => {
  const node = find(event);
  if (node && node.number >= 0) {
    select(node.number, event.shiftKey);
  }
});

/** Selects a peer as A or as B. */
export function select(number, asB = false) {
  if (asB) {
    store.b = number;
  } else {
    store.a = number;
    look({ peer: number });
    changed('inspect');
  }
  changed('selection');
}

moving.addEventListener('keydown', event => {
  const numbers = [...store.peers.keys()].sort((a, b) => a - b);
  const index = numbers.indexOf(event.shiftKey ? store.b : store.a);
  const steps = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  if (event.key in steps && numbers.length) {
    event.preventDefault();
    select(numbers[(index + steps[event.key] + numbers.length) % numbers.length], event.shiftKey);
  } else if (event.key === '+' || event.key === '=') {
    d3.select(moving).call(zoom.scaleBy, 1.3);
  } else if (event.key === '-') {
    d3.select(moving).call(zoom.scaleBy, 1 / 1.3);
  }
});

$('find').addEventListener('input', () => {
  const text = $('find').value.trim().toLowerCase();
  const found = text && [...store.peers.values()].find(peer => String(peer.number) === text)
    || text.length > 1 && [...store.peers.values()].find(peer => peer.id.startsWith(text) || peer.address.includes(text));
  $('find').setCustomValidity(text && !found ? 'No peer has that number, id or address.' : '');
  $('find').reportValidity();
  if (found) {
    select(found.number);
    const p = at.get(found.number);
    if (p) {
      gliding(250).call(zoom.translateTo, p.x, p.y);
    }
  }
});
$('show-seeds').addEventListener('change', () => { graphDirty = dirty = linksDirty = true; });
$('fit').addEventListener('click', () => fit());

function alternative() {
  const counts = d3.rollup(store.peers.values(), group => group.length, health);
  const words = [...counts].map(([word, count]) => `${count} ${word}`).join(', ');
  $('net-alt').textContent = `${store.peers.size} peers and ${store.links.size} links: ${words}. Arrow keys choose a peer; the table below lists them.`;
}

onChange((what, messages) => {
  if (what.has('all')) {
    fitted = false;
    at = settled = new Map();
    forgetFlights();
  }
  if (what.has('all') || what.has('colour') || what.has('message') || what.has('snapshot')) {
    drawnAs.clear();
  }
  if (['nodes', 'links', 'all', 'cut', 'topology'].some(word => what.has(word)) && (isOther() || what.has('all'))) {
    graphDirty = dirty = linksDirty = true;
    tree = null;
    $('show-seeds').parentElement.hidden = store.peers.size > SEEDS_SHOWN_MAX || !store.seeds.size && ![...store.dead.keys()].some(number => number < 0);
  }
  if (shown && $('show-messages').checked && !document.hidden && !calm.matches) {
    fly(messages);
  }
  linksDirty ||= what.has('theme') || what.has('proxied') || what.has('past') && live.proxied.length > 0;
  dirty ||= ['peers', 'nodes', 'theme', 'proxied', 'spread', 'colour', 'snapshot'].some(word => what.has(word));
  if (['peers', 'nodes', 'cut', 'links'].some(word => what.has(word))) {
    alternative();
  }
});

/** Returns whether the graph differs from the one laid out. Dragging the timeline calls this often. */
function isOther() {
  let sum = 0;
  for (const [one, other] of store.links.values()) {
    sum = (sum + (one + 7) * 40_503 * (other + 11)) % 1_000_000_007;
  }
  for (const number of store.peers.keys()) {
    sum = (sum * 31 + number) % 1_000_000_007;
  }
  const now = `${sum} ${store.links.size} ${store.peers.size} ${store.dead.size} ${store.seeds.size} ${store.seedLinks.length} ${store.run.topology} ${store.cut}`;
  const other = now !== graph;
  graph = now;
  return other;
}

/** Sets whether this view is visible. */
export function visible(now) {
  shown = now;
  dirty = true;
  began = null; // The time for which the view is hidden must not count as the cost of its last redraw.
}
document.addEventListener('visibilitychange', () => visible(shown));

/** Returns the drawn nodes, links and messages in flight, for tests. */
export function drawn() {
  return {
    nodes: nodes().filter(node => at.has(node.number)).map(node => node.number),
    links: [...store.links.keys()].filter(key => key.split(' ').every(number => at.has(Number(number)))),
    cut: [...store.cutPairs], flying: inFlight(), radius: radius(scene()), atRest: !graphDirty && !layoutPending && !hotNow && at === settled,
    place: number => screen(number), word: number => wordOf(nodeOf(number)), key: linkKey, ghosts: ghosts(),
  };
}

requestAnimationFrame(frame);
