// The page of an overlay: peers in a ring, each lookup or message as it goes, and what rounds have reached.
import { follow, post } from './api.js';
import { theme, applyTheme, colour, hopColour, hopsAlike } from './colours.js';
import { element, table, whileOpen } from './tables.js';
import { keep, ofOverlay } from './kept.js';
import { fullScreenSwitch, inHall } from './full-screen.js';
import { SvgContext, download, fineCanvas } from './picture.js';
import { teach, begun, goesOn, choose } from './lesson.js';

const $ = id => document.getElementById(id);
const NUMBERED_MAX = 64;
const SLOWNESS = 12;

/** What was told last. */
let now = null;
/** The walk that was chosen by hand, by its number; it is followed over the rounds. */
let chosen = 0;
/** One that is shown slowly: since when, and as it was when it ended. */
let slow = null;
/** The most hops that anything has gone. */
let deepest = 1;

applyTheme(theme());

// ---- which walk is shown, and how far

const searching = () => now.overlay === 'kademlia';
/** Who looks for files: all searches of a round are one picture. */
const files = () => now.overlay === 'gnutella' || now.overlay === 'napster';
const SERVER = -1;
const serverLives = () => now.peers.some(peer => peer[0] === SERVER);
const nameOf = number => number === SERVER ? 'the server' : 'peer ' + number;

/** When the searches of this round were first seen; right after that nobody can have an answer. */
let begunMs = 0;
let begunWith = '';
const early = () => now.timeMs - begunMs < 700;

/** All searches together. */
function together() {
  const steps = now.walks.flatMap(walk => walk.steps).sort((a, b) => a[0] - b[0]);
  return now.walks.length ? { number: 0, from: null, what: 'all searches', steps, done: true, outcome: `${answered().length} of ${now.walks.length} found${early() ? ' so far' : ''}` } : null;
}

/** When each search had its first answer, one after the other. */
const answered = () => now.walks.filter(walk => walk.steps.length).map(walk => walk.steps[0]).sort((a, b) => a[0] - b[0]);

/** The way with the most hops says the most, unless one was chosen. */
function current() {
  if (files()) {
    return now.walks.find(walk => walk.number === chosen) ?? together();
  }
  const most = walk => walk.steps.reduce((hops, step) => Math.max(hops, step[3]), 0) * 1000 + walk.steps.length;
  return now.walks.find(walk => walk.number === chosen)
    ?? now.walks.reduce((best, walk) => best && most(best) >= most(walk) ? best : walk, null);
}

function shown() {
  if (!$('slow').checked) {
    slow = null;
    return [current(), Infinity];
  }
  const length = slow?.walk.steps.at(-1)?.[0] ?? 0;
  const at = slow ? (performance.now() - slow.since) / SLOWNESS : 0;
  if (!slow || at > length + 100) {
    const next = current();
    if (next?.steps.length && next !== slow?.walk && (next.done || !searching())) {
      slow = { walk: next, since: performance.now() };
      return [next, 0];
    }
  }
  return slow ? [slow.walk, at] : [current(), Infinity];
}

// ---- pictures

function canvas(id) {
  const box = $(id);
  const ratio = devicePixelRatio || 1;
  const { clientWidth: width, clientHeight: height } = box;
  if (box.width !== Math.round(width * ratio) || box.height !== Math.round(height * ratio)) {
    box.width = Math.round(width * ratio);
    box.height = Math.round(height * ratio);
  }
  const draw = box.getContext('2d');
  draw.setTransform(ratio, 0, 0, ratio, 0, 0);
  draw.clearRect(0, 0, width, height);
  return surface(draw, width, height);
}

function surface(draw, width, height) {
  draw.font = `${inHall() ? 18 : 12}px system-ui, sans-serif`;
  draw.lineCap = 'round';
  return { draw, width, height };
}

const places = new Map();
/** Where on the ring everybody was last: the dead are shown there. */
const known = new Map();

function drawRing(walk, until, { draw, width, height } = canvas('ring')) {
  const radius = Math.max(40, Math.min(width, height) / 2 - 34);
  const centre = [width / 2, height / 2];
  const at = (place, out = 0) => {
    const angle = place * 2 * Math.PI - Math.PI / 2;
    return [centre[0] + Math.cos(angle) * (radius + out), centre[1] + Math.sin(angle) * (radius + out)];
  };
  places.clear();
  now.peers.forEach(([number, place]) => places.set(number, place === null ? centre : at(place)));
  draw.strokeStyle = colour('line');
  draw.lineWidth = 1;
  draw.beginPath();
  draw.arc(...centre, radius, 0, 2 * Math.PI);
  draw.stroke();
  line(draw, now.links.map(([one, other]) => [places.get(one), places.get(other)]), colour('faint'), 0.6, 0.45);
  const steps = walk ? walk.steps.filter(step => step[0] <= until) : [];
  steps.forEach((step, index) => {
    const latest = index >= steps.length - 3 && !walk.done;
    line(draw, [[places.get(step[1]), places.get(step[2])]], stepColour(step), latest ? 2.4 : 1.4, latest ? 1 : 0.75);
  });
  const reached = new Map(steps.map(step => [step[2], step]));
  const size = now.peers.length > 200 ? 3 : inHall() ? 8 : 5;
  for (const [number, , hostile, score] of now.peers) {
    const [x, y] = places.get(number);
    draw.fillStyle = hostile ? colour('bad') : reached.has(number) ? stepColour(reached.get(number)) : score < 0 ? colour('warm') : colour('faint');
    draw.beginPath();
    if (number === SERVER) {
      continue;
    }
    if (hostile) {
      draw.rect(x - size, y - size, 2 * size, 2 * size);
    } else {
      draw.arc(x, y, size, 0, 2 * Math.PI);
    }
    draw.fill();
  }
  draw.strokeStyle = colour('dim');
  draw.lineWidth = 2;
  draw.beginPath();
  for (const [x, y] of [...known].filter(([number]) => !places.has(number)).map(([, place]) => at(place))) {
    draw.moveTo(x - size, y - size); draw.lineTo(x + size, y + size); draw.moveTo(x + size, y - size); draw.lineTo(x - size, y + size);
  }
  draw.stroke();
  if (!searching() && known.size <= Math.min(NUMBERED_MAX, radius / 3)) {
    draw.fillStyle = colour('dim');
    draw.textAlign = 'center';
    known.forEach((place, number) => draw.fillText(String(number), at(place, size + 14)[0], at(place, size + 14)[1] + 4));
  } else if (walk && places.has(walk.from)) {
    const [x, y] = places.get(walk.from);
    label(draw, [x, y < height / 2 ? y - 14 : y + 24], 'peer ' + walk.from, width);
  }
  if (now.overlay === 'napster') {
    server(draw, centre, width);
  }
  if (walk && places.has(walk.from)) {
    const [x, y] = places.get(walk.from);
    draw.strokeStyle = colour('text');
    draw.lineWidth = 2;
    draw.beginPath();
    draw.arc(x, y, size + 4, 0, 2 * Math.PI);
    draw.stroke();
  }
  if (walk?.target != null) {
    const [x, y] = at(walk.target, 12);
    draw.fillStyle = colour('warm');
    draw.beginPath();
    draw.moveTo(x, y - 7);
    draw.lineTo(x + 7, y);
    draw.lineTo(x, y + 7);
    draw.lineTo(x - 7, y);
    draw.fill();
  }
  $('ring-alt').textContent = `${now.peers.length} peers. ${walk ? describe(walk) : ''}`;
}

/** In the middle, also when it is dead: everybody still knows where it was. */
function server(draw, [x, y], width) {
  const alive = places.has(SERVER);
  draw.fillStyle = draw.strokeStyle = colour(alive ? 'blue' : 'bad');
  draw.lineWidth = 5;
  draw.beginPath();
  if (alive) {
    draw.moveTo(x, y - 16); draw.lineTo(x + 16, y); draw.lineTo(x, y + 16); draw.lineTo(x - 16, y);
    draw.fill();
  } else {
    draw.moveTo(x - 13, y - 13); draw.lineTo(x + 13, y + 13); draw.moveTo(x + 13, y - 13); draw.lineTo(x - 13, y + 13);
    draw.stroke();
  }
  label(draw, [x, y + 34], alive ? 'the server' : 'the server is dead', width);
}

function line(draw, pairs, stroke, width, alpha) {
  draw.strokeStyle = stroke;
  draw.lineWidth = width;
  draw.globalAlpha = alpha;
  draw.beginPath();
  for (const [from, to] of pairs) {
    if (from && to) {
      draw.moveTo(...from);
      draw.lineTo(...to);
    }
  }
  draw.stroke();
  draw.globalAlpha = 1;
}

function label(draw, [x, y], text, width) {
  draw.fillStyle = colour('text');
  draw.textAlign = 'center';
  const half = draw.measureText(text).width / 2 + 4;
  draw.fillText(text, Math.min(Math.max(x, half), width - half), y);
}

const stepColour = step => hopColour(step[3]);

/** Kademlia: how close to the key each answer was; a topic: how many have the message. */
function drawWay(walk, until, { draw, width, height } = canvas('way')) {
  const steps = files() ? answered() : walk?.steps ?? [];
  const visible = steps.filter(step => step[0] <= until);
  const [left, top, right, bottom] = [46, 40, width - 16, height - 34];
  const last = Math.max(100, steps.at(-1)?.[0] ?? 0);
  const most = searching() ? Math.max(8, ...steps.map(step => Math.min(step[4], 40))) : Math.max(1, files() ? now.walks.length : now.peers.filter(peer => !peer[2]).length - 1);
  const x = ms => left + (right - left) * ms / last;
  const y = value => bottom - (bottom - top) * Math.min(value, most) / most;
  draw.fillStyle = colour('dim');
  draw.textAlign = 'left';
  draw.fillText(searching() ? 'bits in common with the key' : files() ? 'searches that were answered' : 'peers that have the message', 12, 20);
  draw.textAlign = 'right';
  draw.strokeStyle = colour('line');
  draw.lineWidth = 1;
  for (let value = 0, step = Math.max(1, Math.ceil(most / 5)); value <= most; value += step) {
    draw.fillText(String(value), left - 8, y(value) + 4);
    draw.beginPath();
    draw.moveTo(left, y(value));
    draw.lineTo(right, y(value));
    draw.stroke();
  }
  draw.fillText(`${Math.round(last)} ms`, right, bottom + 22);
  draw.textAlign = 'left';
  draw.fillText('0', left, bottom + 22);
  let best = 0;
  const edge = [];
  visible.forEach((step, index) => {
    best = searching() ? Math.max(best, step[4]) : index + 1;
    edge.push([x(step[0]), y(best)]);
  });
  draw.strokeStyle = colour('accent');
  draw.lineWidth = 1.5;
  draw.beginPath();
  edge.forEach((point, index) => index ? (draw.lineTo(point[0], edge[index - 1][1]), draw.lineTo(...point)) : draw.moveTo(...point));
  draw.stroke();
  visible.forEach((step, index) => {
    draw.fillStyle = stepColour(step);
    draw.beginPath();
    draw.arc(x(step[0]), searching() ? y(step[4]) : edge[index][1], 4, 0, 2 * Math.PI);
    draw.fill();
  });
  if (!steps.length) {
    draw.fillText(files() ? early() ? 'asking …' : 'Nobody has found anything.' : 'Nobody has it yet.', left + 10, (top + bottom) / 2);
  }
  $('way-alt').textContent = walk ? `${steps.length} steps in ${Math.round(last)} ms.` : '';
}

function drawShares() {
  const { draw, width, height } = canvas('shares');
  const rounds = now.rounds;
  const wide = Math.min(26, (width - 2) / Math.max(1, rounds.length));
  rounds.forEach(([, event, , , possible, reached], index) => {
    const share = possible ? Math.min(1, reached / possible) : 1;
    draw.fillStyle = colour(share === 1 ? 'good' : share > 0.8 ? 'warm' : 'bad');
    draw.fillRect(index * wide + 1, height - 4 - (height - 20) * share, Math.max(1, wide - 2), (height - 20) * share + 2);
    if (event) {
      draw.fillStyle = colour('text');
      draw.fillRect(index * wide + 1, 2, Math.max(1, wide - 2), 4);
    }
  });
  $('shares-alt').textContent = rounds.length ? `${rounds.length === 1 ? 'One round' : `${rounds.length} rounds`}; the last reached ${rounds.at(-1)[5]} of ${rounds.at(-1)[4]}.` : 'No round is over.';
}

// ---- words

const describe = walk => files() ? `${walk.from === null ? 'Searches of this round' : `Peer ${walk.from} looks for ${walk.what}`}: ${walk.outcome || 'no answer'}.` : searching()
  ? `Peer ${walk.from} looks for ${walk.what}: ${walk.outcome || 'under way'}.`
  : `${walk.what}: ${walk.steps.length} have it.`;

function drawWalks(walk) {
  const box = $('walks');
  while (box.children.length > now.walks.length) {
    box.lastChild.remove();
  }
  now.walks.forEach((each, index) => {
    const button = box.children[index] ?? box.appendChild(element('button'));
    const hops = each.steps.reduce((most, step) => Math.max(most, step[3]), 0);
    const title = searching() || files() ? `${each.from} → ${each.what}` : each.what;
    const owners = new Set(each.steps.filter(step => step[2] !== SERVER).map(step => step[2]));
    const text = files() ? owners.size ? `${owners.size === 1 ? 'peer' : 'peers'} ${[...owners].slice(0, 5).join(', ')} · ${Math.round(each.steps[0][0])} ms` : early() ? 'asking …' : 'no answer' : searching()
      ? `${each.outcome || 'asking'} · ${hops} ${hops === 1 ? 'hop' : 'hops'} · ${Math.round(each.steps.at(-1)?.[0] ?? 0)} ms`
      : `${each.steps.length} have it · ${Math.round(each.steps.at(-1)?.[0] ?? 0)} ms`;
    if (button.dataset.text !== title + text) {
      button.dataset.text = title + text;
      button.type = 'button';
      button.replaceChildren(title, element('small', text));
    }
    button.onclick = () => { chosen = chosen === each.number ? 0 : each.number; slow = null; draw(); };
    button.setAttribute('aria-pressed', String(each.number === walk?.number));
  });
}

function head() {
  const chip = (...parts) => {
    const made = element('span', '', 'chip');
    made.append(...parts);
    return made;
  };
  const hostile = now.peers.filter(peer => peer[2]).length;
  $('title').textContent = now.overlay;
  $('run').replaceChildren(
    chip(element('b', now.world), ' world'), chip(element('b', String(now.peers.filter(peer => peer[0] !== SERVER).length - hostile)), ' peers'),
    ...(hostile ? [chip(element('b', String(hostile)), ' hostile')] : []),
    ...(now.cut ? [chip(element('b', 'partition'))] : []), chip(`${(now.timeMs / 1000).toFixed(1)} s`));
  $('walks-title').textContent = files() ? 'Searches of this round' : searching() ? 'Lookups of this round' : 'Message of this round';
  const hosts = searching() || now.overlay === 'gossipsub';
  $('keep').hidden = $('compare').hidden = searching() || files();
  $('kill-server').hidden = now.overlay !== 'napster';
  $('kill-server').disabled = !serverLives();
  document.querySelectorAll('[data-hosts]').forEach(button => { button.disabled = !hosts; });
}

let legendTold = '';

function legend() {
  const hops = hopsAlike(Array.from({ length: deepest }, (none, index) => index + 1)).map(({ name, style }) => [style, name]);
  const entries = [
    ...now.overlay === 'napster' ? [[hopColour(1), 'asks the server'], [hopColour(2), 'has what was looked for']] : hops,
    [colour('faint'), now.overlay !== 'napster' ? searching() || files() ? 'has not answered' : 'not yet' : serverLives() ? 'logged in at the server' : 'knows nobody to ask'],
    ...now.overlay === 'gossipsub' ? [[colour('warm'), 'negative score']] : [],
    ...searching() ? [[colour('warm'), 'the key', 'diamond']] : [],
    ...now.peers.some(peer => peer[2]) ? [[colour('bad'), 'hostile', '']] : [],
    ...known.size > now.peers.filter(peer => peer[0] !== SERVER).length ? [[colour('dim'), 'dead', 'cross']] : [],
  ];
  if (String(entries) !== legendTold) {
    legendTold = String(entries);
    $('legend').replaceChildren(...entries.map(([style, text, shape = 'round']) => {
      const made = element('span', text);
      const key = element('i', '', 'key ' + shape);
      key.style.background = style;
      made.prepend(key);
      return made;
    }));
  }
}

const fillSteps = whileOpen($('steps'), () => {
  const walk = current();
  return table(walk ? describe(walk) : 'Nothing is under way', [
    ['after ms', step => step[0].toFixed(1), true], [searching() || files() ? 'asked by' : 'from', step => nameOf(step[1])],
    [searching() || files() ? 'answered' : 'to', step => nameOf(step[2])], ...(searching() ? [['hops', step => step[3], true], ['bits', step => step[4], true]] : []),
  ], walk?.steps ?? []);
});

let roundsTold = '';

function drawRounds() {
  const told = now.rounds.length ? `${now.rounds.at(-1)[0]}` : '';
  if (told !== roundsTold) {
    roundsTold = told;
    const rounds = now.rounds.toReversed();
    const made = table('Finished; reached of what could be', [
      ['round', round => round[0], true], ['reached', round => `${round[5]} of ${round[4]}`, true], ...(now.overlay === 'gossipsub' ? [] : [['hops', round => round[6], true]]),
      ['messages', round => round[9], true], ['last ms', round => round[8] == null ? '–' : Math.round(round[8]), true],
    ], rounds);
    // What happened before a round stands below it.
    [...made.tBodies[0].rows].forEach((row, index) => {
      if (rounds[index][1]) {
        const cell = made.tBodies[0].insertRow(row.sectionRowIndex + 1).insertCell();
        Object.assign(cell, { colSpan: row.cells.length, className: 'happened', textContent: rounds[index][1] });
      }
    });
    $('rounds').replaceChildren(made);
  }
}

function draw() {
  if (!now) {
    return;
  }
  const [walk, until] = shown();
  drawRing(walk, until);
  drawWay(walk, until);
  drawShares();
  drawWalks(walk);
  $('now').textContent = walk ? describe(walk) : '';
}

// ---- what comes in, and what is asked for

/** Where peers stand by their numbers, the dead move along when others join. */
function remember() {
  const living = now.peers.filter(([, place]) => place !== null);
  const [last, lastPlace] = living.at(-1) ?? [0, 0];
  if (!searching() && last > 0) {
    known.forEach((place, number) => known.set(number, number * lastPlace / last));
  }
  living.forEach(([number, place]) => known.set(number, place));
  const alive = new Set(living.map(([number]) => number));
  [...known.keys()].filter(number => !alive.has(number)).slice(0, -NUMBERED_MAX).forEach(number => known.delete(number));
  deepest = now.walks.reduce((most, walk) => walk.steps.reduce((hops, step) => Math.max(hops, step[3]), most), deepest);
}

function take(event) {
  if (event.type !== 'overlay') {
    location.reload(); // A testbed has taken its place, which has a page of its own.
    return;
  }
  const before = now;
  now = event;
  if (before?.overlay !== now.overlay) {
    chosen = 0;
    slow = null;
  }
  const anew = before?.scenario !== now.scenario || now.timeMs < before.timeMs;
  if (anew || before.overlay !== now.overlay) {
    known.clear();
    deepest = 1;
  }
  remember();
  legend();
  if (anew) {
    $('learn').hidden = !now.scenario;
    begun(now.scenario);
  }
  goesOn();
  const asked = now.walks.map(walk => `${walk.from} ${walk.what}`).join();
  if (asked !== begunWith) {
    begunWith = asked;
    begunMs = now.timeMs;
  }
  head();
  drawRounds();
  fillSteps();
  draw();
}

let toasts = 0;

function toast(text, ok = true) {
  const box = $('toast');
  box.textContent = text;
  box.className = ok ? 'toast' : 'toast no';
  box.hidden = false;
  if (box.matches(':popover-open')) {
    box.hidePopover();
  }
  box.showPopover(); // Above a dialog, too.
  const mine = ++toasts;
  setTimeout(() => { box.hidden = mine === toasts || box.hidden; }, 4000);
}

async function send(command, quietly = false) {
  try {
    const answer = await post('/api/control', { command });
    if (!quietly || !answer.ok) {
      toast(answer.text, answer.ok);
    }
    return answer;
  } catch (problem) {
    toast(problem.message, false);
    return { ok: false, text: problem.message };
  }
}
teach({ send: command => send(command, true), toast });
document.querySelectorAll('[data-close]').forEach(button => button.addEventListener('click', () => button.closest('dialog').close()));

/** The message of this round with its way, to be compared with others. */
$('keep').addEventListener('click', () => {
  if (!current()) {
    toast('There is no message yet.', false);
    return;
  }
  keep(ofOverlay(now, current()));
  toast('Kept. Compare it with another one.');
});
document.querySelectorAll('[data-line]').forEach(button => button.addEventListener('click', () => send(button.dataset.line)));
$('form').addEventListener('submit', event => {
  event.preventDefault();
  if ($('line').value.trim()) {
    send($('line').value);
    $('line').value = '';
  }
});

/** Both pictures as they are now, a file each. */
function save(asText) {
  for (const [id, paint] of now ? [['ring', drawRing], ['way', drawWay]] : []) {
    const { clientWidth: width, clientHeight: height } = $(id);
    const name = `starling-${now.overlay}-${id}-${(now.timeMs / 1000).toFixed(1)}s`;
    const [fine, context] = asText ? [null, new SvgContext(width, height, colour('ground'))] : fineCanvas(width, height, colour('ground'));
    context.setTransform(2, 0, 0, 2, 0, 0);
    paint(...shown(), surface(context, width, height));
    if (asText) {
      download(name + '.svg', context.toString(), 'image/svg+xml');
    } else {
      fine.toBlob(blob => download(name + '.png', blob), 'image/png');
    }
  }
}

const fullScreen = fullScreenSwitch(draw);
$('hall').addEventListener('click', () => $('dialog-hall').showModal());
$('full').addEventListener('click', () => { $('dialog-hall').close(); fullScreen(); });
$('save-svg').addEventListener('click', () => save(true));
$('save-png').addEventListener('click', () => save(false));

function otherTheme() {
  const other = document.documentElement.dataset.theme === 'light' ? 'dark' : 'light';
  localStorage.setItem('starling-theme', other);
  applyTheme(other);
  if (now) {
    legend();
  }
  draw();
}

$('theme').addEventListener('click', otherTheme);
document.addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, dialog')) {
    return;
  }
  if (event.key === 'l' && !$('learn').hidden) {
    choose();
  } else if (event.key === 't') {
    otherTheme();
  } else if (event.key === 'f') {
    fullScreen();
  }
});
addEventListener('resize', draw);
$('slow').addEventListener('change', draw);
$('ring').addEventListener('pointermove', event => {
  const near = now?.peers.find(([number]) => {
    const [x, y] = places.get(number) ?? [-99, -99];
    return Math.hypot(x - event.offsetX, y - event.offsetY) < 9;
  });
  $('hover').hidden = !near;
  if (near) {
    const score = near[3] == null ? '' : `\nscore ${near[3].toFixed(2)}`;
    $('hover').textContent = `${nameOf(near[0])}${near[2] ? ', hostile' : ''}${score}`;
    $('hover').style.left = `${Math.min(event.offsetX + 14, $('ring').clientWidth - 120)}px`;
    $('hover').style.top = `${event.offsetY + 10}px`;
  }
});

(function slowly() {
  if (slow || $('slow').checked) {
    draw();
  }
  requestAnimationFrame(slowly);
})();

follow(take, state => {
  $('connection').className = state === 'on' ? 'dot on' : 'dot off';
  $('connection').textContent = { on: 'live', off: 'reconnecting', ended: 'the testbed has ended', refused: 'wrong token: open the printed address' }[state];
});
