// Shows one ping in the network view: its PING and its PONG as slow arrows, and a card with the result and the trace. On the first screen it replays a
// ping of the testbed's initial round, so that opening the page sends nothing.
import { store, live, onChange, changed, linkKey, millis, outdates } from './store.js';
import { get, looked } from './api.js';
import { colour, kindColour, peerColour } from './colours.js';
import { letters } from './draw-network.js';
import { choose } from './spread.js';
import { element } from './tables.js';
import { analyse } from './trace-model.js';
import { $, calm, group, trace } from './parts.js';

const LEG_MS = 1300; // The time in which an arrow grows.
const PAUSE_MS = 300;
const TIMEOUT_NS = 5e9;
const CANDIDATES_MAX = 24;
const SPANS_MAX = 8;
const CURVE_POINTS = 40;
let shown = null; // {from, to, rttMs, linked, trace, traceId, isReplay, sinceNs, beginMs}; rttMs is null without a PONG.
let firstGeneration = null;
let untouched = true; // Whether this run still shows the first screen.

export const shownPing = () => shown && { from: shown.from, to: shown.to, rttMs: shown.rttMs };

export function hidePing() {
  untouched = false;
  show(null);
}

function show(ping, delayMs = 0) {
  shown = ping && { ...ping, linked: live.links.has(linkKey(ping.from, ping.to)), beginMs: performance.now() + delayMs };
  describe();
}

function story({ from, to, rttMs, linked }) {
  const isSrp = live.run.transport === 'udp';
  if (rttMs === null) {
    return `Peer ${from} pinged peer ${to}, but no PONG arrived within 5 s.`;
  }
  const request = !isSrp ? `Peer ${from} opened a stream to peer ${to}${linked ? '' : ' on a new connection'} and wrote PING.`
    : linked ? `Peer ${from} sent PING to peer ${to} in an encrypted UDP packet.`
      : `Peers ${from} and ${to} are not neighbours, so other peers relayed the PING as a QUERY.`;
  return `${request} The PONG came back ${isSrp ? '' : 'on the same stream '}after ${millis(rttMs).replace(' ', '\u00a0')}.`;
}

function describe() {
  $('ping').hidden = !shown || store.past;
  if (shown) {
    $('ping-title').textContent = shown.isReplay ? 'A traced ping, replayed' : 'Ping';
    $('ping-text').textContent = story(shown);
    $('ping-spans').replaceChildren(...shown.trace?.nodes.slice(0, SPANS_MAX).map(spanRow) ?? []);
    $('ping-trace').hidden = !shown.trace;
  }
}

function spanRow({ span }) {
  const { startNs, endNs } = shown.trace;
  const percent = ns => 100 * ns / Math.max(1, endNs - startNs) + '%';
  const bar = element('i');
  Object.assign(bar.style, { marginLeft: percent(span.startNs - startNs), width: percent(span.durationNs), background: peerColour(span.peer) });
  return group('li', '', element('span', `peer ${span.peer}: ${span.name}`), bar);
}

/** Yields the traced pings that satisfy a condition on their start time, oldest first. */
async function* tracedPings(startedInTime) {
  const { traces } = await get('/api/traces?search=PING');
  const pings = traces.filter(([, name, startNs]) => name === 'PING' && startedInTime(startNs)).sort((one, other) => one[2] - other[2]);
  for (const [traceId] of pings.slice(0, CANDIDATES_MAX)) {
    const trace = analyse((await get('/api/trace/' + encodeURIComponent(traceId))).spans);
    yield { traceId, trace, from: trace.root.span.peer, to: trace.nodes.find(node => node.span.name === 'PONG')?.span.peer };
  }
}

/** Replays the first answered ping between two neighbours, if the run has one. */
async function introduce() {
  const { generation } = live;
  for await (const ping of tracedPings(() => true)) {
    const { durationNs, attributes } = ping.trace.root.span;
    if (!untouched || shown || generation !== live.generation) {
      return;
    }
    if (live.links.has(linkKey(ping.from, ping.to)) && durationNs < TIMEOUT_NS && !('no answer' in attributes)) {
      [store.a, store.b] = [ping.from, ping.to];
      changed('selection');
      show({ ...ping, rttMs: durationNs / 1e6, isReplay: true }, 900);
      return;
    }
  }
}

/** Shows the result of a ping command at once, and its trace when that has been read. */
async function showResult(command, text) {
  const [, from, to] = command.split(' ').map(Number);
  const rtt = /([\d.]+) ms$/.exec(text);
  const sinceNs = live.controls.findLast(control => control.command === command)?.timeNs ?? 0;
  untouched = false;
  show({ from, to, sinceNs, rttMs: rtt && Number(rtt[1]) });
  const mine = shown;
  for await (const ping of tracedPings(startNs => startNs >= sinceNs)) {
    if (shown === mine && ping.from === from && (ping.to ?? to) === to) {
      Object.assign(shown, { trace: ping.trace, traceId: ping.traceId });
      describe();
      return;
    }
  }
}

/** Returns how many of the two arrows have been drawn, from 0 to 2, or null if no ping is shown. */
export function pingProgress(nowMs) {
  if (!shown || store.past) {
    return null;
  }
  const leg = sinceMs => Math.max(0, Math.min(1, (nowMs - shown.beginMs - sinceMs) / LEG_MS));
  return calm.matches ? 2 : leg(0) + leg(LEG_MS + PAUSE_MS);
}

/** @param clearance the distance that the arrows leave to the centres of the peers */
export function paintPing(context, scene, progress, clearance) {
  const [from, to] = progress ? [scene.screen(shown.from), scene.screen(shown.to)] : [];
  if (!from || !to || from.x === to.x && from.y === to.y) {
    return;
  }
  const answered = shown.rttMs !== null;
  const [there, back] = arcs(scene, from, to, clearance);
  context.setLineDash(shown.linked ? [] : [7, 5]);
  paintArrow(context, scene, there, Math.min(1, progress), answered ? kindColour('PING') : colour('bad'), answered || progress < 1 ? 'PING' : 'PING, no PONG');
  if (answered && progress > 1) {
    context.setLineDash(shown.linked ? [] : [7, 5]);
    paintArrow(context, scene, back, progress - 1, kindColour('PONG'), 'PONG');
  }
}

/**
 * Returns the arcs of the PING and of the PONG, which must not overlap. Between close peers both bend towards the middle of the picture, where they
 * have room for their labels.
 */
function arcs(scene, from, to, clearance) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const room = Math.min(scene.width, scene.height);
  const inwards = dy * (scene.width / 2 - from.x) - dx * (scene.height / 2 - from.y) < 0 ? -1 : 1;
  const [there, back] = Math.hypot(dx, dy) < room / 3 ? [inwards * room / 4.2, -inwards * room / 8] : [room / 18, room / 18];
  return [arc(from, to, there, clearance), arc(to, from, back, clearance)];
}

/** Returns a function from 0…1 to the points of a parabola whose apex lies `bend` pixels to the left of the line between two peers. */
function arc(from, to, bend, clearance) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy);
  const margin = Math.min(.3, clearance / Math.hypot(length, 4 * bend));
  return share => {
    const t = margin + share * (1 - 2 * margin);
    const aside = 4 * t * (1 - t) * bend / length;
    return { x: from.x + dx * t + dy * aside, y: from.y + dy * t - dx * aside };
  };
}

function paintArrow(context, scene, at, share, style, label) {
  context.strokeStyle = context.fillStyle = style;
  context.lineWidth = 3;
  trace(context, d3.range(CURVE_POINTS + 1).map(i => at(share * i / CURVE_POINTS)).map(({ x, y }) => [x, y]));
  context.stroke();
  context.setLineDash([]);
  const [tip, before] = [at(share), at(share - .01)];
  const angle = Math.atan2(tip.y - before.y, tip.x - before.x);
  trace(context, [[0, 5], [2.4, 9], [-2.4, 9]].map(([turn, r]) => [tip.x + r * Math.cos(angle + turn), tip.y + r * Math.sin(angle + turn)]));
  context.fill();
  context.font = letters(scene, 12, 'bold');
  const middle = at(share / 2);
  const [width, height] = [context.measureText(label).width + 12, scene.hall ? 32 : 19];
  context.fillRect(middle.x - width / 2, middle.y - height / 2, width, height);
  context.fillStyle = colour('on-peer');
  context.textAlign = 'center';
  context.fillText(label, middle.x, middle.y + .23 * height);
}

$('ping-close').addEventListener('click', hidePing);
$('ping-trace').addEventListener('click', () => {
  choose(shown.traceId);
  $('tab-traces').click();
});

// Without a trace, a ping is shown without its spans, and the first screen without a ping.
const ignore = () => {};

onChange((what, messages, obeyed, event) => {
  if (what.has('all')) {
    // What the URL selects belongs to the run that the page was opened with.
    firstGeneration ??= live.generation;
    untouched = !live.run.scenario && (live.generation !== firstGeneration || looked.peer === null && !looked.trace);
    show(null);
  } else if (what.has('snapshot') && store.snapshot || what.has('message') && live.items.has(store.message) || shown && !shown.isReplay && outdates(event, shown.sinceNs)) {
    hidePing();
  } else if (what.has('selection') && !shown && (store.a !== 0 || store.b !== 1)) {
    untouched = false;
  } else if (what.has('past') || what.has('theme')) {
    describe();
  }
  const results = (obeyed ?? []).filter(([, command, ok]) => ok && command.startsWith('ping'));
  const [, command, , text] = results.findLast(([, each]) => each !== 'ping') ?? [];
  if (command) {
    showResult(command, text).catch(ignore);
  } else if (untouched && !shown && (what.has('all') || results.length)) {
    introduce().catch(ignore);
  }
});
