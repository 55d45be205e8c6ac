// The page of a demonstration. It plays the events of each step at a readable pace, and lets the reader step through them.
import { follow, post, reloadOnce, markChanged } from './api.js';
import { theme, applyTheme } from './colours.js';
import { element } from './tables.js';
import { teach, begun, choose, restart } from './lesson.js';
import { toast } from './toast.js';
import { browserStorage } from './storage.js';
import { DEMOS } from './demo-layout.js';
import { drawScene, drawPackets, drawTables } from './demo-paint.js';

const $ = id => document.getElementById(id);
const PACKET_MS = 1000;
const HOP_MS = 1800;
const REST_MS = 900;
/** A step with many events plays faster, so that it takes about this long at most. */
const STEP_MS = 16_000;
const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** The latest event from the server. */
let state = null;
/** The last frame of the previous step. */
let before = null;
/** The index of the displayed frame. */
let index = 0;
/** {beganMs, arrived} of the displayed frame while it plays, or null. */
let playing = null;
/** The functions to call once the reader has seen the step's last frame. */
let waiting = [];

applyTheme(theme());

const frame = () => state.frames[index];
const isLast = () => index === state.frames.length - 1;
const travelMsOf = ({ packets }) => DEMOS[state.demo].byHop && packets.length ? HOP_MS : packets.length * PACKET_MS;
const previousFrame = () => state.frames[index - 1] ?? before;

/** Draws the displayed frame. Until its packets have arrived, the nodes and tables are those of the previous one. */
function render() {
  if (!state?.frames.length) {
    return;
  }
  const pending = playing && !playing.arrived;
  const shown = pending && previousFrame() || frame();
  drawScene(state.demo, shown);
  const drops = DEMOS[state.demo].keepsDrops && isLast() && !playing ? state.frames.flatMap(each => each.packets).filter(([, , dropped]) => dropped) : [];
  drawPackets(frame().packets, pending ? 0 : 1, drops);
  // After the last event, everything that the step has changed is highlighted.
  drawTables(shown, pending ? null : isLast() ? before : previousFrame());
  $('event').textContent = frame().text;
  $('position').textContent = `event ${index + 1} of ${state.frames.length}, at ${(frame().timeMs / 1000).toFixed(3)} s`;
  $('pause').textContent = playing ? 'Pause' : isLast() ? 'Replay' : 'Play';
  $('previous').disabled = index === 0;
  $('next').disabled = $('skip').disabled = isLast() && !playing;
  [...$('events').children].forEach((item, each) => {
    item.hidden = waiting.length > 0 && each > index; // Later events would give the answer away.
    item.firstChild.setAttribute('aria-current', String(each === index));
  });
  // Scroll only the side panel, because scrolling the window would move the picture on a phone.
  const panel = document.querySelector('aside');
  panel.scrollTop = $('events').children[index].offsetTop - panel.clientHeight / 2;
}

/** Shows a frame, and either plays on from it or stops there. */
function go(to, play) {
  index = Math.max(0, Math.min(to, state.frames.length - 1));
  const mine = playing = play ? { beganMs: performance.now(), arrived: !frame().packets.length || reducedMotion.matches } : null;
  if (!play && isLast()) {
    waiting.splice(0).forEach(resolve => resolve());
  }
  render();
  if (play) {
    requestAnimationFrame(() => animate(mine));
  }
}

function animate(mine) {
  if (playing !== mine) {
    return;
  }
  const normalMs = state.frames.reduce((sum, each) => sum + travelMsOf(each) + REST_MS, 0);
  const elapsedMs = (performance.now() - mine.beganMs) * Math.max(1, normalMs / STEP_MS);
  const travelMs = travelMsOf(frame());
  if (!mine.arrived && elapsedMs < travelMs) {
    drawPackets(frame().packets, elapsedMs / travelMs);
  } else if (!mine.arrived) {
    mine.arrived = true;
    render();
  }
  if (elapsedMs >= travelMs + (isLast() ? 0 : REST_MS)) {
    go(index + 1, !isLast());
  } else {
    requestAnimationFrame(() => animate(mine));
  }
}

function listEvents() {
  $('events').replaceChildren(...state.frames.map((each, number) => {
    const item = element('li');
    const button = item.appendChild(element('button', each.text));
    button.type = 'button';
    button.addEventListener('click', () => go(number, false));
    return item;
  }));
}

/** Prepares the page for another run. */
function begin() {
  document.body.dataset.demo = state.demo;
  $('commands').replaceChildren(...state.commands.flatMap(([form, effect]) => [element('dt', form), element('dd', effect)]));
  $('line').placeholder = state.commands[0][0];
  $('legend').replaceChildren(...DEMOS[state.demo].legend.map(([tone, shape, text]) => {
    const entry = element('span', text);
    entry.prepend(element('i', '', `key ${shape} ${tone}`));
    return entry;
  }));
  begun(state.scenario, state.done);
}

function take(event) {
  if (event.type !== 'demo' || state && event.run !== state.run) {
    reloadOnce(); // Another run has replaced this one.
    return;
  }
  const earlier = state;
  state = event;
  if (state.frames.length && state.version !== earlier?.version) {
    before = earlier?.frames.at(-1) ?? null;
    listEvents();
    // A page that has just loaded shows the result, and Replay shows how it came about.
    go(before ? 0 : state.frames.length - 1, before !== null);
  }
  if (state.frames.length && !earlier?.frames.length) {
    begin();
  }
}

/** Executes a command, and returns its result once its events have been shown. */
async function send(command) {
  const { version } = state;
  const seen = new Promise(resolve => waiting.push(resolve));
  const answer = await post('/api/control', { command }).catch(problem => ({ ok: false, text: problem.message }));
  if (!answer.ok) {
    toast(answer.text, false);
    waiting.splice(0).forEach(resolve => resolve());
  }
  // The response can overtake the event with the frames.
  while (answer.ok && state.version === version) {
    await new Promise(resolve => setTimeout(resolve, 20));
  }
  await seen;
  return answer;
}

const togglePause = () => go(!playing && isLast() ? 0 : playing ? index : index + 1, !playing);

function toggleTheme() {
  const other = document.documentElement.dataset.theme === 'light' ? 'dark' : 'light';
  browserStorage.setItem('starling-theme', other);
  applyTheme(other);
}

const ACTIONS = { previous: () => go(index - 1, false), next: () => go(index + 1, false), skip: () => go(Infinity, false), pause: togglePause };
const whenReady = action => () => state?.frames.length && action();
Object.entries(ACTIONS).forEach(([id, action]) => $(id).addEventListener('click', whenReady(action)));
$('theme').addEventListener('click', toggleTheme);
$('restart').addEventListener('click', restart);
document.querySelectorAll('[data-close]').forEach(button => button.addEventListener('click', () => button.closest('dialog').close()));
$('form').addEventListener('submit', event => {
  event.preventDefault();
  if (state && $('line').value.trim()) {
    markChanged();
    send($('line').value).then(answer => answer.ok && toast(answer.text));
    $('line').select();
  }
});

const KEYS = { l: choose, t: toggleTheme, p: whenReady(togglePause), ArrowLeft: whenReady(ACTIONS.previous), ArrowRight: whenReady(ACTIONS.next) };
document.addEventListener('keydown', event => {
  if (!event.ctrlKey && !event.metaKey && !event.altKey && !event.target.closest('#line, #tables, dialog[open]')) {
    KEYS[event.key]?.();
  }
});
new ResizeObserver(render).observe($('scene').parentElement);

teach({ send, toast, texts: step => ({ say: state.say[step], see: state.see[step] }) });
follow(take, connection => {
  document.body.classList.toggle('ended', connection === 'ended' || connection === 'refused');
  $('connection').className = connection === 'on' ? 'dot on' : 'dot off';
  $('connection').textContent = { on: 'live', off: 'reconnecting', silent: 'not responding', ended: 'the testbed has ended', failed: 'error in this page: reload it', refused: 'no token' }[connection];
});
