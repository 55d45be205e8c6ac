// The page of a compute job: one square per input, the workers and their trust, and disputed results.
import { follow, get } from './api.js';
import { theme, applyTheme, colour } from './colours.js';
import { element, table, whileOpen } from './tables.js';
import { browserStorage } from './storage.js';

const $ = id => document.getElementById(id);
const OWN = 'here';
const GAP = 1;

/** The colour and label of each stage, by its code letter. */
const STAGES = {
  w: ['line', 'queued'],
  l: ['blue', 'running'],
  a: ['violet', 'awaiting confirmation'],
  x: ['warm', 'disputed'],
  d: ['accent', 'done'],
  g: ['bad', 'failed'],
};

/** The latest state. */
let now = null;
/** The time and progress at the first event, from which the rate is computed. */
let first = null;
/** The worker whose inputs are highlighted. */
let marked = '';
let grid = { columns: 1, size: 1, left: 0, top: 0 };

applyTheme(theme());

const whom = peer => peer === OWN ? 'this computer' : '…' + peer.slice(-8);
const count = (number, one, many = one + 's') => `${number} ${number === 1 ? one : many}`;

// ---- the squares

/** Returns the grid with the largest squares that fit. */
function fit(places, width, height) {
  let columns = Math.max(1, Math.ceil(Math.sqrt(places * width / height)));
  let size = Math.min(width / columns, height / Math.ceil(places / columns));
  while (Math.ceil(places / (columns + 1)) > 0 && Math.min(width / (columns + 1), height / Math.ceil(places / (columns + 1))) > size) {
    size = Math.min(width / ++columns, height / Math.ceil(places / columns));
  }
  size = Math.min(size, 34);
  columns = Math.max(1, Math.min(places, Math.floor(width / size)));
  return { columns, size };
}

function draw() {
  if (!now) {
    return;
  }
  const box = $('units');
  const ratio = devicePixelRatio || 1;
  const { clientWidth: width, clientHeight: height } = box;
  box.width = Math.round(width * ratio);
  box.height = Math.round(height * ratio);
  const pen = box.getContext('2d');
  pen.setTransform(ratio, 0, 0, ratio, 0, 0);
  const edge = 14;
  grid = { ...fit(now.stages.length, width - 2 * edge, height - 2 * edge), left: edge, top: edge };
  const side = Math.max(1, grid.size - (grid.size > 4 ? 2 * GAP : 0));
  const place = index => [grid.left + (index % grid.columns) * grid.size, grid.top + Math.floor(index / grid.columns) * grid.size];
  for (const [letter, [name]] of Object.entries(STAGES)) {
    pen.fillStyle = colour(name);
    for (let index = now.stages.indexOf(letter); index >= 0; index = now.stages.indexOf(letter, index + 1)) {
      pen.fillRect(...place(index), side, side);
    }
  }
  pen.strokeStyle = colour('text');
  pen.lineWidth = 2;
  for (const [unit, , worker] of now.held) {
    if (worker === marked) {
      const [x, y] = place(Math.floor(unit / now.each));
      pen.strokeRect(x, y, side, side);
    }
  }
  $('units-alt').textContent = `${now.done} of ${now.units} done, ${count(now.held.length, 'input')} running, ${now.givenUp} failed.`;
}

/** Returns the index of the square under the pointer, or −1. */
function under(event) {
  const column = Math.floor((event.offsetX - grid.left) / grid.size);
  const index = Math.floor((event.offsetY - grid.top) / grid.size) * grid.columns + column;
  return now && column >= 0 && column < grid.columns && index >= 0 && index < now.stages.length ? index : -1;
}

// ---- one input

/** The latest details of the selected input. */
let chosen = null;

async function choose(unit) {
  try {
    chosen = await get('/api/unit/' + unit);
    show(chosen);
  } catch (problem) {
    $('unit').replaceChildren(element('p', problem.message, 'hint'));
  }
}

/** Refreshes the selected input if its stage has changed. */
function chooseAgain() {
  const stage = now.each === 1 && chosen ? now.stages[chosen.unit] : chosen?.stage;
  if (stage !== chosen?.stage) {
    chosen = { ...chosen, stage, holders: [] };
    show(chosen);
    if (!now.over) {
      choose(chosen.unit);
    }
  }
}

function show(seen) {
  const list = element('dl');
  const row = (title, text) => list.append(element('dt', title), element('dd', text));
  row('input', seen.name);
  row('state', STAGES[seen.stage][1]);
  if (seen.problem) {
    row('reason', seen.problem);
  }
  seen.holders.forEach(peer => row('running on', whom(peer)));
  const said = { accepted: 'accepted result', another: 'different result', open: 'unconfirmed result' };
  seen.answers.forEach(([peer, what]) => row(said[what], whom(peer)));
  $('unit').replaceChildren(list);
}

// ---- text

function head() {
  const chip = (...parts) => {
    const made = element('span', '', 'chip');
    made.append(...parts);
    return made;
  };
  const seconds = (performance.now() - first.at) / 1000;
  const rate = (now.done - first.done) / seconds;
  const left = (now.units - now.done - now.givenUp) / rate;
  const volunteers = now.workers.filter(([peer, here]) => here && peer !== OWN).length;
  $('title').textContent = now.title;
  document.title = `${Math.floor(100 * now.done / Math.max(1, now.units))} % ${now.title}`;
  $('run').replaceChildren(
    chip(element('b', `${now.done} of ${now.units}`), ' done'),
    ...(now.givenUp ? [chip(element('b', String(now.givenUp)), ' failed')] : []),
    chip(element('b', String(volunteers)), volunteers === 1 ? ' volunteer' : ' volunteers'),
    ...(now.done ? [chip(element('b', (now.computations / now.done).toFixed(2)), ' computations per input')] : []),
    ...(now.over ? [chip(element('b', now.done === now.units ? 'all done' : 'ended'))] : seconds > 5 && rate > 0 ? [chip('about ', element('b', duration(left)), ' left')] : []));
  $('each').textContent = now.each > 1 ? `Each square represents ${now.each} inputs.` : '';
  $('invitation').textContent = now.invitation;
}

const duration = seconds => seconds < 90 ? `${Math.ceil(seconds)} s` : seconds < 5400 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;

function workers() {
  const held = new Map();
  now.held.forEach(([, , worker]) => held.set(worker, (held.get(worker) ?? 0) + 1));
  const all = now.workers.reduce((sum, worker) => sum + worker[2], 0);
  const box = $('workers');
  const rows = now.workers.toSorted((a, b) => b[2] - a[2]).slice(0, 200);
  while (box.children.length > rows.length) {
    box.lastChild.remove();
  }
  rows.forEach(([peer, here, credit, trusted, caught], index) => {
    const button = box.children[index] ?? box.appendChild(element('button'));
    button.type = 'button';
    button.className = caught ? 'caught' : here ? '' : 'gone';
    button.title = peer;
    const state = caught ? 'wrong result; all its results are discarded' : !here ? 'disconnected' : trusted ? 'trusted' : 'results need confirmation';
    const text = [whom(peer), `${Math.round(100 * credit / Math.max(1, all))} % of the work`, state, count(held.get(peer) ?? 0, 'input') + ' assigned'];
    if (button.dataset.text !== text.join()) {
      button.dataset.text = text.join();
      button.replaceChildren(element('b', text[0]), element('span', text[1]), element('small', text[2]), element('small', text[3]));
    }
    button.setAttribute('aria-pressed', String(peer === marked));
    button.onclick = () => { marked = marked === peer ? '' : peer; workers(); draw(); };
  });
}

const TOLD = {
  DISPUTED: (unit, worker) => `Two workers returned different results for ${unit}.`,
  CAUGHT: (unit, worker) => `Worker ${whom(worker)} returned a wrong result and is excluded.`,
  REOPENED: unit => `The result for ${unit} was discarded, and the input is queued again.`,
  GIVEN_UP: unit => `No worker could complete ${unit}.`,
};

function incidents() {
  $('incidents').replaceChildren(...now.incidents.toReversed().map(([what, , name, worker]) => element('li', TOLD[what](name, worker))));
  if (!now.incidents.length) {
    $('incidents').replaceChildren(element('li', 'None.'));
  }
}

const fillHeld = whileOpen($('held'), () => table('Running inputs, longest first', [
  ['input', held => held[1]], ['worker', held => whom(held[2])], ['seconds', held => held[3], true],
], now?.held ?? [], held => choose(held[0])));

function legend() {
  $('legend').replaceChildren(...Object.values(STAGES).map(([name, text]) => {
    const made = element('span');
    const key = element('i', '', 'key');
    key.style.background = colour(name);
    made.append(key, text);
    return made;
  }));
}

// ---- events and user input

function take(event) {
  now = event;
  first ??= { at: performance.now(), done: event.done };
  head();
  workers();
  incidents();
  chooseAgain();
  fillHeld();
  draw();
  return now.over;
}

function otherTheme() {
  const other = document.documentElement.dataset.theme === 'light' ? 'dark' : 'light';
  browserStorage.setItem('starling-theme', other);
  applyTheme(other);
  legend();
  draw();
}

$('theme').addEventListener('click', otherTheme);
document.addEventListener('keydown', event => {
  if (event.key === 't' && !event.ctrlKey && !event.metaKey && !event.altKey && event.target === document.body) {
    otherTheme();
  }
});
addEventListener('resize', draw);
$('units').addEventListener('click', event => {
  const index = under(event);
  if (index >= 0) {
    choose(index * now.each);
  }
});
$('units').addEventListener('pointermove', event => {
  const index = under(event);
  $('hover').hidden = index < 0;
  if (index >= 0) {
    const unit = index * now.each;
    const held = now.held.filter(each => Math.floor(each[0] / now.each) === index).slice(0, 5);
    const which = now.each > 1 ? `inputs ${unit + 1} to ${Math.min(now.units, unit + now.each)}` : `input ${unit + 1}`;
    $('hover').textContent = [`${which}: ${STAGES[now.stages[index]][1]}`, ...held.map(each => `${whom(each[2])}, for ${each[3]} s`)].join('\n');
    $('hover').style.left = `${Math.min(event.offsetX + 14, $('units').clientWidth - 180)}px`;
    $('hover').style.top = `${event.offsetY + 10}px`;
  }
});
$('units').addEventListener('pointerleave', () => { $('hover').hidden = true; });
legend();

follow(take, state => {
  $('connection').className = state === 'on' ? 'dot on' : 'dot off';
  $('connection').textContent = { on: 'live', over: 'the job has ended', off: 'reconnecting', silent: 'not responding', ended: 'the command has ended', failed: 'error in this page: reload it', refused: 'no token' }[state];
});
