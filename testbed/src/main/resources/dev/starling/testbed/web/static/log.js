// The log of observations, as far as the testbed remembers it: read when a view wants it, once for all of them.
import { live, onChange } from './store.js';
import { get } from './api.js';
import { Events } from './events.js';

const PART = 20_000;
export const events = new Events();
let reading = Promise.resolve();

/** Reads on to where the totals of the page stand, so that both speak of the same observations. */
export function read() {
  reading = reading.catch(() => {}).then(readOn);
  return reading;
}

async function readOn() {
  const { generation, next } = live;
  while (events.next < next) {
    const from = Math.max(0, events.next);
    const part = await get(`/api/history?from=${from}&most=${Math.min(PART, next - from)}`);
    if (generation !== live.generation) {
      return;
    }
    if (part.first > from && events.next >= 0) {
      events.clear(); // What lies between was forgotten meanwhile: a picture with a hole would lie.
    }
    events.take(part);
    if (part.first > next) {
      return;
    }
  }
}

onChange(what => {
  if (what.has('all')) {
    events.clear();
  }
});
