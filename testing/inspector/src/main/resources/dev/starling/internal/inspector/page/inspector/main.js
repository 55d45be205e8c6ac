// Loads the recording from the file itself or from the server, and draws the parts that all views share.
import { theme, applyTheme } from './colours.js';
import { browserStorage, tabStorage } from './storage.js';
import { element, counted } from './tables.js';
import { button, fill } from './dom.js';
import { run, load } from './run.js';
import { $, state, update, onChange, showRange, styleOf } from './state.js';
import { drawSpacetime, showFailure } from './spacetime-view.js';
import { drawNetwork } from './network-view.js';
import { drawTraces } from './traces-view.js';
import { drawLog } from './log-view.js';
import { drawTimeline } from './timeline-view.js';

const VIEWS = { spacetime: drawSpacetime, network: drawNetwork, traces: drawTraces };
const POLL_MS = 500;
const LIVE_RANGE_NS = 20e9;
const KINDS_MAX = 100;
const TOKEN_KEY = 'starling-inspector-token';

const setText = (id, text) => fill($(id), text, () => text ? [text] : []);

// On a phone, the details of a failure would push the diagram off the screen.
$('failure').open = !matchMedia('(max-width: 600px)').matches;

function drawHeader() {
  document.title = run.title || 'Starling inspector';
  setText('title', document.title);
  $('title').title = document.title;
  const chips = [run.simulated ? 'simulated' : 'real network', counted(run.lanes.filter(lane => lane.observed).length, 'peer'), counted(run.faults.length, 'fault')];
  fill($('chips'), chips, () => chips.map(text => element('span', text, 'chip')));
  $('failure').hidden = !run.failure;
  if (run.failure) {
    const [headline, ...rest] = run.failure.text.trim().split('\n');
    setText('failure-headline', headline || 'The run has failed.');
    setText('failure-text', rest.join('\n'));
  }
  $('dropped').hidden = !run.dropped.length;
  setText('dropped', `The recording omits ${run.dropped.map(({ what, count }) => `${count.toLocaleString('en')} ${what}`).join(', ')}.`);
}

function drawKinds() {
  const kinds = run.kinds.filter(kind => state.background || !kind.background).sort((a, b) => a.background - b.background).slice(0, KINDS_MAX);
  fill($('kinds'), [kinds, theme()], () => kinds.map(kind => {
    const dot = element('i');
    dot.style.background = styleOf(kind);
    return button(() => {
      if (!state.hiddenKinds.delete(kind.name)) {
        state.hiddenKinds.add(kind.name);
      }
      update();
    }, dot, kind.name);
  }));
  kinds.forEach((kind, i) => $('kinds').children[i].setAttribute('aria-pressed', !state.hiddenKinds.has(kind.name)));
  $('background').checked = state.background;
}

function draw() {
  if (!run.lanes) {
    return;
  }
  if (state.follow) {
    const width = state.to - state.from;
    const from = Math.max(run.startNs, run.nowNs - .97 * width);
    Object.assign(state, { time: run.nowNs, from, to: from + width });
  }
  for (const view of Object.keys(VIEWS)) {
    $(view).hidden = view !== state.view;
    $('tab-' + view).setAttribute('aria-selected', view === state.view);
  }
  drawHeader();
  drawKinds();
  drawTimeline();
  drawLog();
  VIEWS[state.view]();
}

function openFile(json) {
  load(json);
  update({ time: run.nowNs, background: run.kinds.every(kind => kind.background) });
  if (run.failure) {
    showFailure();
  } else {
    showRange(run.startNs, run.nowNs);
  }
}

function showStatus(text, ok) {
  setText('status', text);
  $('status').className = ok ? 'dot on' : 'dot off';
}

async function refresh() {
  const response = await fetch('/api/run', { headers: { 'X-Starling-Token': tabStorage.getItem(TOKEN_KEY) ?? '' } });
  const json = await response.json();
  showStatus(response.ok ? 'live' : json.error, response.ok);
  if (response.ok) {
    const failed = run.failure;
    load(json);
    if (run.failure && !failed) {
      showFailure();
    }
    update();
  }
}

/** Polls while the page is visible, using at most a tenth of the time. */
async function poll() {
  const began = performance.now();
  if (!document.hidden || !run.lanes) {
    await refresh().catch(() => showStatus('The application does not respond; this is its last state.', false));
  }
  setTimeout(poll, Math.max(POLL_MS, Math.min(20 * POLL_MS, 9 * (performance.now() - began))));
}

/** Moves the token out of the address bar. */
function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get('token');
  if (token) {
    tabStorage.setItem(TOKEN_KEY, token);
    history.replaceState(null, '', location.pathname);
  }
}

applyTheme(theme());
onChange(draw);
Object.keys(VIEWS).forEach(view => $('tab-' + view).addEventListener('click', () => update({ view })));
$('background').addEventListener('change', event => update({ background: event.target.checked }));
$('theme').addEventListener('click', () => {
  browserStorage.setItem('starling-theme', theme() === 'dark' ? 'light' : 'dark');
  applyTheme(theme());
  update();
});
const resizes = new ResizeObserver(() => update());
document.querySelectorAll('main, .picture').forEach(box => resizes.observe(box));
document.querySelectorAll('details').forEach(details => details.addEventListener('toggle', () => update()));

if ($('run')) {
  openFile(JSON.parse($('run').textContent));
} else {
  $('status').hidden = $('tl-now').hidden = false;
  takeToken();
  addEventListener('hashchange', takeToken);
  update({ follow: true, to: LIVE_RANGE_NS });
  poll();
}
