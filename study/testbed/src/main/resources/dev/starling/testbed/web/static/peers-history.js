// The history of live peers, as a source for the timeline.
import { store, live, newest, onChange } from './store.js';
import { prepare, known, travel, showPresent } from './past.js';
import { choose } from './spread.js';
import * as timeline from './timeline.js';

const BEFORE_NS = 2e6;
const FAULTS = /^(kill|cut|partition|loss|latency)\b/;
const HEALING = /^(heal|add|topology)\b|^loss 0(\.0*)?%?$/;
let playedAgain = null; // The replayed message, which is shown from shortly before its publication.

/** Selects the message that was spreading at a time, unless the selected one was spreading too. */
function follow(timeNs) {
  const chosen = live.items.get(store.message);
  const leadNs = store.message === playedAgain ? BEFORE_NS : 0;
  const latest = newest(store.items);
  const isSpreading = chosen && chosen.publishedNs - leadNs <= timeNs && timeNs <= chosen.publishedNs + (chosen.max ?? 0) * 1e6 + 2e9;
  if (!store.snapshot && !isSpreading && latest && timeNs - latest.publishedNs < 20e9) {
    choose(latest.id);
  }
}

/** Replays a message in slow motion, since on real sockets it takes only milliseconds. With {@code once}, the live view follows. */
export function again(item, once = false) {
  const durationNs = (item.max ?? 100) * 1e6;
  playedAgain = item.id;
  choose(item.id);
  timeline.replay(item.publishedNs - Math.min(BEFORE_NS, durationNs / 300), durationNs, once ? item.publishedNs + 1.1e6 * (item.max ?? 0) : Infinity);
}

timeline.use({
  nowNs: () => live.timeNs, range: () => [live.sinceNs, live.timeNs], prepare, known,
  glide: timeNs => { store.timeNs = timeNs; },
  show(timeNs, keepsSelection) {
    timeNs === null ? showPresent() : travel(timeNs);
    if (timeNs !== null && !keepsSelection) {
      follow(timeNs);
    }
  },
  marks: () => [
    ...live.controls.filter(({ ok, command }) => ok && !/^(publish|step|speed|pause|resume)\b/.test(command))
      .map(({ timeNs, command }) => ({ timeNs, text: command, shape: 'command', colour: HEALING.test(command) ? 'good' : FAULTS.test(command) ? 'bad' : 'dim' })),
    ...[...live.items.values()].map(({ id, from, text, publishedNs }) => ({ timeNs: publishedNs, text: `publish ${from} ${text}`, shape: 'message', colour: 'warm', select: () => choose(id) })),
  ],
  replayLatest() {
    const item = live.items.get(store.message) ?? newest(live.items);
    item && item.publishedNs >= live.sinceNs ? again(item) : timeline.replay(live.timeNs - 10e9, 6e9);
  },
});

onChange(what => what.has('all') ? timeline.reset() : (what.has('live') || !store.past && what.has('time')) && timeline.update());
