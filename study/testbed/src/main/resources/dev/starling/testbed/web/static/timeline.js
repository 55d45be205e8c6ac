// The timeline below all views, for seeking, replaying at any speed, and showing when commands ran.
import { store, live, newest, onChange, seconds } from './store.js';
import { look, looked } from './api.js';
import { prepare, known, travel, returnToNow } from './past.js';
import { colour } from './colours.js';
import { choose, hops } from './spread.js';

const $ = id => document.getElementById(id);
const slider = $('tl-at');
const AT_ONCE_MS = 90; // The interval at which views are updated during playback. Animations are drawn in every frame.
const WATCHED_S = 6; // The target duration of a message's replay.
const BEFORE_NS = 2e6;
const FAULTS = /^(kill|cut|partition|loss|latency)\b/;
const HEALING = /^(heal|add|topology)\b|^loss 0(\.0*)?%?$/;
let playing = null; // {wallMs, untilNs}
let toldMs = 0;
let wanted = null; // The time to show once the log has been read.
let drawnKey = '';
let opened = false; // Whether the time from the URL has been applied.

/** The end of the timeline, which grows with the run and is frozen while an earlier time is shown. */
const end = () => store.past && known() ? known()[1] : live.timeNs;

/** The start of the timeline. Data that the page has read remains after the testbed discards it. */
const start = () => store.past && known() ? known()[0] : live.sinceNs;

/** Shows a time, after reading the log up to it if necessary. */
export async function goTo(timeNs, keepMessage = false) {
  wanted = timeNs;
  if (!store.past || timeNs > end()) {
    $('tl-time').textContent = 'reading …';
    try {
      await prepare();
    } catch {
      // The data read earlier can still be shown.
    }
    if (wanted === null || !known()) {
      show();
      return;
    }
  }
  at(wanted, keepMessage);
  remember();
}

function at(timeNs, keepMessage = false) {
  const [first, last] = known();
  const time = Math.max(first, Math.min(last, timeNs));
  travel(time);
  toldMs = performance.now();
  if (!keepMessage) {
    follow(time);
  }
  show();
}

let playedAgain = null; // The replayed message, which is shown from shortly before its publication.

/** Selects the message that was spreading at a time, unless the selected one was spreading too. */
function follow(timeNs) {
  if (store.snapshot) {
    return;
  }
  const chosen = live.items.get(store.message);
  const leadNs = store.message === playedAgain ? BEFORE_NS : 0;
  if (chosen && chosen.publishedNs - leadNs <= timeNs && timeNs <= chosen.publishedNs + (chosen.max ?? 0) * 1e6 + 2e9) {
    return;
  }
  const latest = [...store.items.values()].filter(item => timeNs - item.publishedNs < 20e9).reduce((best, item) => best && best.publishedNs > item.publishedNs ? best : item, null);
  if (latest) {
    choose(latest.id);
  }
}

/** Returns to the live view. */
export function now() {
  wanted = playing = null;
  if (store.past) {
    returnToNow();
    look({ time: null });
  }
  show();
}

export function play() {
  if (playing) {
    playing = null;
    document.body.classList.remove('playing');
    // During playback, counts and texts are updated only periodically, so update them now.
    at(store.timeNs);
    remember();
    show();
    return;
  }
  if (store.past) {
    begin();
  } else {
    const item = live.items.get(store.message) ?? newest(live.items);
    item && item.publishedNs >= live.sinceNs ? again(item) : goTo(Math.max(live.sinceNs, live.timeNs - 10e9)).then(begin);
  }
}

function begin(untilNs = Infinity) {
  if (store.past) {
    playing = { wallMs: performance.now(), untilNs };
    show();
  }
}

/** Selects the speed at which a duration takes a few seconds, and returns the exact speed for that. */
function slowDown(durationNs) {
  const slow = durationNs / 1e9 / WATCHED_S;
  const speeds = [...$('tl-speed').options].map(option => Number(option.value));
  $('tl-speed').value = String(speeds.reduce((best, speed) => Math.abs(Math.log(speed / slow)) < Math.abs(Math.log(best / slow)) ? speed : best));
  return slow;
}

/** Replays a range of time in slow motion, followed by the live view. It returns when the replay ends or is stopped. */
export async function replay(fromNs, untilNs) {
  slowDown(Math.max(1, untilNs - fromNs));
  playing = null;
  await goTo(fromNs, true);
  begin(untilNs);
  for (const mine = playing; mine && playing === mine;) {
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

/** Replays a message in slow motion, since on real sockets it takes only milliseconds. With {@code once}, the live view follows. */
export async function again(item, once = false) {
  playedAgain = item.id;
  choose(item.id);
  const slow = slowDown((item.max ?? 100) * 1e6);
  playing = null;
  await goTo(item.publishedNs - BEFORE_NS * Math.min(1, slow * 10), true);
  begin(once ? item.publishedNs + 1.1e6 * (item.max ?? 0) : Infinity);
}

function frame(wallMs) {
  if (playing && !store.past) {
    playing = null;
  }
  if (playing) {
    const passed = Math.max(0, wallMs - playing.wallMs) * 1e6 * Number($('tl-speed').value);
    playing.wallMs = Math.max(wallMs, playing.wallMs);
    const time = store.timeNs + passed;
    if (time >= Math.min(end(), playing.untilNs)) {
      now();
    } else if (wallMs - toldMs > AT_ONCE_MS) {
      at(time);
    } else {
      store.timeNs = time;
      say();
    }
  }
  requestAnimationFrame(frame);
}

// ---- marks

/** Returns the commands and publications with their start times. */
function marks() {
  const asked = live.controls.filter(control => control.ok && !/^(publish|step|speed|pause|resume)\b/.test(control.command))
    .map(({ timeNs, command }) => ({ timeNs, text: command, colour: HEALING.test(command) ? 'good' : FAULTS.test(command) ? 'bad' : 'dim' }));
  const published = [...live.items.values()].map(item => ({ timeNs: item.publishedNs, text: `publish ${item.from} ${item.text}`, colour: 'warm', item }));
  return [...asked, ...published].filter(mark => mark.timeNs >= start()).sort((a, b) => a.timeNs - b.timeNs);
}

/** Goes to the previous or next mark. */
export function jump(direction) {
  const all = marks();
  const time = store.timeNs;
  const near = direction < 0 ? all.findLast(mark => mark.timeNs < time - BEFORE_NS * 1.5) : all.find(mark => mark.timeNs > time + BEFORE_NS * 1.5);
  if (near) {
    visit(near);
  } else if (direction > 0) {
    now();
  }
}

function visit(mark) {
  playing = null;
  if (mark.item) {
    choose(mark.item.id);
  }
  goTo(mark.timeNs);
}

const remember = () => look({ time: store.past ? (store.timeNs / 1e9).toFixed(9) : null });

function drawMarks() {
  const box = $('tl-marks');
  const width = box.clientWidth;
  const all = marks();
  const span = Math.max(1, end() - start());
  const key = `${width} ${all.length} ${Math.round(span / 2e8)} ${document.documentElement.dataset.theme}`;
  if (key === drawnKey || !width) {
    return;
  }
  drawnKey = key;
  const svg = d3.select(box).selectAll('svg').data([0]).join('svg').attr('width', width).attr('height', 16);
  svg.selectAll('path').data(all).join('path')
    .attr('d', mark => mark.item ? 'M-5 3H5L0 13Z' : 'M-1.5 1H1.5V15H-1.5Z').attr('fill', mark => colour(mark.colour))
    .attr('transform', mark => `translate(${9 + (width - 18) * (mark.timeNs - start()) / span} 0)`)
    .on('click', (event, mark) => visit(mark))
    .selectAll('title').data(mark => [mark]).join('title').text(mark => `${seconds(mark.timeNs)} ${mark.text}`);
}

// ---- the bar

function say() {
  const time = store.timeNs;
  $('tl-time').textContent = store.past ? seconds(time) : 'now';
  $('time').textContent = seconds(time);
  slider.value = String((time - start()) / Math.max(1, end() - start()));
  slider.setAttribute('aria-valuetext', store.past ? seconds(time) : 'now');
}

function show() {
  say();
  document.body.classList.toggle('past', store.past);
  document.body.classList.toggle('playing', playing !== null);
  $('tl-now').disabled = !store.past;
  $('tl-play').textContent = playing ? '❚❚' : '▶';
  $('tl-play').setAttribute('aria-label', playing ? 'Pause the replay' : 'Replay');
  drawMarks();
}

slider.addEventListener('input', () => {
  playing = null;
  const share = Number(slider.value);
  const time = start() + share * (end() - start());
  if (share > .998) {
    now();
  } else if (store.past) {
    at(time);
  } else {
    goTo(time);
  }
});
slider.addEventListener('change', remember);
slider.addEventListener('keydown', event => {
  // Step by a tenth of a second of playback, which is finer at slow speeds.
  const step = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
  if (step) {
    event.preventDefault();
    playing = null;
    goTo(store.timeNs + step * 1e8 * Number($('tl-speed').value));
  }
});
$('tl-play').addEventListener('click', play);
$('tl-now').addEventListener('click', now);

/** Goes to the time from the URL. */
export function open() {
  const time = Math.round(Number(looked.time) * 1e9);
  opened = true;
  if (looked.time && time >= live.sinceNs && time <= live.timeNs) {
    goTo(time, Boolean(looked.trace));
  } else if (looked.time) {
    look({ time: null });
  }
}

/** Returns the drawn state, for tests. */
export const drawn = () => ({ marks: marks().map(({ timeNs, text }) => ({ timeNs, text })), hops: hops(), playing: playing !== null });

onChange(what => {
  if (what.has('all')) {
    playing = wanted = null;
    opened = false;
    drawnKey = '';
    show();
  } else if (!store.past) {
    if (opened && looked.time && wanted === null) {
      look({ time: null }); // A command has returned the page to the present.
    }
    show();
  } else if (what.has('live') || what.has('theme')) {
    drawMarks();
  }
});
requestAnimationFrame(frame);
