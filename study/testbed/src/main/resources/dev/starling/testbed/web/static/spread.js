// "Watch it spread": follows one published message. Peers are coloured by hop count, the path is drawn as a tree, and a curve shows the deliveries over
// time.
import { store, live, onChange, changed, millis, newest } from './store.js';
import { conditionsOf } from './conditions.js';
import { get, look, post } from './api.js';
import { colour } from './colours.js';
import { landsAt } from './flights.js';
import { $, until } from './parts.js';

const ASK_MS = 300;
const ASK_COST = 4; // Requests for large trees are spaced so that they take at most a quarter of the time.
const REVEAL_MS = 60;
const POINTS_MAX = 300;
const UNKNOWN = 'received, path unknown';
const SLOW = 0.1;
const HEALING = 0.3;
const WATCH_MS = 30_000;
/** After this time, a message that is still spreading is sped up. */
const LONG_MS = 8_000;
/** After this time without a new delivery, a message counts as finished. */
export const QUIET_MS = 4_000;
let followed = null; // {id, from, publishedNs, hops: peer → {from, hop, atNs, seenMs, seen}, begun, over}
let before = null; // The speed to restore afterwards.
let slowed = null; // The reduced speed that was set for the animation.
let heldBack = false; // Whether new messages are left for the replay to select.
let revealing;

export const isFollowing = () => followed !== null;
export const deepestHop = () => followed?.deepest ?? 1;

/** Sets the speed for the animation. This is not a user's command, so it is not logged. */
async function pace(speed) {
  slowed = speed;
  try {
    await post('/api/pace', { speed: Number.isFinite(speed) ? String(speed) : 'max' });
  } catch {
    // The speed stays unchanged.
  }
}

/** Returns a peer's legend label while a message is followed, or null. */
export function hopOf(number) {
  if (!followed || number < 0 || store.past && store.timeNs < followed.publishedNs) {
    return null;
  }
  const hop = followed.hops.get(number);
  if (number === followed.from || hop && by(hop)) {
    return number === followed.from ? 'publisher' : hop.unsure ? UNKNOWN : 'hop ' + hop.hop;
  }
  if (!followed.there.has(number)) {
    return 'joined later';
  }
  return !hop && followed.forgotten && !store.missing.has(number) ? UNKNOWN : 'not yet';
}

/** Returns whether a hop had arrived by the displayed time; in the live view, whether its dot has landed. */
const by = hop => store.past ? hop.atNs <= store.timeNs : hop.seen;
const unseen = () => followed ? [...followed.hops.values()].some(hop => !hop.seen) : false;

/** Suspends or resumes following new messages. Real time cannot be slowed, so they are replayed instead. */
export function holdBack(on) {
  heldBack = on;
}

/** Returns the sender and receiver of each hop so far. */
export const way = () => followed ? [...followed.hops].filter(([, hop]) => !hop.unknown && by(hop)).map(([peer, hop]) => [hop.from, peer]) : [];

async function slow(speed) {
  if (store.clock.simulated && !store.clock.paused && store.clock.speed > speed) {
    before ??= store.clock.speed;
    await pace(speed);
  }
}

/** Slows time, if possible, before a command that publishes a message or lets it reach the peers that missed it. */
export async function beforehand(line) {
  if (!$('watch').checked) {
    return;
  }
  const item = followed && live.items.get(followed.id);
  if (line.startsWith('publish ')) {
    if (followed) {
      followed.over = true; // The new message replaces it.
    }
    await slow(SLOW);
  } else if (line.startsWith('heal') && item && item.delivered < item.of) {
    const now = performance.now();
    Object.assign(followed, { over: false, quick: true, begun: now, newsMs: now + QUIET_MS });
    await slow(HEALING);
  } else if ((followed?.over || item?.delivered >= item?.of) && /^(add|cut|kill|partition|topology)\b/.test(line)) {
    stop(); // The command changes the network that its path belongs to.
  }
}

/** Waits until the speed is restored and the animation has finished. */
export const seen = () => until(() => before === null && !unseen(), WATCH_MS);

/** Restores the previous speed. */
export function goOn() {
  if (before !== null) {
    if ([slowed, before].includes(live.clock.speed)) { // Otherwise a user has selected another speed in the meantime.
      pace(before);
    }
    before = null;
  }
}

/** Selects an item or any other trace in all views. */
export function choose(id) {
  if (id === store.message) {
    return;
  }
  store.message = id;
  look({ trace: id });
  const item = live.items.get(id);
  followed = item ? { ...item, hops: new Map(), there: thereAt(item), begun: performance.now(), newsMs: performance.now(), had: -1, quick: false, over: false, forgotten: false, nextMs: 0 } : null;
  draw();
  changed('spread', 'message');
  if (item) {
    ask();
  }
}

/** Returns the peers that were running at an item's publication, including those that have died since. */
export const thereAt = item => new Set([...live.peers.keys(), ...[...live.dead].filter(([, diedNs]) => diedNs > item.publishedNs).map(([number]) => number)].filter(number => number <= item.last));

export function stop() {
  choose(null);
  goOn();
}

/** Returns the hops of the selected message, with their send and delivery times. */
export const hops = () => followed ? [...followed.hops.values()] : [];

/** Returns whether the hops to all receivers are known. The delivery count arrives earlier. */
const isTold = item => [...followed.hops.keys()].filter(peer => peer >= 0).length >= item.delivered;

async function ask() {
  const now = followed;
  const askedMs = performance.now();
  const item = live.items.get(now.id);
  if (!item) {
    stop();
    return;
  }
  now.nextMs = Infinity;
  if (!now.forgotten && (now.had !== item.delivered || !isTold(item))) {
    now.newsMs = now.had === item.delivered ? now.newsMs : Math.max(now.newsMs, askedMs);
    try {
      take(now, item, (await get('/api/trace/' + encodeURIComponent(now.id))).spans);
    } catch (problem) {
      now.forgotten = problem.status === 404; // The server retains only the most recent traces.
    }
  }
  now.had = item.delivered;
  now.nextMs = askedMs + Math.max(ASK_MS, ASK_COST * (performance.now() - askedMs));
  if (followed === now) {
    now.over = item.delivered >= item.of && (now.forgotten || isTold(item)) || isLong(now);
    if (now.over) {
      goOn();
    }
    reveal(true);
  }
}

/** Colours the peers whose dots have landed, and updates the text and the curve to match. */
function reveal(anyway = false) {
  clearTimeout(revealing);
  const due = [...followed?.hops.values() ?? []].filter(hop => !hop.seen && hop.seenMs <= performance.now());
  due.forEach(hop => { hop.seen = true; });
  if (due.length || anyway) {
    draw();
    changed('spread');
  }
  if (unseen()) {
    revealing = setTimeout(reveal, REVEAL_MS * Math.max(1, followed.hops.size / 500));
  }
}

/** Returns whether the message has been followed for long enough. */
function isLong(now) {
  const ms = performance.now();
  if (before !== null && !now.quick && ms - now.begun > LONG_MS) {
    now.quick = true;
    pace(HEALING);
  }
  return ms - now.newsMs > QUIET_MS || ms - now.begun > WATCH_MS;
}

/** Returns the first hop to each node of a propagation tree, in the order of arrival. */
export function hopsIn(spans) {
  const byId = new Map(spans.map(span => [span.id, span]));
  const unseen = span => span.name.startsWith('not seen'); // The hop counts below such a span are lower bounds.
  return spans.filter(span => byId.has(span.parent)).map(span => {
    const way = [];
    for (let each = span; byId.has(each.parent) && way.length < 10_000; each = byId.get(each.parent)) {
      way.push(each);
    }
    return { to: span.peer, from: byId.get(span.parent).peer, hop: way.length, sentNs: span.startNs, atNs: span.startNs + span.durationNs, unknown: unseen(span), unsure: way.some(unseen) };
  }).sort((one, other) => one.atNs - other.atNs);
}

/** Takes only as many hops as the item has deliveries, because the page has not received the other events yet. */
function take(now, item, spans) {
  const known = now.hops;
  let room = item.delivered + item.later;
  now.hops = new Map();
  for (const hop of hopsIn(spans).filter(({ to }) => to < 0 || room-- > 0)) {
    const { seen = false, seenMs = Math.max(landsAt(hop.to) ?? 0, now.hops.get(hop.from)?.seenMs ?? 0) } = known.get(hop.to) ?? {};
    now.hops.set(hop.to, { ...hop, seen, seenMs });
  }
  now.deepest = d3.max(now.hops.values(), hop => hop.to < 0 ? 1 : hop.hop);
}

/** Draws the text and the curve of deliveries over time. */
function draw() {
  const item = followed && store.items.get(followed.id);
  $('spread').hidden = !item;
  if (!item) {
    return; // No message is selected, or the displayed time precedes its publication.
  }
  const reached = [...followed.hops].filter(([peer]) => peer >= 0).map(([, hop]) => hop);
  const come = reached.filter(by);
  const after = hop => (hop.atNs - item.publishedNs) / 1e6;
  // Peers that joined later are not counted, and receive the message last.
  const count = store.past ? item.delivered : Math.max(0, Math.min(followed.had, Math.max(followed.had, reached.length) - (reached.length - come.length)));
  const times = come.map(after).sort((a, b) => a - b).slice(0, count);
  const whole = count > 0 && times.length === count;
  const deepest = d3.max(come.toSorted((one, other) => one.atNs - other.atNs).slice(0, count), hop => hop.hop);
  $('spread-text').textContent = `“${item.text.slice(0, 60)}” has reached ${count} of ${item.of}`
    + (whole ? ` after ${millis(times.at(-1))}, over ${deepest === 1 ? 'one hop' : `up to ${deepest} hops`}${come.some(hop => hop.unsure) ? ' (not all paths were observed)' : ''}` : '');
  $('spread-conditions').textContent = conditionsOf(item);
  $('spread-curve').replaceChildren(curve(times, item.of, d3.max(reached.slice(0, live.items.get(item.id)?.delivered), after) ?? 0));
}

function curve(times, of, lastMs) {
  const [width, height] = [190, 92];
  const x = d3.scaleLinear([0, Math.max(.001, lastMs)], [4, width - 4]);
  const y = d3.scaleLinear([0, Math.max(1, of)], [height - 16, 15]);
  const svg = d3.create('svg').attr('viewBox', `0 0 ${width} ${height}`).attr('role', 'img').attr('aria-label', 'Peers reached over time');
  const every = Math.ceil(times.length / POINTS_MAX);
  const points = times.map((time, index) => [x(time), y(index + 1)]).filter((point, index) => (times.length - 1 - index) % every === 0);
  svg.append('path').attr('fill', 'none').attr('stroke', colour('line')).attr('d', `M4 ${y(of)}H${width - 4}M4 ${y(0)}H${width - 4}`);
  svg.append('path').attr('fill', 'none').attr('stroke', colour('accent')).attr('stroke-width', 2.2)
    .attr('d', d3.line().curve(d3.curveStepAfter)([[x(0), y(0)], ...points]));
  for (const [text, left, top, anchor] of [[`all ${of}`, 4, 10, 'start'], ['0', 4, height - 3, 'start'], [lastMs ? millis(lastMs) : '', width - 4, height - 3, 'end']]) {
    svg.append('text').attr('x', left).attr('y', top).attr('text-anchor', anchor).text(text);
  }
  return svg.node();
}

/** Returns whether the newest message is the one that a testbed publishes when it starts. It would replace the first screen's ping. */
const isInitialRound = () => store.items.size === 1 && !store.run.scenario && newest(store.items).text === 'hello from peer 0';

$('spread-end').addEventListener('click', stop);
$('watch').addEventListener('change', () => { if (!$('watch').checked) { stop(); } });

onChange(what => {
  if (what.has('all')) {
    followed = before = store.message = null;
    draw();
    return;
  }
  if (what.has('published') && $('watch').checked && !heldBack && !isInitialRound()) {
    choose(newest(store.items).id);
  }
  if (followed && what.has('past')) {
    draw();
  }
  // A finished message is followed again if it reaches another peer.
  if (followed && (!followed.over || live.items.get(followed.id)?.delivered !== followed.had) && performance.now() >= followed.nextMs) {
    ask();
  }
});
