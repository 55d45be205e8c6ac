// The overlay panel: the peers on a ring, the progress of each lookup or message, and the coverage of the rounds.
import { get, look, looked, isSaved } from './api.js';
import { colour, hopColour, hopBands } from './colours.js';
import { keep, ofOverlay } from './kept.js';
import { bucketTable, requestTable, withLateResponses } from './overlay-kademlia.js';
import { places, drawRing, drawWay, drawShares } from './overlay-paint.js';
import { lastRound, wholeRound, walkAt, moment, readRounds, offerRounds } from './overlay-rounds.js';
import { SERVER, now, deepest, show, within, searching, files, serverLives, nameOf, early, inTime, honest, received, walkOf, describe, placesOf } from './overlay-shown.js';
import { $, button, cleared, fill, onClick, showChips, showHover, showLegend, toast } from './parts.js';
import { run, send as sendCommand, hasEnded, markChanged, isTimeCommand } from './run.js';
import { rememberControls } from './storage.js';
import { counted, element, table } from './tables.js';
import * as timeline from './timeline.js';

const SLOWNESS = 12;
/** The latest picture. */
let live = null;
/** The number of the walk that the user selected. The selection persists across rounds. */
let chosen = Number(looked.trace) || 0;
/** The completed walk that is shown in slow motion, its picture, and the start of its playback. */
let slow = null;

const current = () => walkOf(chosen);

function chooseWalk(number) {
  chosen = number;
  slow = null;
  look({ trace: number || null });
}

/** Returns the walk to draw and its picture. In slow motion, that is an earlier walk. */
function shown() {
  if (!$('slow').checked || timeline.isPast()) {
    slow = null;
    return [current(), now];
  }
  const atMs = () => (performance.now() - slow.since) / SLOWNESS;
  const round = lastRound()?.overlay === now.overlay ? lastRound() : null;
  if (round && (!slow || round !== slow.round && atMs() > (slow.walk?.steps.at(-1)?.[0] ?? 0) + 100)) {
    slow = { walk: within(round, current), round, since: performance.now() };
  }
  if (!slow?.walk) {
    return [current(), now];
  }
  const picture = { ...slow.round, over: false, timeMs: slow.round.beganMs + atMs(), walks: slow.round.walks.map(walk => walkAt(walk, atMs())) };
  return [within(picture, () => walkOf(slow.walk.number)), picture];
}

function summary(walk) {
  const steps = inTime(walk);
  const ms = step => `${Math.round(step?.[0] ?? 0)} ms`;
  if (files()) {
    const owners = [...new Set(steps.map(step => step[2]))].filter(peer => peer !== SERVER);
    const more = owners.length > 5 ? ` and ${owners.length - 5} more` : '';
    return owners.length ? `${owners.length === 1 ? 'peer' : 'peers'} ${owners.slice(0, 5).join(', ')}${more} · ${ms(steps[0])}` : early() ? 'searching …' : 'no response';
  }
  return `${searching() ? `${walk.outcome || 'in progress'} · ${counted(Math.max(0, ...steps.map(step => step[3])), 'hop')}` : received(walk)} · ${ms(steps.at(-1))}`;
}

/** Lists the walks. The buttons are reused, so that they keep the focus. */
function drawWalks(walk) {
  const box = $('walks');
  [...box.children].slice(now.walks.length).forEach(each => each.remove());
  now.walks.forEach((each, index) => {
    const made = box.children[index] ?? box.appendChild(button(''));
    const texts = [searching() || files() ? `${each.from} → ${each.what}` : each.what, summary(each)];
    fill(made, texts, () => [texts[0], element('small', texts[1])]);
    made.onclick = () => { chooseWalk(chosen === each.number ? 0 : each.number); redraw(); };
    made.ariaPressed = String(each.number === walk?.number);
  });
}

function head() {
  const hostile = now.peers.filter(peer => peer[2]).length;
  fill($('title'), now.overlay);
  showChips([
    ['', now.world, ' world'], ['random seed ', run.seed], ['', honest().length, ' peers'], ...hostile ? [['', hostile, ' hostile']] : [],
    ...now.cut ? [['', now.cut.length > 30 ? now.cut.slice(0, 30) + ' …' : now.cut]] : []]);
  fill($('walks-title'), files() ? 'Searches of this round' : searching() ? 'Lookups of this round' : 'Message of this round');
  $('keep').hidden = searching() || files();
  $('routing').hidden = $('xor').hidden = !searching();
}

/** Enables the controls for the live state, because commands always apply to the present. */
function offer() {
  const hosts = live.overlay === 'kademlia' || live.overlay === 'gossipsub';
  document.querySelectorAll('[data-line]').forEach(control => { control.disabled = hasEnded() || 'hosts' in control.dataset && !hosts; });
  $('kill-server').hidden = live.overlay !== 'napster';
  $('kill-server').disabled ||= !live.peers.some(peer => peer[0] === SERVER);
  $('hold').disabled = !lastRound();
  $('hold').ariaPressed = String(timeline.isPast());
}

function legend(walk) {
  const entry = (name, shade, shape) => ({ name, style: colour(shade), shape });
  const idle = searching() ? 'not queried, or no response' : now.overlay === 'napster' ? serverLives() ? 'logged in at the server' : 'has no server to ask' : files() ? 'no match' : 'not reached yet';
  showLegend([
    ...walk?.from != null ? [entry(searching() || files() ? 'requester' : 'publisher', 'text')] : [],
    ...now.overlay === 'napster' ? [{ name: 'request to the server', style: hopColour(1), shape: 'stroke' }, { name: 'has the file', style: hopColour(2) }]
      : now.overlay === 'gossipsub' ? [{ name: 'has the message', style: hopColour(1) }, entry('negative score', 'warm')] : hopBands(deepest),
    ...searching() ? [entry('hollow: responded after the lookup had ended', 'hop-1', 'outline')] : [], entry(idle, 'faint'),
    ...searching() ? [entry('key', 'warm', 'diamond'), entry('in the requester’s routing table', 'blue', 'outline'), entry('range of a bucket', 'blue', 'stroke'), entry('arrow: referral', 'dim', 'stroke')] : [],
    ...now.peers.some(peer => peer[2]) ? [entry('attacker', 'bad', 'square')] : [],
    ...now.known.size > now.peers.filter(peer => peer[0] !== SERVER).length ? [entry('killed', 'dim', 'cross')] : [],
  ]);
}

const stepTable = walk => walk?.requests ? requestTable(describe(walk), walk) : table(walk ? describe(walk) : 'Nothing is in progress', [
  ['After (ms)', step => step[0].toFixed(1), true], [searching() || files() ? 'Requester' : 'From', step => nameOf(step[1])],
  [searching() || files() ? 'Responder' : 'To', step => nameOf(step[2])],
], walk?.steps ?? []);

function roundTable() {
  const rounds = now.rounds.toReversed();
  const made = table('Success rate of the finished rounds', [
    ['Round', round => round[0], true], ['Success', round => `${round[5]} of ${round[3]}`, true], ...(now.overlay === 'gossipsub' ? [] : [['Hops', round => round[6], true]]),
    ['Messages', round => round[9], true], ['Slowest', round => round[8] == null ? '–' : Math.round(round[8]) + ' ms', true],
  ], rounds);
  // The events before a round are listed below it, and so are the targets that no protocol could have reached.
  [...made.tBodies[0].rows].forEach((row, index) => {
    const [, happened, , wanted, possible] = rounds[index];
    const remark = [happened, possible < wanted && `${wanted - possible} of ${wanted} could not succeed`].filter(Boolean).join('; ');
    if (remark) {
      const cell = made.tBodies[0].insertRow(row.sectionRowIndex + 1).insertCell();
      Object.assign(cell, { colSpan: row.cells.length, className: 'happened', textContent: remark });
    }
  });
  return made;
}

/** Draws the pictures, the tables and the texts from one walk and one picture, so that they agree. */
function draw() {
  const [walk, picture] = shown();
  within(picture, () => {
    head();
    legend(walk);
    drawRing(walk, cleared($('ring')));
    drawWay(walk, cleared($('way')));
    drawWalks(walk);
    fill($('now'), walk ? describe(walk) : '');
    const hasBuckets = walk?.requests && now.known.has(walk.from);
    fill($('routing-title'), hasBuckets ? `Routing table of peer ${walk.from}` : 'Routing table');
    fill($('buckets'), [walk?.from, walk?.contacts, now.known.size], () => hasBuckets ? [bucketTable(walk)] : []);
    if ($('steps').parentElement.open) {
      const sent = walk?.requests?.filter(request => !(request[2] > walk.untilMs)).length;
      fill($('steps'), [$('now').textContent, walk?.steps.length, walk?.steps[0], sent], () => [stepTable(walk)]);
    }
  });
  drawShares(cleared($('shares')));
  fill($('rounds'), [live.run, now.rounds.at(-1)], () => [roundTable()]);
}

export function redraw() {
  if (live) {
    show(timeline.isPast() ? moment() : { ...live, known: placesOf(live, lastRound()) });
    offer();
    draw();
  }
}

const asked = picture => picture.walks.map(walk => `${walk.from} ${walk.what}`).join();

export const EVENTS = ['overlay'];
export const runShown = () => live?.run;

export function take(event) {
  const before = live;
  const restarted = before !== null && before.run !== event.run;
  // A round's start time is taken from the first picture that shows it.
  live = { beganMs: before && !restarted && asked(event) === asked(before) ? before.beganMs : event.timeMs, ...withLateResponses(event) };
  if (restarted || before && before.overlay !== live.overlay) {
    chooseWalk(0);
  }
  if (restarted) {
    look({ time: null });
  }
  readRounds(live, restarted).then(() => isSaved && redraw());
  timeline.isPast() ? offer() : redraw();
}

export async function send(command, isStep = false) {
  const announces = !isStep && !isTimeCommand(command);
  if (announces) {
    markChanged();
    toast(`${command}: runs when this round ends${run.clock?.paused ? ', so resume the run' : ''} …`, true, 60_000);
  }
  const answer = await sendCommand(command);
  if (announces) {
    toast(answer.text, answer.ok);
  }
  return answer;
}

export const pictures = () => [['ring', drawRing], ['way', drawWay]].map(([id, paint]) => {
  const { clientWidth: width, clientHeight: height } = $(id);
  const [walk, picture] = shown();
  return { name: `${now.overlay}-${id}`, width, height, paint: context => within(picture, () => paint(walk, { context, width, height })) };
});

/** Returns the run up to its last finished round. */
export async function save() {
  const kept = await get('/api/rounds');
  if (!kept.rounds.length) {
    throw new Error('No round has finished yet.');
  }
  return { event: { ...kept.rounds.at(-1), type: 'overlay', run: live.run, over: true, rounds: kept.rounds.map(round => round.rounds[0]) }, answers: { '/api/rounds': kept } };
}

/** Saves the message of the displayed or last finished round for comparison. */
function keepRound() {
  const round = wholeRound();
  if (round?.overlay !== now.overlay || !round.walks.length) {
    throw new Error('No round of this overlay has finished yet.');
  }
  keep(ofOverlay(round));
  toast(`Saved the message of round ${round.rounds[0][0]}. Choose Compare to see it beside another one.`);
}

const hold = () => timeline.isPast() ? timeline.returnToNow() : timeline.goTo(Infinity);

export const KEYS = [['p', 'hold the last finished round, or return to the present', hold]];

function hover(event) {
  const reach = event.pointerType === 'touch' ? 18 : 9;
  const [number, , hostile, score] = now?.peers.find(([each]) => places.has(each) && Math.hypot(places.get(each).x - event.offsetX, places.get(each).y - event.offsetY) < reach) ?? [];
  showHover($('hover'), event, number !== undefined && `${nameOf(number)}${hostile ? ', hostile' : ''}${score == null ? '' : `\nscore ${score.toFixed(2)}`}`);
}

onClick({ keep: keepRound, hold });
document.querySelectorAll('[data-line]').forEach(each => each.addEventListener('click', () => send(each.dataset.line)));
$('ring').addEventListener('pointermove', hover);
$('ring').addEventListener('pointerdown', hover);
$('slow').addEventListener('change', redraw);
$('steps').parentElement.addEventListener('toggle', redraw);
new ResizeObserver(() => requestAnimationFrame(redraw)).observe($('way'));
offerRounds(redraw);
rememberControls('slow');

(function slowly() {
  if (live && $('slow').checked) {
    draw();
  }
  requestAnimationFrame(slowly);
})();
