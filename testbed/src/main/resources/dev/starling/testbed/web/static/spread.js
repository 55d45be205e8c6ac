// "Watch it spread": one published message on its way. Peers take the colour of their hop, the way stays as a tree, and the curve
// beside it says how many have it.
import { store, live, onChange, changed, millis, newest } from './store.js';
import { get, look, post } from './api.js';
import { colour } from './colours.js';
import { landsAt } from './flights.js';

const $ = id => document.getElementById(id);
const ASK_MS = 300;
const ASK_COST = 4; // The way of a message to thousands is asked for less often: a quarter of the time at most.
const REVEAL_MS = 60;
const POINTS_MAX = 300;
const UNKNOWN = 'has it, way unknown';
const SLOW = 0.1;
const HEALING = 0.3;
const WATCH_MS = 30_000;
/** After so long a message that still goes on goes on more quickly, and one that has reached nobody else is over. */
const LONG_MS = 8_000;
const QUIET_MS = 4_000;
let followed = null; // {id, from, publishedNs, hops: peer → {from, hop, atNs, seenMs, seen}, begun, over}
let before = null; // The speed that comes back afterwards.
let slowed = null; // The one that was set for eyes to follow.
let heldBack = false; // What is published next is chosen by whoever plays it again.
let revealing;

export const isFollowing = () => followed !== null;

/** Time passes for the reader's eyes: no command of a person, so that no log tells of it. */
async function pace(speed) {
  slowed = speed;
  try {
    await post('/api/pace', { speed: Number.isFinite(speed) ? String(speed) : 'max' });
  } catch {
    // Time passes as before.
  }
}

/** What a peer is called in the picture while a message is followed; null when none is. */
export function hopOf(number) {
  if (!followed || number < 0 || store.past && store.timeNs < followed.publishedNs) {
    return null;
  }
  const hop = followed.hops.get(number);
  if (number === followed.from || hop && by(hop)) {
    return number === followed.from ? 'publisher' : hop.unsure ? UNKNOWN : 'hop ' + hop.hop;
  }
  if (!followed.there.has(number)) {
    return 'came later';
  }
  return !hop && followed.forgotten && !store.missing.has(number) ? UNKNOWN : 'not yet';
}

/** Whether it had come by the time that is shown; in the present, whether its dot has landed. */
const by = hop => store.past ? hop.atNs <= store.timeNs : hop.seen;
const unseen = () => followed ? [...followed.hops.values()].some(hop => !hop.seen) : false;

/** Real time cannot be slowed: what is published from now on is not shown at once, or is again. */
export function holdBack(on) {
  heldBack = on;
}

/** From whom to whom the message has gone. */
export const way = () => followed ? [...followed.hops].filter(([, hop]) => !hop.unknown && by(hop)).map(([peer, hop]) => [hop.from, peer]) : [];

async function slow(speed) {
  if (store.clock.simulated && !store.clock.paused && store.clock.speed > speed) {
    before ??= store.clock.speed;
    await pace(speed);
  }
}

/** Slows time, where it can be slowed, so that eyes can follow what comes next: a message, or one that reaches those who missed it. */
export async function beforehand(line) {
  if (!$('watch').checked) {
    return;
  }
  const item = followed && live.items.get(followed.id);
  if (line.startsWith('publish ')) {
    if (followed) {
      followed.over = true; // Another one takes its place.
    }
    await slow(SLOW);
  } else if (line.startsWith('heal') && item && item.delivered < item.of) {
    const now = performance.now();
    Object.assign(followed, { over: false, quick: true, begun: now, newsMs: now + QUIET_MS });
    await slow(HEALING);
  } else if ((followed?.over || item?.delivered >= item?.of) && /^(add|cut|kill|partition|topology)\b/.test(line)) {
    stop(); // Its way led over a network that is another one from now on.
  }
}

/** Until time passes as before, and the picture has caught up. */
export async function seen() {
  const since = performance.now();
  while ((before !== null || unseen()) && performance.now() - since < WATCH_MS) {
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

/** Lets time pass as before. */
export function goOn() {
  if (before !== null) {
    if ([slowed, before].includes(live.clock.speed)) { // Otherwise somebody has chosen another one meanwhile.
      pace(before);
    }
    before = null;
  }
}

/** Chooses a message, in all views: an item, or any trace. */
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

/** Those who have died since were there, too, and those who have come since were not. */
const thereAt = item => new Set([...live.peers.keys(), ...[...live.dead].filter(([, diedNs]) => diedNs > item.publishedNs).map(([number]) => number)].filter(number => number <= item.last));

/** Whether a peer was there when the chosen message was published. */
export const isFor = number => followed.there.has(number);

export function stop() {
  choose(null);
  goOn();
}

/** The way of the chosen message: from whom to whom, when it left and when it was given. */
export const hops = () => followed ? [...followed.hops].map(([to, hop]) => ({ to, ...hop })).filter(hop => hop.from != null) : [];

/** Whether the way to all who have it is known: they are counted before that. */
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
      now.forgotten = problem.status === 404; // Only the latest ones are kept.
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

/** Peers whose dots have landed take their colour, and the words and the curve count them: all three say the same. */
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

/** Whether it has been watched for long enough. */
function isLong(now) {
  const ms = performance.now();
  if (before !== null && !now.quick && ms - now.begun > LONG_MS) {
    now.quick = true;
    pace(HEALING);
  }
  return ms - now.newsMs > QUIET_MS || ms - now.begun > WATCH_MS;
}

/** Of those who have it only as many as the item has counted: of the others the page has not been told yet. */
function take(now, item, spans) {
  const byId = new Map(spans.map(span => [span.id, span]));
  const wayTo = span => {
    const way = [];
    for (let each = span; byId.has(each.parent) && way.length < 10_000; each = byId.get(each.parent)) {
      way.push(each);
    }
    return way;
  };
  const unseen = span => span.name.startsWith('not seen'); // Who has it from such a one is further away than can be counted.
  const end = span => span.startNs + span.durationNs;
  const known = now.hops;
  let room = item.delivered + item.later;
  now.hops = new Map();
  for (const span of spans.filter(each => byId.has(each.parent)).sort((one, other) => end(one) - end(other))) {
    if (span.peer < 0 || room-- > 0) {
      const from = byId.get(span.parent).peer;
      const { seen = false, seenMs = Math.max(landsAt(span.peer) ?? 0, now.hops.get(from)?.seenMs ?? 0) } = known.get(span.peer) ?? {};
      const way = wayTo(span);
      now.hops.set(span.peer, { from, hop: way.length, sentNs: span.startNs, atNs: end(span), unknown: unseen(span), unsure: way.some(unseen), seen, seenMs });
    }
  }
}

/** The words and the curve: how many have it, over time. */
function draw() {
  const item = followed && store.items.get(followed.id);
  $('spread').hidden = !item;
  if (!item) {
    return; // There is none, or a time before it was published is shown.
  }
  const reached = [...followed.hops].filter(([peer]) => peer >= 0).map(([, hop]) => hop);
  const come = reached.filter(by);
  const after = hop => (hop.atNs - item.publishedNs) / 1e6;
  // Newcomers, who are not counted, hear of it last.
  const count = store.past ? item.delivered : Math.max(0, Math.min(followed.had, Math.max(followed.had, reached.length) - (reached.length - come.length)));
  const times = come.map(after).sort((a, b) => a - b).slice(0, count);
  const whole = count > 0 && times.length === count;
  const deepest = d3.max(come, hop => hop.hop);
  $('spread-text').textContent = `“${item.text.slice(0, 60)}” has reached ${count} of ${item.of}`
    + (whole ? ` after ${millis(times.at(-1))}, over ${deepest === 1 ? 'one hop' : `up to ${deepest} hops`}${come.some(hop => hop.unsure) ? ', as far as the ways were seen' : ''}` : '');
  $('spread-curve').replaceChildren(curve(times, item.of, d3.max(reached.slice(0, live.items.get(item.id)?.delivered), after) ?? 0));
}

function curve(times, of, lastMs) {
  const [width, height] = [190, 92];
  const x = d3.scaleLinear([0, Math.max(.001, lastMs)], [4, width - 4]);
  const y = d3.scaleLinear([0, Math.max(1, of)], [height - 16, 15]);
  const svg = d3.create('svg').attr('viewBox', `0 0 ${width} ${height}`).attr('role', 'img').attr('aria-label', 'How many have it, over time');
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

$('spread-end').addEventListener('click', stop);
$('watch').addEventListener('change', () => { if (!$('watch').checked) { stop(); } });

onChange(what => {
  if (what.has('all')) {
    followed = before = store.message = null;
    draw();
    return;
  }
  if (what.has('published') && $('watch').checked && !heldBack) {
    choose(newest(store.items).id);
  }
  if (followed && what.has('past')) {
    draw();
  }
  // One that was over goes on when it reaches somebody after all.
  if (followed && (!followed.over || live.items.get(followed.id)?.delivered !== followed.had) && performance.now() >= followed.nextMs) {
    ask();
  }
});
