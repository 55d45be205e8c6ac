// Lessons and scenarios for the testbed, overlay and demonstration pages: the list, captions and checks.
import { get, replaceRun, isSaved } from './api.js';
import { element } from './tables.js';

const $ = id => document.getElementById(id);
const CHECK_MS = 1500;
let all = [];
let playing = null; // {scenario, step, done}
let current = ''; // The name of the run's scenario, even after its caption has been closed.
let asked = 0;
const NOTHING_YET = { checks: [], over: false, caption: '' };
let standing = NOTHING_YET;
let tools = {}; // {send, toast} of the page, {show, showNamed} where it has views, and {texts} where captions quote results

/** Plain descriptions of the checks for new users. */
const HELD = {
  coverage: 'each message reached its recipients', 'once-only': 'no message was delivered twice', 'delivered-within': 'every delivery was in time',
  causality: 'nothing arrived that was not sent', 'cuts-hold': 'nothing crossed the partition', parts: 'the peers are connected as expected', peers: 'the expected peers are running',
  links: 'the expected links are up', 'degree-at-most': 'no peer has too many links',
  'pings-answered': 'pings were answered', reached: 'every round met its success rate', 'reached-at-last': 'the last round met its success rate', 'healed-within': 'the network recovered quickly',
};

export function teach(those) {
  tools = those;
}

async function load() {
  const answer = await get('/api/scenarios');
  all = answer.scenarios;
  return answer;
}

async function start(path, body) {
  $('dialog-lessons').close();
  try {
    if (await replaceRun(path, body)) {
      tools.show?.('network');
      tools.toast('Starting the peers …');
    }
  } catch (problem) {
    tools.toast(problem.message, false);
  }
}

const play = name => start('/api/play', { scenario: name });
document.querySelectorAll('.back').forEach(back => back.addEventListener('click', () => start('/api/reset', {})));

/** Starts the current lesson again. The user's own lesson must be chosen again, because the page does not keep its file. */
export const restart = () => all.some(each => each.name === current) ? play(current) : choose();

/** Plays the user's file. An error stays visible while the user corrects the file. */
async function playOwn() {
  const [file] = $('own-file').files;
  try {
    if (await replaceRun('/api/play-file', { file: await file.text() })) {
      $('own-problem').textContent = '';
      $('dialog-lessons').close();
      tools.toast('Starting the peers …');
    }
  } catch (problem) {
    $('own-problem').textContent = `${file.name}: ${problem.message}`;
  }
  $('own-file').value = '';
}
$('own-lesson').addEventListener('click', () => $('own-file').click());
$('own-file').addEventListener('change', playOwn);

function line(scenario) {
  const item = document.createElement('li');
  const button = element('button', 'Play', scenario.lesson ? 'primary' : '');
  button.type = 'button';
  button.setAttribute('aria-label', 'Play ' + scenario.title);
  button.dataset.scenario = scenario.name;
  button.addEventListener('click', () => play(scenario.name));
  const text = document.createElement('div');
  text.append(element('b', scenario.title), element('p', `${scenario.about} ${scenario.peers} peers.`, 'hint'));
  item.append(text, button);
  return item;
}

export async function choose() {
  try {
    await load();
    $('lessons').replaceChildren(...all.filter(each => each.lesson).map(line));
    $('scenarios').replaceChildren(...all.filter(each => !each.lesson).map(line));
    $('dialog-lessons').showModal();
    $('lessons').querySelector('button').focus();
  } catch (problem) {
    tools.toast(problem.message, false);
  }
}
$('learn').addEventListener('click', choose);

function button(text, action) {
  const made = element('button', text, 'primary');
  made.type = 'button';
  made.addEventListener('click', action);
  return made;
}

/** Returns a step's button. Its tooltip shows the equivalent command. */
function doing(step) {
  const made = button(step.press || step.do, act);
  made.title = step.do;
  return made;
}

/** Executes the current step when the user presses its button. */
async function act() {
  const now = playing;
  const hadKeys = $('caption').contains(document.activeElement);
  $('caption-buttons').replaceChildren(element('span', 'in progress …', 'note'));
  const command = now.scenario.steps[now.step].do;
  if (command.startsWith('publish') && $('watch')?.checked === false) {
    $('watch').click();
  }
  const answer = await tools.send(command);
  if (now.scenario.demo) {
    await check();
  }
  if (playing === now) {
    now.done = answer.ok !== Boolean(now.scenario.steps[now.step].refused);
    if (now.done && now.scenario.steps[now.step].show) {
      tools.show(now.scenario.steps[now.step].show);
    }
    show();
    if (hadKeys && document.activeElement === document.body) {
      $('caption-buttons').querySelector('button').focus({ preventScroll: true });
    }
  }
}

function next() {
  playing.step++;
  playing.done = false;
  show();
  $('caption-buttons').querySelector('button')?.focus();
}

/** Returns a caption from its first question on, or an empty string if it asks none. */
function questionOf(caption) {
  const sentences = caption.split(/(?<=[.!])\s+(?=\p{Lu})/u);
  const first = sentences.findIndex(sentence => sentence.includes('?'));
  return first < 0 ? '' : sentences.slice(first).join(' ');
}

/** Shows the lesson's current step or the scenario's current caption. */
function show() {
  const { scenario, step, done } = playing;
  const over = step >= scenario.steps.length;
  $('caption').hidden = false;
  $('caption-question').hidden = true;
  tools.showNamed?.(scenario.lesson && !over ? `${scenario.steps[step].say} ${scenario.steps[step].see}` : '');
  $('caption-title').textContent = scenario.title + (scenario.lesson && !over ? `, ${step + 1} of ${scenario.steps.length}` : '');
  if (!scenario.lesson) {
    $('caption-buttons').replaceChildren();
  } else if (over) {
    $('caption-text').textContent = 'The lesson is finished. These checks ran during it:';
    const following = all.filter(each => each.lesson).find((each, index, lessons) => lessons[index - 1]?.name === scenario.name);
    $('caption-buttons').replaceChildren(...(following ? [button('Next lesson: ' + following.title, () => play(following.name)), ' '] : []), button('All lessons', choose));
  } else {
    const now = scenario.steps[step];
    const texts = tools.texts?.(step) ?? now;
    $('caption-question').textContent = questionOf(texts.say);
    $('caption-question').hidden = !done || !$('caption-question').textContent;
    $('caption-text').textContent = done ? texts.see : texts.say;
    $('caption-buttons').replaceChildren(done ? button('Continue', next) : doing(now));
  }
  showChecks();
  if (innerWidth <= 860) {
    // Scroll so that the picture is visible above the caption.
    (document.querySelector('main > section:not([hidden]) .picture') ?? $('main')).scrollIntoView({ block: 'start' });
  }
}

/**
 * Shows the checks: for a lesson at its end, and for a scenario from the start, but without verdicts until it ends. A demonstration has one check
 * for each step, which is also shown with that step's explanation.
 */
function showChecks() {
  const { lesson, demo, steps, about } = playing.scenario;
  const over = lesson ? playing.step >= steps.length : standing.over;
  const failed = standing.checks.filter(([, held]) => !held).length;
  const text = over ? `Finished: ${failed ? `${failed} of ${standing.checks.length} checks failed` : 'all checks passed'}. The peers keep running.` : standing.caption || about;
  if (!lesson && $('caption-text').textContent !== text) {
    $('caption-text').textContent = text;
  }
  const checks = over || !lesson ? standing.checks : demo && playing.done ? standing.checks.slice(playing.step, playing.step + 1) : [];
  $('caption-checks').replaceChildren(...checks.map(([name, held, detail]) => {
    const words = demo ? name.replace(/^\d+\. /, '') : HELD[name.split(' ')[0]];
    const made = !over && !demo ? element('span', '… ' + (words || name), 'verdict open')
      : held && lesson && words ? element('span', '✓ ' + words, 'verdict')
        : element('span', `${held ? '✓' : '✗'} ${words || name}: ${detail}`, held ? 'verdict' : 'verdict no');
    made.title = `${name}: ${detail}`;
    return made;
  }));
}

async function check() {
  const now = playing;
  asked = Infinity; // Allow one request at a time.
  try {
    const told = await get('/api/checks');
    if (playing === now) {
      standing = told;
      showChecks();
    }
  } catch {
    // The request is repeated soon.
  }
  asked = performance.now();
}

function end() {
  playing = null;
  $('caption').hidden = true;
  tools.showNamed?.('');
}
$('caption-end').addEventListener('click', end);

/** Returns a lesson's position after these commands and their results, so that a reloaded page continues there. */
function after(scenario, commands) {
  let step = -1;
  for (const [command, ok] of commands) {
    const following = scenario.steps[step + 1];
    step += following?.do === command && ok !== Boolean(following.refused) ? 1 : 0;
  }
  return { scenario, step: Math.max(0, step), done: step >= 0 };
}

/** Handles the start of a run, with its scenario, if any, and the commands executed so far. */
export async function begun(name, commands = []) {
  end();
  standing = NOTHING_YET;
  current = name;
  if (name) {
    const { played: scenario, done = [] } = await load();
    // A saved run accepts no commands, so a lesson cannot continue in it.
    playing = scenario && !(isSaved && scenario.lesson) && after(scenario, [...commands, ...done.map(command => [command, true])]);
    if (playing) {
      if (scenario.lesson && !playing.done) {
        tools.show?.('network');
      }
      show();
      check();
    }
  }
}

/** Polls the checks. It is called periodically. */
export function goesOn() {
  if (playing && performance.now() - asked > CHECK_MS) {
    check();
  }
}
