// The slider that selects the time, with the faults and the failure above it.
import { element } from './tables.js';
import { seconds } from './units.js';
import { fill } from './dom.js';
import { run } from './run.js';
import { $, state, update, goTo, isShown } from './state.js';

function mark({ start, end = start, text, type = '' }) {
  const percent = time => 100 * Math.max(0, Math.min(1, (time - run.startNs) / (run.nowNs - run.startNs || 1)));
  const made = element('i', '', type);
  made.title = text;
  made.style.left = percent(start) + '%';
  made.style.width = percent(end) - percent(start) + '%';
  return made;
}

export function drawTimeline() {
  Object.assign($('tl-at'), { min: run.startNs, max: run.nowNs, value: state.time });
  $('tl-at').setAttribute('aria-valuetext', seconds(state.time));
  $('tl-time').textContent = seconds(state.time);
  $('tl-now').disabled = state.follow;
  const marks = run.faults.concat(run.failure ?? []);
  fill($('tl-marks'), [run.nowNs, marks.length], () => marks.map(mark));
}

/** Returns a time for each message at which the network view shows it in flight. */
const stops = () => run.messages.filter(isShown).map(({ start, end }) => Math.min(run.nowNs, start + Math.min(end - start, 2e8) / 2)).sort((a, b) => a - b);

$('tl-at').addEventListener('input', event => goTo(Number(event.target.value)));
$('tl-back').addEventListener('click', () => goTo(stops().findLast(time => time < state.time) ?? run.startNs));
$('tl-next').addEventListener('click', () => goTo(stops().find(time => time > state.time) ?? run.nowNs));
$('tl-now').addEventListener('click', () => update({ follow: true }));
