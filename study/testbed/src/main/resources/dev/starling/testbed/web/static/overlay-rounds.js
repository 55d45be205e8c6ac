// The finished rounds of an overlay, as a source for the timeline.
import { get } from './api.js';
import { placesOf } from './overlay-shown.js';
import { withLateResponses } from './overlay-kademlia.js';
import * as timeline from './timeline.js';

const [HAD_FAULT, WAS_RESTARTED] = [11, 12]; // Columns of a round's row.
let kept = []; // The pictures at the end of each round.
let held = []; // The same, frozen while an earlier time is shown.
let reading = null; // The list for which a request is in flight.
let liveNs = 0;

const ns = ms => Math.round(ms * 1e6);
const rowOf = round => round.rounds[0];
const rangeOf = rounds => rounds.length ? [ns(rounds[0].beganMs), ns(rounds.at(-1).timeMs)] : null;
const roundAt = timeNs => held.findLast(round => ns(round.beganMs) <= timeNs);
/** Returns the time from a round's start to its last step. */
const lastedNs = round => ns(Math.max(0, ...round.walks.map(walk => walk.steps.at(-1)?.[0] ?? 0)));

export const lastRound = () => kept.at(-1);
export const wholeRound = () => timeline.isPast() ? roundAt(timeline.shownNs()) : lastRound();

/** Returns a walk as it was at a time after its start. */
export function walkAt(walk, untilMs) {
  const all = walk.all ?? walk.steps;
  const steps = all.filter(step => step[0] <= untilMs);
  // A walk without steps either succeeded immediately or waited until the end of the round.
  const done = walk.done && all.every(step => step[0] <= untilMs || step.late) && (all.length > 0 || walk.outcome.startsWith('found'));
  return { ...walk, all, steps, done, outcome: done ? walk.outcome : '', untilMs };
}

/** Returns the picture at the displayed time, which is not the present. */
export function moment() {
  const timeNs = timeline.shownNs();
  const round = roundAt(timeNs);
  const over = timeNs >= ns(round.timeMs);
  const walks = over ? round.walks : round.walks.map(walk => walkAt(walk, timeNs / 1e6 - round.beganMs));
  return { ...round, over, timeMs: timeNs / 1e6, walks, rounds: held.filter(each => ns(each.timeMs) <= timeNs).slice(-60).map(rowOf) };
}

/** Reads the rounds that have ended since the last call. The second argument is true if another run has started. */
export async function readRounds(live, restarted) {
  liveNs = ns(live.timeMs);
  if (restarted) {
    kept = [];
    timeline.reset();
  }
  timeline.update();
  const mine = kept;
  const from = kept.length ? rowOf(kept.at(-1))[0] + 1 : 1;
  if (reading === mine || !(live.rounds.at(-1)?.[0] >= from)) {
    return;
  }
  reading = mine;
  const answer = await get('/api/rounds?from=' + from).catch(() => null); // A failed request is repeated with the next picture.
  reading = reading === mine ? null : reading;
  if (answer && mine === kept) {
    for (const round of answer.rounds) {
      kept.push({ ...withLateResponses(round), over: true, known: placesOf(round, rowOf(round)[WAS_RESTARTED] ? null : kept.at(-1)) });
    }
    kept.splice(0, kept.findIndex(round => rowOf(round)[0] >= answer.first));
    if (from === 1) {
      timeline.open();
    }
    timeline.update();
  }
}

/** @param show draws the displayed time */
export const offerRounds = show => timeline.use({
  show, nowNs: () => liveNs, range: () => rangeOf(kept) ?? [0, 0], known: () => rangeOf(held), prepare: () => { held = [...kept]; },
  marks: () => (timeline.isPast() ? held : kept).map(round => {
    const [number, happened] = rowOf(round);
    return { timeNs: ns(round.beganMs), text: `round ${number}${happened && ': ' + happened}`, shape: happened ? 'command' : 'tick', colour: !happened ? 'dim' : rowOf(round)[HAD_FAULT] ? 'bad' : 'good' };
  }),
  replayLatest: () => lastRound() && timeline.replay(ns(lastRound().beganMs), lastedNs(lastRound()) || 5e8),
  advance(timeNs, wallNs, speed) {
    // Most of a round is idle, and that part is not slowed down.
    const rests = timeNs > ns(roundAt(timeNs).beganMs) + lastedNs(roundAt(timeNs));
    return Math.min(ns(held.find(round => ns(round.beganMs) > timeNs)?.beganMs ?? Infinity), timeNs + wallNs * (rests ? Math.max(1, speed) : speed));
  },
});
