// The client's copy of the observation log. It is read on demand and shared by all views.
import { live, onChange } from './store.js';
import { get } from './api.js';
import { Events } from './events.js';

const PART = 20_000;
export const events = new Events();
let reading = Promise.resolve();

/** Reads the log up to the position of the page's totals, so that both cover the same observations. */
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
      events.clear(); // The observations in between were overwritten, and a picture with a gap would mislead.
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
