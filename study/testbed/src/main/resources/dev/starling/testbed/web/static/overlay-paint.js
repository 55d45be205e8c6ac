// Draws an overlay: its peers on a ring, the progress of a lookup or message, and the coverage of the rounds.
import { colour, hopColour } from './colours.js';
import { paintDead, shape, strokeLinks } from './draw-network.js';
import { drawBuckets, drawReferrals, requestsOf } from './overlay-kademlia.js';
import { SERVER, now, deepest, searching, files, early, whole, honest, answered, describe } from './overlay-shown.js';
import { $, inHall, trace } from './parts.js';
import { counted } from './tables.js';

const NUMBERED_MAX = 64;
/** The top of the chart of shared bits. A peer that is looked up shares all 256 with the key. */
const BITS_MAX = 16;

const fontSize = () => inHall() ? 18 : 12;
const stepColour = step => hopColour(step[3], deepest);

function write(context, text, x, y, shade, align = 'center') {
  Object.assign(context, { font: `${fontSize()}px system-ui, sans-serif`, fillStyle: colour(shade), textAlign: align });
  context.fillText(text, x, y);
}

function circle(context, { x, y }, radius, style, thickness) {
  Object.assign(context, { strokeStyle: style, lineWidth: thickness });
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  context.stroke();
}

/** Draws a peer or a response. A response that came after the end of its lookup is hollow. */
function dot(context, point, radius, style, isLate) {
  context.fillStyle = isLate ? colour('ground') : style;
  shape(context, point, radius, false);
  if (isLate) {
    circle(context, point, radius - 1, style, 2);
  }
}

/** The position at which each peer was last drawn. */
export const places = new Map();

export function drawRing(walk, { context, width, height }) {
  const { known } = now;
  const radius = Math.max(40, Math.min(width, height) / 2 - (searching() ? 4.6 * fontSize() : 34));
  const centre = { x: width / 2, y: height / 2 };
  const at = (place, out = 0) => ({ x: centre.x + Math.sin(place * 2 * Math.PI) * (radius + out), y: centre.y - Math.cos(place * 2 * Math.PI) * (radius + out) });
  const size = now.peers.length > 200 ? 3 : inHall() ? 8 : 5;
  const ring = { context, centre, radius, size, at, circle, write };
  const lines = (links, style, thickness, alpha) => {
    context.globalAlpha = alpha;
    strokeLinks(context, { screen: number => places.get(number), width, height }, links, style, thickness);
    context.globalAlpha = 1;
  };
  places.clear();
  now.peers.forEach(([number, place]) => places.set(number, place === null ? centre : at(known.get(number))));
  circle(context, centre, radius, colour('line'), 1);
  lines(now.links, colour('faint'), .6, .45);
  const steps = walk?.steps ?? [];
  drawNumbers(ring, walk);
  if (walk?.requests && known.has(walk.from)) {
    drawBuckets(ring, walk);
    drawReferrals(ring, walk);
  } else {
    steps.forEach((step, index) => lines([[step[1], step[2]]], stepColour(step), ...index >= steps.length - 3 && !walk.done ? [2.4, 1] : [1.4, .75]));
  }
  const reached = new Map(steps.map(step => [step[2], step]));
  // Where peers overlap, those that the walk has reached are on top.
  for (const [number, , hostile, score] of now.peers.filter(([each]) => each !== SERVER).sort(([one], [other]) => reached.has(one) - reached.has(other))) {
    const [point, step] = [places.get(number), reached.get(number)];
    if (hostile) {
      context.fillStyle = colour('bad');
      context.fillRect(point.x - size, point.y - size, 2 * size, 2 * size);
    } else {
      dot(context, point, size, step ? stepColour(step) : colour(number === walk?.from ? 'text' : score < 0 ? 'warm' : 'faint'), step?.late);
    }
  }
  known.forEach((place, number) => places.has(number) || paintDead(context, at(place), 1.4 * size, colour('dim')));
  if (now.overlay === 'napster') {
    context.fillStyle = colour('blue');
    places.has(SERVER) ? shape(context, centre, 12, true) : paintDead(context, centre, 20, colour('bad'));
    write(context, places.has(SERVER) ? 'the server' : 'the server is down', centre.x, centre.y + 36, 'text');
  }
  if (places.has(walk?.from)) {
    circle(context, places.get(walk.from), size + 4, colour('text'), 2);
  }
  if (walk?.target != null) {
    context.fillStyle = colour('warm');
    shape(context, at(walk.target, 14), 5, true);
  }
  const hostile = now.peers.filter(peer => peer[2]).length;
  $('ring-alt').textContent = `${honest().length} peers${places.has(SERVER) ? ' and the server' : hostile ? ` and ${hostile} hostile` : ''}. ${walk ? describe(walk) : ''}`;
}

/** Numbers all peers if there is room, and otherwise those that the table names. Numbers that would overlap move apart, and get a line to their peer. */
function drawNumbers({ context, radius, size, at }, walk) {
  const out = searching() ? 3.6 * fontSize() : size + 14;
  const gap = fontSize() * (now.known.size > 100 ? 2.1 : 1.55) / (2 * Math.PI * (radius + out));
  const named = new Set(walk ? [walk.from, ...requestsOf(walk).map(request => request.to)] : []);
  const fits = now.known.size <= Math.min(NUMBERED_MAX, .9 / gap);
  const labels = [...now.known].filter(([number]) => fits || named.has(number)).map(([number, place]) => ({ number, place, moved: place })).sort((one, other) => one.place - other.place);
  for (let pass = 0; pass < 200 && labels.length > 1; pass++) {
    labels.forEach((label, index) => {
      const next = labels[(index + 1) % labels.length];
      const lacking = Math.max(0, gap - (next.moved + (next === labels[0] ? 1 : 0) - label.moved));
      label.moved -= lacking / 2;
      next.moved += lacking / 2;
    });
  }
  for (const { number, place, moved } of labels) {
    const isNamed = named.has(number);
    if (searching()) {
      Object.assign(context, { strokeStyle: colour(isNamed ? 'dim' : 'line'), lineWidth: 1 });
      trace(context, [at(place, size), at(place, 18), at(moved, out - .8 * fontSize())].map(({ x, y }) => [x, y]));
      context.stroke();
    }
    write(context, String(number), at(moved, out).x, at(moved, out).y + 4, isNamed ? 'text' : 'dim');
  }
}

/** Draws the progress over time: for Kademlia, each responder's closeness to the key; for a broadcast, the peers reached. */
export function drawWay(walk, { context, width, height }) {
  const steps = files() ? answered() : walk?.steps ?? [];
  const [left, top, right, bottom] = [46, 40, width - 16, height - 34];
  const all = files() ? answered(whole) : walk ? whole(walk) : []; // The axes stay fixed during a replay.
  const last = Math.max(100, all.at(-1)?.[0] ?? 0);
  const most = searching() ? Math.max(8, ...all.map(step => Math.min(step[4], BITS_MAX))) : Math.max(1, files() ? now.walks.length : honest().length - 1);
  const x = ms => left + (right - left) * ms / last;
  const y = value => bottom - (bottom - top) * Math.min(value, most) / most;
  write(context, searching() ? 'Leading bits that each responder shares with the key' : files() ? 'Searches with a response' : 'Peers that have the message', 12, 20, 'dim', 'left');
  Object.assign(context, { strokeStyle: colour('line'), lineWidth: 1 });
  for (let value = 0, step = Math.max(1, Math.ceil(most / 5)); value <= most; value += step) {
    write(context, searching() && value === BITS_MAX ? `≥ ${value}` : String(value), left - 8, y(value) + 4, 'dim', 'right');
    trace(context, [[left, y(value)], [right, y(value)]]);
    context.stroke();
  }
  write(context, `${Math.round(last)} ms`, right, bottom + 22, 'dim', 'right');
  write(context, '0', left, bottom + 22, 'dim', 'left');
  let best = 0;
  const edge = steps.map((step, index) => [x(step[0]), y(best = searching() ? Math.max(best, step[4]) : index + 1)]);
  Object.assign(context, { strokeStyle: colour('accent'), lineWidth: 1.5 });
  trace(context, edge.flatMap((point, index) => steps[index].late ? [] : [[point[0], edge[Math.max(0, index - 1)][1]], point]));
  context.stroke();
  steps.forEach((step, index) => dot(context, { x: x(step[0]), y: searching() ? y(step[4]) : edge[index][1] }, 4.5, stepColour(step), step.late));
  if (!steps.length) {
    write(context, files() ? early() ? 'Searching …' : 'No search has succeeded.' : searching() ? 'No peer has responded yet.' : 'No peer has it yet.', left + 10, (top + bottom) / 2, 'dim', 'left');
  }
  $('way-alt').textContent = walk ? `${counted(steps.length, searching() || files() ? 'response' : 'step')} in ${Math.round(steps.at(-1)?.[0] ?? 0)} ms.` : '';
}

export function drawShares({ context, width, height }) {
  const { rounds } = now;
  const wide = Math.min(26, (width - 2) / Math.max(1, rounds.length));
  rounds.forEach(([, event, , wanted, , reached], index) => {
    const share = wanted ? Math.min(1, reached / wanted) : 1;
    context.fillStyle = colour(share === 1 ? 'good' : share > 0.8 ? 'warm' : 'bad');
    context.fillRect(index * wide + 1, height - 4 - (height - 20) * share, Math.max(1, wide - 2), (height - 20) * share + 2);
    if (event) {
      context.fillStyle = colour('text');
      context.fillRect(index * wide + 1, 2, Math.max(1, wide - 2), 4);
    }
  });
  $('shares-alt').textContent = rounds.length ? `${counted(rounds.length, 'round')}; the last reached ${rounds.at(-1)[5]} of ${rounds.at(-1)[3]}.` : 'No round has finished.';
}
