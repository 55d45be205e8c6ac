// Lessons and scenarios: their list, their captions and their checks.
//
// The server knows how many steps of a lesson are done. The page has two places for each step: its question at 2 × step, and its explanation
// after that. The last place is the summary. Each place is an entry in the browser's history.
import { get, post, isSaved } from './api.js';
import { $, button, fill, group, onClick, reporting, until } from './parts.js';
import { run, onRun, refresh, send, replaceRun, hasEnded, isTimeCommand } from './run.js';
import { element } from './tables.js';
import { onMove } from './timeline.js';

const FIRST_EVENT_MS = 10_000;
let panel = null;
let bundled = [];
let place = 0;
let placedIn = ''; // The state of the run to which the place belongs.
let moving = null; // {name} of the lesson, while a step or a rewind is in progress.
let closed = false;
let shownAt = Infinity; // The displayed time, on the scale of the captions.

/** Plain descriptions of the checks for new users. */
const HELD = {
  coverage: 'each message reached its recipients', 'once-only': 'no message was delivered twice', 'delivered-within': 'every delivery was in time',
  causality: 'nothing arrived that was not sent', 'cuts-hold': 'nothing crossed the partition', parts: 'the peers are connected as expected', peers: 'the expected peers are running',
  links: 'the expected links are up', 'degree-at-most': 'no peer has too many links',
  'pings-answered': 'pings were answered', reached: 'every round met its success rate', 'reached-at-last': 'the last round met its success rate', 'healed-within': 'the network recovered quickly',
};

// ---- the list

async function start(path, body) {
  $('dialog-lessons').close();
  await replaceRun(path, body);
}

const play = name => reporting(() => start('/api/play', { scenario: name }));

function line({ name, title, about, peers, lesson }) {
  const made = button('Play', play(name), { className: lesson ? 'primary' : '', ariaLabel: 'Play ' + title });
  made.dataset.scenario = name;
  return group('li', '', group('div', '', element('b', title), element('p', `${about} ${peers} peers.`, 'hint')), made);
}

async function choose() {
  bundled = (await get('/api/scenarios')).scenarios;
  $('lessons').replaceChildren(...bundled.filter(each => each.lesson).map(line));
  $('scenarios').replaceChildren(...bundled.filter(each => !each.lesson).map(line));
  $('dialog-lessons').showModal();
  $('lessons').querySelector('button').focus();
}

// An error stays visible while the user corrects the file.
$('own-file').addEventListener('change', async () => {
  const [file] = $('own-file').files;
  try {
    if (await replaceRun('/api/play-file', { file: await file.text() })) {
      $('own-problem').textContent = '';
      $('dialog-lessons').close();
    }
  } catch (problem) {
    $('own-problem').textContent = `${file.name}: ${problem.message}`;
  }
  $('own-file').value = '';
});

// ---- moving through a lesson

const isGuided = () => Boolean(run?.scenario?.lesson) && !isSaved;
const doneAt = target => Math.ceil(target / 2);
/** Returns whether the lesson itself has paused the run before a step. */
const pausesBefore = index => run.scenario.steps.slice(0, index).findLast(step => step.do === 'pause' || step.do === 'resume')?.do === 'pause';
const stateOfRun = () => `${run.scenario?.name} ${run.number} ${run.done}`;

/** Starts the scenario again and runs its first steps, which also undoes the student's experiments. */
async function rewind(done) {
  const before = panel.runShown();
  await post('/api/rewind', { step: String(done) });
  await until(() => panel.runShown() !== before, FIRST_EVENT_MS);
  await refresh();
}

/** Does the work that leads to a place. A later move replaces one that is in progress. */
async function move(target, work, inHistory = 'pushState') {
  const mine = moving = { name: run.scenario.name };
  const keepsFocus = document.activeElement === $('caption-back') && target > 0;
  show();
  try {
    await work(() => moving === mine);
  } finally {
    if (moving === mine) {
      moving = null;
      arrive([target, place], inHistory, !keepsFocus);
    }
  }
}

/** Shows the first of these places that fits the run, or else the explanation of the last finished step. */
function arrive(places, inHistory, takesFocus) {
  const [before, state] = [place, stateOfRun()];
  const hasOtherResult = state !== placedIn;
  place = places.find(each => doneAt(each) === run.done) ?? Math.max(0, 2 * run.done - 1);
  placedIn = state;
  closed = false;
  history[place === before ? 'replaceState' : inHistory](isGuided() ? { lesson: run.scenario.name, state, place } : null, '');
  if (hasOtherResult && isGuided()) {
    panel.showView?.(run.scenario.steps.slice(0, run.done).findLast(step => step.show)?.show);
  }
  show();
  if (takesFocus && (!document.activeElement.closest('main, aside, dialog[open]') || document.activeElement.ariaDisabled === 'true')) {
    $('caption-buttons').querySelector('button')?.focus({ preventScroll: true });
  }
  if (run.scenario && innerWidth <= 860) {
    // Scroll so that the picture is visible above the caption.
    (document.querySelector('main > section:not([hidden]) .picture') ?? $('main')).scrollIntoView({ block: 'start' });
  }
}

function goTo(target, inHistory) {
  const interrupts = moving !== null;
  return move(target, async () => {
    await refresh();
    if (interrupts || run.departed || doneAt(target) !== run.done) {
      await rewind(doneAt(target));
    }
  }, inHistory);
}

const runStep = () => move(place + 1, async isCurrent => {
  const index = place / 2;
  await refresh();
  if (run.departed) {
    await rewind(index);
  }
  const command = run.scenario.steps[index].do;
  if (run.clock?.paused && !isTimeCommand(command) && !pausesBefore(index)) {
    await send('resume'); // The step would never end in a run that the student has paused.
  }
  if (isCurrent()) {
    await panel.send(command, true);
    await refresh();
  }
});

const back = () => isGuided() && (moving || place > 0) && goTo(moving ? place : place - 1);

export const restart = () => move(0, () => rewind(0));

addEventListener('popstate', ({ state }) => isGuided() && state?.lesson === run.scenario.name && reporting(() => goTo(state.place, 'replaceState'))());

// ---- the caption

/** Returns a caption from its first question on, or an empty string if it asks none. */
function questionOf(caption) {
  const sentences = caption.split(/(?<=[.!])\s+(?=\p{Lu})/u);
  const first = sentences.findIndex(sentence => sentence.includes('?'));
  return first < 0 ? '' : sentences.slice(first).join(' ');
}

function verdict([name, held, detail, step], isOpen) {
  const words = step >= 0 ? name.replace(/^\d+\. /, '') : HELD[name.split(' ')[0]];
  const text = isOpen ? `… ${words ?? name}` : held && words && run.scenario.lesson ? `✓ ${words}` : `${held ? '✓' : '✗'} ${words ?? name}: ${detail}`;
  return Object.assign(element('span', text, isOpen ? 'verdict open' : held ? 'verdict' : 'verdict no'), { title: isOpen ? name : `${name}: ${detail}` });
}

/** Returns the caption of a lesson at the current place. A button is [text, action, tooltip]. */
function ofLesson({ name, title, steps }) {
  const index = Math.floor(place / 2);
  const step = steps[index];
  if (!step) {
    const following = bundled.filter(each => each.lesson).find((each, number, lessons) => lessons[number - 1]?.name === name);
    const buttons = [...following ? [['Next lesson: ' + following.title, play(following.name)]] : [], ['All lessons', choose]];
    return { title, text: 'The lesson is finished. These checks ran during it:', checks: run.checks, buttons };
  }
  const shared = { title: `${title}, ${index + 1} of ${steps.length}`, named: `${step.say} ${step.see}` };
  return place % 2 === 0 ? { ...shared, text: step.say, buttons: [[step.press || step.do, runStep, step.do]] } : {
    ...shared, question: questionOf(step.say), text: step.see, buttons: [['Continue', () => move(place + 1, () => {})]],
    checks: run.checks.filter(check => check[3] === index),
  };
}

/** Returns the caption of a scenario that plays by itself, or of a saved lesson, at the displayed time. Checks have no verdict before the end. */
function ofTime({ title, about, lesson, checks }) {
  const failed = run.checks.filter(([, held]) => !held).length;
  if (!lesson && run.over && shownAt >= (run.endNs ?? 0)) {
    return { title, checks: run.checks, text: `Finished: ${failed ? `${failed} of ${run.checks.length} checks failed` : 'all checks passed'}.${hasEnded() ? '' : ' The peers keep running.'}` };
  }
  return { title, text: run.captions.findLast(([at]) => at <= shownAt)?.[1] ?? about, checks: lesson ? [] : checks.map(name => [name]), isOpen: true };
}

function show() {
  const { scenario } = run;
  $('caption').hidden = !scenario || closed;
  $('caption-open').hidden = !scenario || !closed;
  const caption = !scenario ? {} : isGuided() ? ofLesson(scenario) : ofTime(scenario);
  const { title = '', question = '', text = '', named = '', checks = [], buttons = [], isOpen = false } = caption;
  panel.showNamed?.(closed ? '' : named);
  fill($('caption-title'), title);
  fill($('caption-open'), 'Open the text: ' + title);
  fill($('caption-question'), question);
  fill($('caption-text'), text);
  fill($('caption-checks'), [checks, isOpen], () => checks.map(check => verdict(check, isOpen)));
  fill($('caption-buttons'), [buttons, place, Boolean(moving)], () => moving ? [element('span', 'in progress …', 'note')]
    : buttons.map(([label, action, tooltip = '']) => button(label, reporting(action), { className: 'primary', title: tooltip })));
  $('caption-question').hidden = !question;
  $('caption-departed').hidden = !isGuided() || !run.departed;
  $('caption-back').hidden = !isGuided();
  $('caption-back').disabled = place === 0 && !moving;
}

function setClosed(now) {
  closed = now;
  show();
  (closed ? $('caption-open') : $('caption-buttons').querySelector('button') ?? $('caption-end')).focus({ preventScroll: true });
}

/** Shows the caption of a time. Infinity is the present. */
export function showCaptionAt(at) {
  shownAt = at;
  if (panel && run.scenario && !isGuided()) {
    show();
  }
}

function followRun() {
  if (moving && moving.name !== run.scenario?.name && !run.starting) {
    moving = null;
  }
  if (!panel || moving || run.starting) {
    return;
  }
  if (stateOfRun() !== placedIn && (isGuided() || !placedIn.startsWith(`${run.scenario?.name} ${run.number} `))) {
    arrive(history.state?.state === stateOfRun() ? [history.state.place] : [], 'replaceState', true);
    if (isGuided() && !bundled.length) {
      get('/api/scenarios').then(answer => { bundled = answer.scenarios; }, () => {}); // Without the list, the summary offers no next lesson.
    }
  }
  show();
}

/** Starts showing the captions beside a panel. */
export function teach(loaded) {
  panel = loaded;
  followRun();
}

export const KEYS = [
  ['l', 'lessons and scenarios', choose], ['>', 'go on in a lesson', () => $('caption-buttons').querySelector('button')?.click()], ['<', 'go back in a lesson', back],
  ['i', 'close or open the text of a lesson', () => run.scenario && setClosed(!closed)],
];

onRun(followRun);
onMove(showCaptionAt);
onClick({ learn: choose, 'own-lesson': () => $('own-file').click(), 'caption-back': back, 'caption-end': () => setClosed(true), 'caption-open': () => setClosed(false) });
document.querySelectorAll('.leave').forEach(leave => leave.addEventListener('click', reporting(() => start('/api/reset'))));
