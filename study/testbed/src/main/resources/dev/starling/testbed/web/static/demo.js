// The panel of a demonstration. It plays the events of each step at a readable pace, and lets the reader step through them.
import { isSaved } from './api.js';
import { styleOf } from './demo-layout.js';
import { drawScene, drawPackets, drawTables } from './demo-paint.js';
import { showCaptionAt } from './lesson.js';
import { $, button, calm, fill, group, onClick, showChips, showLegend, until } from './parts.js';
import { run, onRun, send as sendCommand } from './run.js';
import { tabStorage } from './storage.js';

const PACKET_MS = 1000;
const HOP_MS = 1800;
const REST_MS = 900;
/** A step with many events plays faster, so that it takes about this long at most. */
const STEP_MS = 16_000;
/** The legend's symbol for each shape of a node. */
const KEY_SHAPES = { peer: 'round', router: 'square', server: 'diamond', key: 'diamond' };
const KEPT_KEY = 'starling-frames';

/** The latest event from the server. */
let state = null;
/** The last frame of the previous step. */
let before = null;
/** The index of the displayed frame. */
let index = 0;
/** {beganMs, arrived} of the displayed frame while it plays, or null. */
let playing = null;
/** Whether the reader has yet to see the last frame of the step. */
let unseen = false;
/** The frames of each command so far, for the export: the server sends only the latest. {number} of the run, and the {steps} among them that a lesson prescribes. */
const kept = JSON.parse(tabStorage.getItem(KEPT_KEY) ?? '{ "commands": [], "steps": 0 }');

const frame = () => state.frames[index];
const isLast = () => index === state.frames.length - 1;
const travelMsOf = ({ packets }) => styleOf(state.demo).byHop && packets.length ? HOP_MS : packets.length * PACKET_MS;
const frameBefore = number => state.frames[number - 1] ?? before;
/** Returns the frames of the displayed step. Only a saved run has those of other steps too. */
const ofStep = () => state.frames.filter(each => each.command === frame().command);

/** Draws the displayed frame. Until its packets have arrived, the nodes and tables are those of the previous one. */
export function redraw() {
  if (!state) {
    return;
  }
  const pending = playing && !playing.arrived;
  const shown = pending && frameBefore(index) || frame();
  const endsStep = ofStep().at(-1) === frame();
  // After the last event, everything that the step has changed is highlighted.
  drawTables(shown, pending ? null : frameBefore(endsStep ? index + 1 - ofStep().length : index));
  $('event').textContent = frame().text;
  drawScene(state.demo, shown);
  const drops = styleOf(state.demo).keepsDrops && endsStep && !playing ? ofStep().flatMap(each => each.packets).filter(([, , dropped]) => dropped) : [];
  drawPackets(frame().packets, pending ? 0 : 1, drops);
  $('position').textContent = `event ${index + 1} of ${state.frames.length}, at ${(frame().timeMs / 1000).toFixed(3)} s`;
  $('play').textContent = playing ? 'Pause' : isLast() ? 'Replay' : 'Play';
  // A disabled button would lose the focus.
  $('previous').ariaDisabled = String(index === 0);
  $('next').ariaDisabled = $('skip').ariaDisabled = String(isLast() && !playing);
  [...$('events').children].forEach((item, each) => {
    item.hidden = unseen && each > index; // Later events would give the answer away.
    item.firstChild.ariaCurrent = String(each === index);
  });
  // Scroll only the list, because scrolling the window would move the picture on a phone.
  $('events').scrollTop = $('events').children[index].offsetTop - $('events').clientHeight / 3;
  showCaptionAt(isSaved ? index : Infinity);
}

/** Shows a frame, and either plays on from it or stops there. */
function go(to, play) {
  index = Math.max(0, Math.min(to, state.frames.length - 1));
  const mine = playing = play ? { beganMs: performance.now(), arrived: !frame().packets.length || calm.matches } : null;
  unseen &&= play || !isLast();
  redraw();
  if (play) {
    requestAnimationFrame(() => animate(mine));
  }
}

function animate(mine) {
  if (playing !== mine) {
    return;
  }
  const normalMs = ofStep().reduce((sum, each) => sum + travelMsOf(each) + REST_MS, 0);
  const elapsedMs = (performance.now() - mine.beganMs) * Math.max(1, normalMs / STEP_MS);
  const travelMs = travelMsOf(frame());
  if (!mine.arrived && elapsedMs < travelMs) {
    drawPackets(frame().packets, elapsedMs / travelMs);
  } else if (!mine.arrived) {
    mine.arrived = true;
    redraw();
  }
  if (elapsedMs >= travelMs + (isLast() ? 0 : REST_MS)) {
    go(index + 1, !isLast());
  } else {
    requestAnimationFrame(() => animate(mine));
  }
}

function keepFrames({ run: number, version, frames }) {
  // A rewind repeats the steps exactly, but not the student's own commands.
  kept.commands.length = Math.min(version - 1, number === kept.number ? Infinity : kept.steps + 1);
  kept.commands[version - 1] = frames;
  kept.number = number;
  try {
    tabStorage.setItem(KEPT_KEY, JSON.stringify(kept));
  } catch {
    // The storage is full, so an export after a reload says that it lacks some steps.
  }
}

/** Returns the finished steps that have frames. */
const finishedSteps = () => run.scenario?.steps.slice(0, run.done).filter(step => !step.refused) ?? [];

onRun(() => { kept.steps = run.number === kept.number ? finishedSteps().length : kept.steps; });

export const EVENTS = ['demo'];
export const runShown = () => state?.run;

export function take(event) {
  const earlier = state?.run === event.run ? state : null;
  if (!event.frames.length || event.version === earlier?.version) {
    return;
  }
  state = event;
  if (!isSaved) {
    keepFrames(event);
  }
  before = earlier?.frames.at(-1) ?? null;
  unseen = before !== null;
  document.body.dataset.demo = state.demo;
  showLegend((state.legend?.length ? state.legend : styleOf(state.demo).legend).map(([tone, shape, name]) => ({ name, shape: `${KEY_SHAPES[shape] ?? shape} ${tone}`, style: '' })));
  $('events').replaceChildren(...state.frames.map((each, number) => group('li', '', button(each.text, () => go(number, false)))));
  // A run that has just been loaded shows its result, and Replay shows how that came about.
  go(before || isSaved ? 0 : Infinity, before !== null);
}

export async function send(command) {
  const earlier = state;
  const answer = await sendCommand(command);
  // The response can overtake the event with the frames.
  await until(() => !answer.ok || state !== earlier, 5000);
  await until(() => !answer.ok || !unseen);
  return answer;
}

export const pictures = () => [{ name: state.demo, svg: $('scene') }];

/** Returns the frames of all commands as one event. The time of a caption is the index of its frame. */
export function save() {
  const [frames, captions] = [[], []];
  Array.from(kept.commands).forEach((own, command, all) => {
    const { say, see } = command === 0 ? { say: run.scenario?.steps[0].say } : finishedSteps()[command - 1] ?? { say: 'These are commands of the reader’s own.' };
    const gap = command > 0 && !all[command - 1] ? 'This file lacks the steps before this one. ' : '';
    if (own) {
      captions.push([frames.length, gap + say], ...see ? [[frames.length + own.length - 1, `${gap}${say} ${see}`]] : []);
      frames.push(...own.map(each => ({ ...each, command })));
    }
  });
  return { event: { ...state, frames }, captions };
}

const whenReady = action => () => state && action();
const previous = whenReady(() => go(index - 1, false));
const next = whenReady(() => go(index + 1, false));
const play = whenReady(() => go(!playing && isLast() ? 0 : playing ? index : index + 1, !playing));
const skip = whenReady(() => go(Infinity, false));

export const KEYS = [['p', 'pause, continue or replay the step', play], ['ArrowLeft', 'the previous event', previous], ['ArrowRight', 'the next event', next], ['e', 'skip to the end of the step', skip]];

onClick({ previous, next, play, skip });
fill($('title'), 'lesson');
fill($('events-title'), isSaved ? 'Events' : 'Events of this step');
showChips([['real protocol code in a ', 'simulated', ' network']]);
new ResizeObserver(() => requestAnimationFrame(redraw)).observe($('scene').parentElement);
