// "Watch it spread": one published message on its way. Peers take the colour of their hop, the way stays as a tree, and the curve
// beside it says how many have it.
import { store, live, onChange, changed, millis } from './store.js';
import { get, look, post } from './api.js';
import { element } from './tables.js';
import { colour } from './colours.js';

const $ = id => document.getElementById(id);
const ASK_MS = 300;
const SLOW = 0.1;
const HEALING = 0.3;
const WATCH_MS = 30_000;
/** After so long a message that still goes on goes on more quickly, and one that has reached nobody else is over. */
const LONG_MS = 8_000;
const QUIET_MS = 4_000;
let followed = null; // {id, from, publishedNs, hops: peer → {from, hop, atNs}, begun, over}
let before = null; // The speed that comes back afterwards.
let slowed = null; // The one that was set for eyes to follow.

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
  return number === followed.from ? 'publisher' : hop && by(hop) ? 'hop ' + hop.hop : followed.there.has(number) ? 'not yet' : 'came later';
}

/** Whether it had come by the time that is shown. */
const by = hop => !store.past || hop.atNs <= store.timeNs;

/** From whom to whom the message has gone. */
export const way = () => followed ? [...followed.hops].filter(([, hop]) => hop.from != null && by(hop)).map(([peer, hop]) => [hop.from, peer]) : [];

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

/** Until time passes as before. */
export async function seen() {
  const since = performance.now();
  while (before !== null && performance.now() - since < WATCH_MS) {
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
  followed = item ? { ...item, hops: new Map(), there: new Set(live.peers.keys()), begun: performance.now(), newsMs: performance.now(), had: -1, quick: false, over: false, asked: 0 } : null;
  $('spread').hidden = !item;
  changed('spread', 'message');
  if (item) {
    ask();
  }
}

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
  now.asked = performance.now();
  const item = live.items.get(now.id);
  if (!item) {
    stop();
    return;
  }
  if (now.had !== item.delivered) {
    now.had = item.delivered;
    now.newsMs = Math.max(now.newsMs, now.asked);
  }
  try {
    const { spans } = await get('/api/trace/' + encodeURIComponent(now.id));
    if (followed === now) {
      take(now, spans);
    }
  } catch {
    // It has not gone anywhere yet.
  }
  if (followed === now) {
    now.over = item.delivered >= item.of && isTold(item) || isLong(now);
    draw();
    if (now.over) {
      goOn();
    }
    changed('spread');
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

function take(now, spans) {
  const byId = new Map(spans.map(span => [span.id, span]));
  const depth = span => {
    let hops = 0;
    // A seed that only relays is on the way, and no hop of its own.
    for (let each = span; byId.has(each.parent) && hops < 1000; each = byId.get(each.parent)) {
      hops++;
    }
    return hops;
  };
  now.hops = new Map(spans.filter(span => byId.has(span.parent))
    .map(span => [span.peer, { from: byId.get(span.parent).peer, hop: depth(span), sentNs: span.startNs, atNs: span.startNs + span.durationNs }]));
}

/** The curve: how many have it, over time. */
function draw() {
  const item = store.items.get(followed.id);
  $('spread').hidden = !item;
  if (!item) {
    return; // It is shown before it was published.
  }
  const reached = [...followed.hops].filter(([peer]) => peer >= 0).map(([, hop]) => hop);
  const after = hop => (hop.atNs - item.publishedNs) / 1e6;
  const times = reached.filter(by).map(after).sort((a, b) => a - b);
  const last = times.at(-1) ?? 0;
  const [width, height] = [210, 74];
  const x = d3.scaleLinear([0, Math.max(.001, d3.max(reached, after) ?? 1)], [4, width - 4]);
  const y = d3.scaleLinear([0, Math.max(1, item.of)], [height - 4, 4]);
  const svg = d3.create('svg').attr('viewBox', `0 0 ${width} ${height}`).attr('role', 'img')
    .attr('aria-label', `${item.delivered} of ${item.of} have it after ${millis(last)}`);
  svg.append('path').attr('fill', 'none').attr('stroke', colour('line')).attr('d', `M4 ${y(item.of)}H${width - 4}`);
  svg.append('path').attr('fill', 'none').attr('stroke', colour('accent')).attr('stroke-width', 2.2)
    .attr('d', d3.line().curve(d3.curveStepAfter)([[x(0), y(0)], ...times.map((time, index) => [x(time), y(index + 1)])]));
  const told = followed.over || isTold(item);
  $('spread-text').textContent = `“${item.text.slice(0, 60)}” has reached ${item.delivered} of ${item.of}`
    + (last && told ? ` after ${millis(last)}` : '') + (times.length && told ? `, over up to ${d3.max(reached.filter(by), hop => hop.hop)} hops` : '');
  $('spread-curve').replaceChildren(svg.node());
}

$('spread-end').addEventListener('click', stop);
$('watch').addEventListener('change', () => { if (!$('watch').checked) { stop(); } });

onChange(what => {
  if (what.has('all')) {
    followed = before = store.message = null;
    $('spread').hidden = true;
    $('spread-curve').replaceChildren(element('span'));
    return;
  }
  if (what.has('published') && $('watch').checked) {
    choose([...store.items.keys()].at(-1));
  }
  if (followed && what.has('past')) {
    draw();
  }
  // One that was over goes on when it reaches somebody after all.
  if (followed && (!followed.over || live.items.get(followed.id)?.delivered !== followed.had) && performance.now() - followed.asked > ASK_MS) {
    ask();
  }
});
