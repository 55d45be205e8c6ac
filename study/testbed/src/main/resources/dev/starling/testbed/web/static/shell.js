// The frame around every run: the header, the progress bar, the clock, the command line, sharing, presenting and the keys.
//
// It loads the panel that /api/run names: NAME.html with the markup, and then the module NAME.js, which exports the following.
// - EVENTS: The types of the events that the panel takes.
// - take(event), runShown(): Shows an event, and returns a value that differs for each run that has been shown.
// - send(command): Runs a command, and returns its result once the user has seen its effect.
// - redraw(): Reacts to another theme, to full screen, or to the end of the testbed.
// - KEYS: Its shortcuts, as [key, description, action].
// - pictures(), save(): Return the visible pictures and the run's data, for export.js.
// - showView(name), showNamed(text): Optionally show the view of a lesson's step, and the things that its caption mentions.
import { follow, get, look, sharedRun, file, fileUrl, isSaved } from './api.js';
import { savePage, savePictures, download } from './export.js';
import * as lesson from './lesson.js';
import { $, fill, inHall, onClick, reporting, switchTheme, toast, wait } from './parts.js';
import { run, onRun, refresh, send, hasEnded, markChanged, replaceRun, isTimeCommand } from './run.js';
import { element } from './tables.js';
import * as timeline from './timeline.js';

const STATES = {
  on: 'live', saved: 'a saved run', off: 'reconnecting', silent: 'not responding', ended: 'the testbed has ended', refused: 'no token',
  failed: 'error in this page: reload it',
};
const FILE_BYTES_MAX = 1_000_000;
let panel = null;
let panelName = null;
let connection = 'on';
let reloading = false;

// ---- the panel and the connection

async function load(name) {
  const markup = Object.assign(document.createElement('template'), { innerHTML: await file(`/${name}.html`) }).content;
  await Promise.all([...markup.querySelectorAll('link, script')].map(source => new Promise((onload, onerror) => {
    const url = fileUrl(source.getAttribute('href') ?? source.getAttribute('src'));
    document.head.append(Object.assign(document.createElement(source.tagName), source.rel ? { rel: source.rel, href: url } : { src: url }, { onload, onerror }));
  })));
  markup.querySelectorAll('[data-into]').forEach(block => $(block.dataset.into).prepend(...block.children));
  panel = await import(isSaved ? `starling/${name}.js` : `./${name}.js`);
  document.body.classList.remove('loading');
  $('keys').replaceChildren(...keys().flatMap(([key, what]) => [element('dt', key === ' ' ? 'space' : key), element('dd', what)]));
  lesson.teach(panel);
  follow(take, showConnection);
}

function take(event) {
  const before = panel.runShown();
  const isOwn = panel.EVENTS.includes(event.type);
  if (isOwn) {
    panel.take(event);
  }
  if (!reloading && (!isOwn || before !== panel.runShown())) {
    refresh().catch(() => {}); // Another run has started. The next poll repeats a failed request.
  }
}

function showConnection(state = connection) {
  const isNew = state !== connection;
  connection = state;
  const isStarting = run?.starting && (state === 'on' || state === 'silent');
  $('connection').className = isStarting ? 'dot' : state === 'on' || isSaved ? 'dot on' : 'dot off';
  fill($('connection'), isStarting ? 'starting' : STATES[state]);
  document.body.classList.toggle('ended', state === 'ended' || state === 'refused');
  showProgress(isStarting && run.starting);
  showClock();
  $('restart').disabled = $('line').disabled = hasEnded();
  if (isNew) {
    panel?.redraw();
  }
}

function showProgress(starting) {
  $('starting').hidden = !starting;
  if (starting) {
    const { step, done, of } = starting;
    fill($('starting-text'), `The run is starting${step && step !== 'starting' ? ': ' + step : ''}${of ? `, ${done.toLocaleString('en')} of ${of.toLocaleString('en')}` : ' …'}`);
    of ? Object.assign($('starting-bar'), { max: of, value: done }) : $('starting-bar').removeAttribute('value');
  }
}

onRun(() => {
  if (panelName === null) {
    panelName = run.panel;
    load(panelName).catch(problem => { showConnection('failed'); throw problem; });
  } else if (panelName !== run.panel && !reloading) {
    reloading = true; // Another reload would cancel this one, and a slow load would never finish.
    look({ view: null, peer: null, trace: null, time: null });
    location.reload();
  }
  fill($('forms'), run.forms, () => run.forms.flatMap(([form, effect]) => [element('dt', form), element('dd', effect)]));
  const placeholder = run.forms[0]?.[0] ?? '';
  if ($('line').placeholder !== placeholder) {
    Object.assign($('line'), { placeholder, value: '' }); // The run has other commands than the previous one.
  }
  if (panel || run.starting) {
    showConnection();
  }
});

async function poll() {
  do {
    const problem = hasEnded() && run ? null : await refresh().catch(each => each);
    if (problem?.status === 401 && !run) {
      return follow(() => {}, showConnection); // The event stream explains the refusal.
    }
    await wait(run?.starting ? 250 : 1000);
  } while (!isSaved && !reloading);
}

// ---- the clock and the command line

const WHY_NO_CLOCK = 'This control needs --simulated. Real peers use the machine’s network and clock.';

function showClock() {
  const clock = run?.clock;
  for (const control of [$('pause'), $('step'), $('speed')]) {
    control.dataset.title ??= control.title;
    Object.assign(control, { disabled: !clock || hasEnded(), title: clock ? control.dataset.title : WHY_NO_CLOCK });
  }
  fill($('pause'), clock?.paused ? '▶' : '❚❚');
  $('pause').setAttribute('aria-label', clock?.paused ? 'Resume' : 'Pause');
  const speed = String(clock ? clock.speed ?? 'max' : 1);
  if ($('speed').dataset.shown !== speed) {
    if (![...$('speed').options].some(option => option.value === speed)) {
      $('speed').add(new Option(speed + '×', speed));
    }
    $('speed').value = $('speed').dataset.shown = speed;
  }
}

async function controlTime(command) {
  await refresh(); // The terminal or another page may have paused the run.
  return run.clock ? send(command()) : toast(WHY_NO_CLOCK, false);
}
const togglePause = () => controlTime(() => run.clock.paused ? 'resume' : 'pause');
const step = () => controlTime(() => 'step 50ms');
$('speed').addEventListener('change', () => send('speed ' + $('speed').value));

$('line').addEventListener('keydown', event => event.key === 'Escape' && $('line').blur()); // The keys are shortcuts again.
$('form').addEventListener('submit', async event => {
  event.preventDefault();
  const command = $('line').value.trim();
  if (panel && command) {
    $('line').select();
    if (!isTimeCommand(command)) {
      markChanged();
    }
    const answer = await panel.send(command);
    toast(answer.text, answer.ok);
  }
});

// ---- sharing

const encode = text => btoa(Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('')).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
const decode = text => new TextDecoder().decode(Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), c => c.charCodeAt(0)));

/** Shows a recording that the user has received, or else that of this run. */
async function share(received) {
  const { file: text, complete = true } = received ? { file: received } : await get('/api/share');
  $('share-file').value = text;
  $('share-link').value = `${location.origin}/#replay=${encode(text)}`;
  $('share-problem').textContent = complete ? '' : 'This run has too many commands, so the recording contains only its first part. Use --record FILE for long runs.';
  $('share-what').textContent = 'The recording contains the run’s settings and each command with its time. ' + (received || !complete ? 'A complete recording of a simulated run replays exactly.' : run?.simulated
    ? 'It replays exactly, on any testbed’s page or with ./starling testbed replay FILE. The link contains no token, so it works only in a browser that has already opened a testbed at this address.'
    : 'A replay on real sockets runs the same commands at the same times, but its results may differ.');
  $('dialog-share').showModal();
}

function copyLink() {
  $('share-link').select();
  navigator.clipboard?.writeText($('share-link').value).then(() => toast('Copied. The link works on a machine where a testbed is running.'), () => toast('This browser does not permit copying. Copy the link by hand.', false));
}

$('file').addEventListener('change', async () => {
  const [chosen] = $('file').files;
  const fits = chosen.size <= FILE_BYTES_MAX;
  $('share-problem').textContent = fits ? '' : `${chosen.name} is too large for this page. Replay it with ./starling testbed replay FILE.`;
  $('share-file').value = fits ? await chosen.text() : '';
  $('file').value = '';
});

const replay = () => replaceRun('/api/replay', { file: $('share-file').value })
  .then(() => $('dialog-share').close(), problem => { $('share-problem').textContent = problem.message; });

// ---- presenting, dialogs and keys

function setHall(on) {
  document.body.classList.toggle('hall', on);
  panel?.redraw();
}

/** Shows only the picture, on the full screen or, if the browser refuses that, in the whole window. */
function toggleHall() {
  $('dialog-hall').close();
  setHall(!inHall());
  (inHall() ? document.documentElement.requestFullscreen?.() : document.fullscreenElement && document.exitFullscreen())?.catch(() => {});
}
document.addEventListener('fullscreenchange', () => !document.fullscreenElement && inHall() && setHall(false));

function otherTheme() {
  switchTheme();
  panel?.redraw();
}

const opens = name => () => $('dialog-' + name).showModal();

onClick({
  pause: togglePause, step, theme: otherTheme, help: opens('help'), hall: opens('hall'), compare: opens('compare'), full: toggleHall, 'leave-hall': toggleHall,
  restart: () => run.scenario ? lesson.restart() : replaceRun('/api/again', { seed: String(run.seed) }),
  share: () => share(), 'copy-link': copyLink, 'load-file': () => $('file').click(), 'replay-file': replay,
  'save-file': () => download(`starling-${run.seed}.jsonl`, $('share-file').value, 'text/plain'),
  'save-svg': () => savePictures(panel.pictures(), true), 'save-png': () => savePictures(panel.pictures(), false), 'save-page': () => savePage(panel),
});

document.addEventListener('click', event => {
  event.target.closest('[data-close]')?.closest('dialog').close();
  // Blur a button after a pointer click, so that the space key acts as a shortcut instead of pressing it again.
  if (event.detail > 0 && event.target.closest('.clock button, button[data-command], aside summary, .switch button')) {
    document.activeElement.blur();
  }
});

const keys = () => [
  ...panel?.KEYS ?? [], ...timeline.keys(), ...isSaved ? [] : [
    ...run?.clock || !run?.simulated ? [[' ', 'pause or resume', togglePause], ['.', 'step 50 ms', step]] : [],
    ...lesson.KEYS, ['r', 'share or replay', () => share()], [':', 'type a command', () => { $('command-line').open = true; $('line').focus(); }]],
  ['f', 'full screen, with large labels', toggleHall], ['t', 'switch the theme', otherTheme], ['?', 'this list', opens('help')],
  ['Escape', 'close', () => inHall() && toggleHall()],
];

const TYPED_IN = 'input:not([type=range], [type=checkbox]), textarea, select';
document.addEventListener('keydown', event => {
  const [, , action] = keys().find(([key]) => key === event.key) ?? [];
  const own = TYPED_IN + (event.key === ' ' ? ', input, button, summary' : event.key.startsWith('Arrow') ? ', input, [tabindex="0"]' : '');
  // A dialog that was just closed may keep the focus until the next frame.
  const taken = !event.target.closest('dialog') && event.target.closest(own) || document.querySelector('dialog[open], [aria-modal]:not([hidden])');
  if (action && !taken && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    reporting(action)();
  }
});

document.body.classList.toggle('saved', isSaved);
poll();
if (sharedRun) {
  Promise.resolve(sharedRun).then(decode).then(share, () => toast('The link contains no valid recording.', false));
}
