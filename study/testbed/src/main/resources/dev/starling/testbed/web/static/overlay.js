// The overlay page: the peers on a ring, the progress of each lookup or message, and the coverage of the rounds.
import { follow, post, look, looked, isSaved, reloadOnce, markChanged } from './api.js';
import { theme, applyTheme, colour, hopColour, hopsAlike } from './colours.js';
import { element, table, whileOpen } from './tables.js';
import { keep, ofOverlay } from './kept.js';
import { fullScreenSwitch } from './full-screen.js';
import { SvgContext, download, fineCanvas } from './picture.js';
import { teach, begun, goesOn, choose } from './lesson.js';
import { toast } from './toast.js';
import { asOverlayPage } from './saved.js';
import { SERVER, now, show, within, searching, files, serverLives, nameOf, early, whole, walkOf, describe, placesOf } from './overlay-shown.js';
import { places, surface, drawRing, drawWay, drawShares } from './overlay-paint.js';
import { bucketTable, requestTable } from './overlay-kademlia.js';
import * as timeline from './overlay-timeline.js';
import { browserStorage, rememberControls } from './storage.js';

const $ = id => document.getElementById(id);
const SLOWNESS = 12;

/** The latest picture. */
let live = null;
/** The number of the walk that the user selected. The selection persists across rounds. */
let chosen = Number(looked.trace) || 0;
/** The completed walk that is shown in slow motion, and the start of its playback. */
let slow = null;
/** The highest hop count so far. */
let deepest = 1;
/** Whether the testbed no longer accepts commands. */
let ended = false;
let later;

applyTheme(theme());

// ---- which walk is shown, and how far

const current = () => walkOf(chosen);

function chooseWalk(number) {
  chosen = number;
  slow = null;
  look({ trace: number || null });
}

/** Returns the walk to draw, the time up to which to draw it, and its picture. */
function shown() {
  if (!$('slow').checked || timeline.isPast()) {
    slow = null;
    return [current(), Infinity, now];
  }
  const length = slow?.walk.steps.at(-1)?.[0] ?? 0;
  const at = slow ? (performance.now() - slow.since) / SLOWNESS : 0;
  if (!slow || at > length + 100) {
    // A lookup reports its own end, whereas a message or file search ends with its round.
    const round = searching() || timeline.lastRound()?.overlay !== now.overlay ? null : timeline.lastRound();
    const next = round ? within(round, current) : searching() && current()?.done ? current() : null;
    if (next && (round ? round !== slow?.round : next.steps.length && next !== slow?.walk)) {
      slow = { walk: next, round, since: performance.now() };
      return [next, 0, round ?? now];
    }
  }
  return slow ? [slow.walk, at, slow.round ?? now] : [current(), Infinity, now];
}

// ---- text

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
    const text = files() ? owners.size ? `${owners.size === 1 ? 'peer' : 'peers'} ${[...owners].slice(0, 5).join(', ')} · ${Math.round(each.steps[0][0])} ms` : early() ? 'searching …' : 'no response' : searching()
      ? `${each.outcome || 'in progress'} · ${hops} ${hops === 1 ? 'hop' : 'hops'} · ${Math.round(each.steps.at(-1)?.[0] ?? 0)} ms`
      : `received by ${each.steps.length} · ${Math.round(each.steps.at(-1)?.[0] ?? 0)} ms`;
    if (button.dataset.text !== title + text) {
      button.dataset.text = title + text;
      button.type = 'button';
      button.replaceChildren(title, element('small', text));
    }
    button.onclick = () => { chooseWalk(chosen === each.number ? 0 : each.number); render(); };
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
    ...(now.cut ? [chip(element('b', now.cut.length > 60 ? now.cut.slice(0, 60) + ' …' : now.cut))] : []), chip(`${(now.timeMs / 1000).toFixed(1)} s`));
  $('walks-title').textContent = files() ? 'Searches of this round' : searching() ? 'Lookups of this round' : 'Message of this round';
  $('keep').hidden = $('compare').hidden = searching() || files();
}

/** Enables the controls for the live state, because commands always apply to the present. */
function offer() {
  const hosts = live.overlay === 'kademlia' || live.overlay === 'gossipsub';
  document.querySelectorAll('[data-line], #form > *').forEach(control => { control.disabled = ended || 'hosts' in control.dataset && !hosts; });
  $('kill-server').hidden = live.overlay !== 'napster';
  $('kill-server').disabled ||= !live.peers.some(peer => peer[0] === SERVER);
}

let legendTold = '';

function legend() {
  const hops = hopsAlike(Array.from({ length: deepest }, (none, index) => index + 1)).map(({ name, style }) => [style, name]);
  const entries = [
    ...current()?.from != null ? [[colour('text'), searching() || files() ? 'requester' : 'publisher']] : [],
    ...now.overlay === 'napster' ? [[hopColour(1), 'request to the server', 'stroke'], [hopColour(2), 'has the file']] : now.overlay === 'gossipsub' ? [[hopColour(1), 'has the message']] : hops,
    [colour('faint'), now.overlay !== 'napster' ? searching() ? 'not queried, or no response' : files() ? 'no match' : 'not reached yet' : serverLives() ? 'logged in at the server' : 'has no server to ask'],
    ...now.overlay === 'gossipsub' ? [[colour('warm'), 'negative score']] : [],
    ...searching() ? [[colour('warm'), 'key', 'diamond'], [colour('blue'), 'in the requester’s routing table', 'outline'], [colour('blue'), 'range of a bucket', 'stroke'], [colour('dim'), 'arrow: referral', 'stroke']] : [],
    ...now.peers.some(peer => peer[2]) ? [[colour('bad'), 'attacker', '']] : [],
    ...now.known.size > now.peers.filter(peer => peer[0] !== SERVER).length ? [[colour('dim'), 'killed', 'cross']] : [],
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
  return walk?.requests ? requestTable(describe(walk), walk) : table(walk ? describe(walk) : 'Nothing is in progress', [
    ['After (ms)', step => step[0].toFixed(1), true], [searching() || files() ? 'Requester' : 'From', step => nameOf(step[1])],
    [searching() || files() ? 'Responder' : 'To', step => nameOf(step[2])],
  ], walk?.steps ?? []);
});

let roundsTold = '';

function drawRounds() {
  const told = now.rounds.length ? `${now.rounds.at(-1)[0]}` : '';
  if (told !== roundsTold) {
    roundsTold = told;
    const rounds = now.rounds.toReversed();
    const made = table('Success rate of the finished rounds', [
      ['Round', round => round[0], true], ['Success', round => `${round[5]} of ${round[4]}`, true], ...(now.overlay === 'gossipsub' ? [] : [['Hops', round => round[6], true]]),
      ['Messages', round => round[9], true], ['Slowest', round => round[8] == null ? '–' : Math.round(round[8]) + ' ms', true],
    ], rounds);
    // The events before a round are listed below it.
    [...made.tBodies[0].rows].forEach((row, index) => {
      if (rounds[index][1]) {
        const cell = made.tBodies[0].insertRow(row.sectionRowIndex + 1).insertCell();
        Object.assign(cell, { colSpan: row.cells.length, className: 'happened', textContent: rounds[index][1] });
      }
    });
    $('rounds').replaceChildren(made);
  }
}

let routingShown = '';

/** Shows the routing table of a Kademlia lookup's requester. */
function drawRouting(walk) {
  $('routing').hidden = $('xor').hidden = !searching();
  const key = walk?.requests && now.known.has(walk.from) ? `${walk.from}: ${walk.contacts}` : '';
  if (key !== routingShown) {
    routingShown = key;
    $('buckets').replaceChildren(...(key ? [bucketTable(walk)] : []));
  }
  $('routing-title').textContent = key ? `Routing table of peer ${walk.from}` : 'Routing table';
}

function draw() {
  if (!now) {
    return;
  }
  const [walk, until, picture] = shown();
  within(picture, () => {
    drawRing(walk, until);
    drawWay(walk, until);
    drawRouting(walk);
    $('now').textContent = walk ? describe({ ...walk, steps: walk.steps.filter(step => step[0] <= until) }) : '';
  });
  drawShares();
  drawWalks(walk);
}

// ---- events and user input

/** Renders the time selected on the timeline, or the present. */
function render() {
  if (!live) {
    return;
  }
  const before = now;
  show(timeline.moment() ?? { ...live, known: placesOf(live, timeline.lastRound()) });
  deepest = now.walks.reduce((most, walk) => whole(walk).reduce((hops, step) => Math.max(hops, step[3]), most), before?.overlay === now.overlay ? deepest : 1);
  legend();
  head();
  drawRounds();
  fillSteps();
  draw();
  // Refresh the table later, in case the last change was throttled and no other follows.
  clearTimeout(later);
  later = setTimeout(fillSteps, 1100);
}

const asked = picture => picture.walks.map(walk => `${walk.from} ${walk.what}`).join();

function take(event) {
  if (event.type !== 'overlay') {
    look({ trace: null, time: null });
    reloadOnce(); // A testbed, which has its own page, has replaced the overlay.
    return;
  }
  const before = live;
  const restarted = before?.scenario !== event.scenario || event.timeMs < before.timeMs;
  // A round's start time is taken from the first picture that shows it.
  live = { beganMs: !restarted && asked(event) === asked(before) ? before.beganMs : event.timeMs, ...event };
  if (before && (restarted || before.overlay !== live.overlay)) {
    chooseWalk(0);
  }
  if (restarted) {
    $('learn').hidden = !live.scenario;
    begun(live.scenario);
  }
  goesOn();
  offer();
  timeline.goesOn(live, restarted && before !== null);
  if (!timeline.isPast()) {
    render();
  }
}

async function send(command, quietly = false) {
  timeline.toNow();
  if (!quietly) {
    markChanged();
    toast(`${command}: runs when this round ends …`, true, 60_000);
  }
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

/** Saves the message of the displayed or last completed round for comparison. */
$('keep').addEventListener('click', () => {
  const round = timeline.wholeRound();
  if (round?.overlay !== now.overlay || !round.walks.length) {
    toast('No round of this overlay has finished yet.', false);
    return;
  }
  keep(ofOverlay(round, round.walks[0]));
  toast('Saved. Choose Compare to see it beside another one.');
});
document.querySelectorAll('[data-line]').forEach(button => button.addEventListener('click', () => send(button.dataset.line)));
$('form').addEventListener('submit', event => {
  event.preventDefault();
  if ($('line').value.trim()) {
    send($('line').value);
    $('line').value = '';
  }
});

/** Exports both pictures, one file each. */
function save(asText) {
  for (const [id, paint] of now ? [['ring', drawRing], ['way', drawWay]] : []) {
    const { clientWidth: width, clientHeight: height } = $(id);
    const name = `starling-${now.overlay}-${id}-${(now.timeMs / 1000).toFixed(1)}s`;
    const [fine, context] = asText ? [null, new SvgContext(width, height, colour('ground'))] : fineCanvas(width, height, colour('ground'));
    context.setTransform(2, 0, 0, 2, 0, 0);
    const [walk, until, picture] = shown();
    within(picture, () => paint(walk, until, surface(context, width, height)));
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
$('save-page').addEventListener('click', async () => {
  $('save-page').disabled = true;
  try {
    download(`starling-${live.overlay}-${(live.timeMs / 1000).toFixed(1)}s.html`, await asOverlayPage(), 'text/html');
  } catch (problem) {
    toast(problem.message, false);
  } finally {
    $('save-page').disabled = false;
  }
});

function otherTheme() {
  const other = document.documentElement.dataset.theme === 'light' ? 'dark' : 'light';
  browserStorage.setItem('starling-theme', other);
  applyTheme(other);
  render();
}

$('theme').addEventListener('click', otherTheme);
const KEYS = {
  l: () => $('learn').hidden || choose(), t: otherTheme, f: fullScreen,
  p: timeline.togglePause, v: timeline.play, e: timeline.toNow, '[': () => timeline.jump(-1), ']': () => timeline.jump(1),
};
document.addEventListener('keydown', event => {
  if (!event.ctrlKey && !event.metaKey && !event.altKey && !event.target.closest('#line, select, dialog[open]')) {
    KEYS[event.key]?.();
  }
});
addEventListener('resize', draw);
$('slow').addEventListener('change', draw);

function hover(event) {
  const near = now?.peers.find(([number]) => {
    const [x, y] = places.get(number) ?? [-99, -99];
    return Math.hypot(x - event.offsetX, y - event.offsetY) < (event.pointerType === 'touch' ? 18 : 9);
  });
  $('hover').hidden = !near;
  if (near) {
    const score = near[3] == null ? '' : `\nscore ${near[3].toFixed(2)}`;
    $('hover').textContent = `${nameOf(near[0])}${near[2] ? ', hostile' : ''}${score}`;
    $('hover').style.left = `${Math.min(event.offsetX + 14, $('ring').clientWidth - 120)}px`;
    $('hover').style.top = `${event.offsetY + 10}px`;
  }
}
$('ring').addEventListener('pointermove', hover);
$('ring').addEventListener('pointerdown', hover);

(function slowly() {
  if (slow || $('slow').checked) {
    draw();
  }
  requestAnimationFrame(slowly);
})();

timeline.begin(render);
rememberControls('slow', 'tl-speed');
follow(take, state => {
  ended = state === 'ended' || state === 'refused';
  document.body.classList.toggle('ended', ended);
  document.body.classList.toggle('saved', isSaved);
  $('connection').className = state === 'on' || isSaved ? 'dot on' : 'dot off';
  $('connection').textContent = { on: 'live', off: 'reconnecting', silent: 'not responding', ended: 'the testbed has ended', failed: 'error in this page: reload it', refused: 'no token', saved: 'a saved run' }[state];
  if (live) {
    offer();
  }
});
