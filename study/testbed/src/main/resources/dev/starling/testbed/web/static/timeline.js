// The timeline below a panel, for seeking, replaying at any speed, and showing when commands ran. All times are in nanoseconds.
//
// A panel provides its history as a source with the following functions.
// - nowNs(), range(): Return the present time, and the range that could be shown.
// - prepare(), known(): Read and freeze the history, and return the range that has been read, or null.
// - show(timeNs, keepsSelection): Shows an earlier time, or the present for null.
// - marks(): Returns {timeNs, text, colour, shape, select} for each event of note.
// - replayLatest(): Starts the replay that the play button offers in the present.
// - glide(timeNs): Optionally moves only the animations, which is cheaper than `show`.
// - advance(timeNs, wallNs, speed): Optionally returns the time that a replay reaches, so that it can pass idle periods quickly.
import { look, looked } from './api.js';
import { $, fill, onClick, svgElement, until } from './parts.js';
import { rememberControls } from './storage.js';
import { seconds } from './units.js';

const slider = $('tl-at');
const AT_ONCE_MS = 90; // The interval at which views are updated during playback. Animations are drawn in every frame.
const WATCHED_NS = 6e9; // The target duration of a replay.
const SAME_NS = 3e6; // A mark that is this close counts as the displayed one.
const SHAPES = { message: 'M-5 3H5L0 13Z', command: 'M-1.5 1H1.5V15H-1.5Z', tick: 'M-.5 9H.5V15H-.5Z' };
const listeners = [];
let source = null;
let pastNs = null; // The displayed time, or null for the present.
let wantedNs = null; // The time to show once the history has been read.
let playing = null; // {wallMs, untilNs}
let shownMs = 0;

export const isPast = () => pastNs !== null;
export const isPlaying = () => playing !== null;
export const shownNs = () => pastNs ?? source?.nowNs() ?? 0;

/** Registers a callback that receives the displayed time, which is Infinity for the present. */
export const onMove = listener => listeners.push(listener);

/** The range grows with the run, and is frozen while an earlier time is shown. */
const range = () => isPast() && source.known() || source.range();
const speed = () => Number($('tl-speed').value);
const remember = () => look({ time: isPast() ? (pastNs / 1e9).toFixed(9) : null });

export function use(history) {
  source = history;
  $('timeline').hidden = false;
  rememberControls('tl-speed');
  requestAnimationFrame(frame);
}

/** Shows a time, after reading the history up to it if necessary. */
export async function goTo(timeNs, keepsSelection = false) {
  wantedNs = timeNs;
  playing = null;
  if (!isPast() || timeNs > range()[1]) {
    $('tl-time').textContent = 'reading …';
    await source.prepare();
  }
  if (wantedNs !== null && source.known()) {
    at(wantedNs, keepsSelection);
    remember();
  }
  update();
}

function at(timeNs, keepsSelection = false) {
  const [first, last] = source.known();
  pastNs = Math.max(first, Math.min(last, timeNs));
  shownMs = performance.now();
  source.show(pastNs, keepsSelection);
  update();
}

export function returnToNow() {
  wantedNs = playing = null;
  if (isPast()) {
    pastNs = null;
    source.show(null);
    remember();
  }
  update();
}

/** Returns to the present because another run has started. */
export function reset() {
  pastNs = wantedNs = playing = null;
  update();
}

/** Goes to the time from the URL, if the history has it. */
export function open(keepsSelection) {
  const timeNs = Math.round(Number(looked.time) * 1e9);
  const [first, last] = source.range();
  looked.time && timeNs >= first && timeNs <= last ? goTo(timeNs, keepsSelection) : remember();
}

function begin(untilNs = Infinity) {
  playing = isPast() ? { wallMs: performance.now(), untilNs } : null;
  update();
}

/** Replays from a time, at the speed at which a duration takes a few seconds. It returns when the replay ends or is stopped. */
export async function replay(fromNs, durationNs, untilNs) {
  const error = each => Math.abs(Math.log(each * WATCHED_NS / Math.max(1, durationNs)));
  $('tl-speed').value = [...$('tl-speed').options].map(option => option.value).reduce((best, each) => error(each) < error(best) ? each : best);
  await goTo(fromNs, true);
  begin(untilNs);
  const mine = playing;
  await until(() => !mine || playing !== mine);
}

function play() {
  // During playback, counts and texts are updated only periodically, so stopping shows the time again.
  return playing ? goTo(pastNs) : isPast() ? begin() : source.replayLatest();
}

function frame(wallMs) {
  if (playing) {
    const wallNs = Math.max(0, wallMs - playing.wallMs) * 1e6;
    const timeNs = source.advance?.(pastNs, wallNs, speed()) ?? pastNs + wallNs * speed();
    playing.wallMs = Math.max(wallMs, playing.wallMs);
    if (timeNs >= Math.min(range()[1], playing.untilNs)) {
      returnToNow();
    } else if (!source.glide || wallMs - shownMs > AT_ONCE_MS) {
      at(timeNs);
    } else {
      source.glide(pastNs = timeNs);
      showTime();
    }
  }
  requestAnimationFrame(frame);
}

export const marks = () => source.marks().filter(mark => mark.timeNs >= range()[0]).sort((one, other) => one.timeNs - other.timeNs);

function visit(mark) {
  mark.select?.();
  goTo(mark.timeNs);
}

function jump(direction) {
  const near = direction < 0 ? marks().findLast(mark => mark.timeNs < shownNs() - SAME_NS) : marks().find(mark => mark.timeNs > shownNs() + SAME_NS);
  near ? visit(near) : direction > 0 && returnToNow();
}

function drawMarks() {
  const width = $('tl-marks').clientWidth;
  const [first, last] = range();
  const all = marks();
  fill($('tl-marks'), [width, all.length, all.at(-1)?.timeNs, Math.round((last - first) / 2e8)], () => {
    const svg = svgElement('svg', { width: '100%', height: 16 });
    // The small marks are drawn first, so that the large ones are on top.
    for (const mark of all.toSorted((one, other) => (other.shape === 'tick') - (one.shape === 'tick'))) {
      const x = 9 + (width - 18) * Math.min(1, (mark.timeNs - first) / Math.max(1, last - first));
      const path = svgElement('path', { d: SHAPES[mark.shape], fill: `var(--${mark.colour})`, transform: `translate(${x} 0)` }, svg);
      svgElement('title', {}, path, `${seconds(mark.timeNs)} ${mark.text}`);
      path.addEventListener('click', () => visit(mark));
    }
    return [svg];
  });
}

function showTime() {
  const [first, last] = range();
  $('time').textContent = seconds(shownNs());
  $('tl-time').textContent = slider.ariaValueText = isPast() ? seconds(pastNs) : 'now';
  slider.value = String(isPast() ? (pastNs - first) / Math.max(1, last - first) : 1);
}

/** Shows the state of the timeline. A panel calls it when its history has grown. */
export function update() {
  if (source) {
    showTime();
    document.body.classList.toggle('past', isPast());
    $('tl-now').disabled = !isPast();
    fill($('tl-play'), playing ? '❚❚' : '▶');
    $('tl-play').ariaLabel = playing ? 'Pause the replay' : 'Replay';
    drawMarks();
    listeners.forEach(listener => listener(pastNs ?? Infinity));
  }
}

export const keys = () => source ? [
  ['v', 'replay, or stop the replay', play], ['e', 'return to the present', returnToNow], ['[', 'go to the previous mark', () => jump(-1)], [']', 'go to the next mark', () => jump(1)],
] : [];

slider.addEventListener('input', () => {
  const [first, last] = range();
  const timeNs = first + Number(slider.value) * (last - first);
  playing = null;
  Number(slider.value) > .998 ? returnToNow() : isPast() ? at(timeNs) : goTo(timeNs);
});
slider.addEventListener('change', remember);
slider.addEventListener('keydown', event => {
  // Step by a tenth of a second of playback, which is finer at slow speeds.
  const step = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
  if (step) {
    event.preventDefault();
    goTo(Math.min(shownNs(), range()[1]) + step * 1e8 * speed());
  }
});
onClick({ 'tl-play': play, 'tl-now': returnToNow });
new ResizeObserver(update).observe($('tl-marks'));
