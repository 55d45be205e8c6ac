// Draws messages in flight as dots in the network view. A lost message ends halfway with a cross.
import { store } from './store.js';
import { colour, kindColour } from './colours.js';
import { hidden } from './kinds.js';
import { flightsAt } from './past.js';
import { isPlaying } from './timeline.js';
import { calm } from './parts.js';

const FLIGHTS_MAX = 1500;
const CARRIERS = new Set(['PUBLISH', 'MESSAGE']);
let flying = [];
const landing = new Map(); // peer number → the arrival time of the next dot that carries a published item.

/** Returns when a dot with a published item reaches a peer, or undefined if none is in flight. */
export const landsAt = number => landing.get(number);

export const inFlight = () => flying.length;

export function forgetFlights() {
  flying = [];
  landing.clear();
}

/** Animates messages. The testbed reports them after their arrival, and each dot lasts long enough to be seen. */
export function fly(messages) {
  const now = performance.now();
  const speed = Number.isFinite(store.clock.speed) ? store.clock.speed : 50;
  for (const [from, to, kind, sentNs, endNs, lost] of messages) {
    if (flying.length > FLIGHTS_MAX) {
      return;
    }
    if (hidden(kind) && !lost) {
      continue;
    }
    const length = Math.max(380, Math.min(1500, (endNs - sentNs) / 1e6 / speed));
    const begin = now + Math.random() * 100;
    flying.push({ from, to, kind, lost, begin, end: begin + length });
    if (!lost && CARRIERS.has(kind) && !landing.has(to)) {
      landing.set(to, begin + length);
    }
  }
}

/** Returns the peers whose dots have arrived since the last call. */
export function land(now) {
  const landed = [];
  for (const [number, end] of landing) {
    if (end <= now) {
      landing.delete(number);
      landed.push(number);
    }
  }
  return landed;
}

/** Returns the messages in flight at the displayed time, each with the fraction of its path covered. */
export function flightsShown(now) {
  if (store.past) {
    flying = [];
    return calm.matches && isPlaying() ? [] : flightsAt(store.timeNs, FLIGHTS_MAX).filter(flight => flight.lost || !hidden(flight.kind));
  }
  flying = flying.filter(flight => now < flight.end);
  flying.forEach(flight => { flight.share = (now - flight.begin) / (flight.end - flight.begin); });
  return flying.filter(flight => flight.share >= 0);
}

/** Draws small squares for large networks. With software rendering, they cost a tenth as much as dots with tails. */
export function paintSpecks(context, screen, flights) {
  for (const [style, some] of d3.group(flights, flight => flight.lost ? colour('bad') : flight.style ?? kindColour(flight.kind))) {
    context.fillStyle = style;
    for (const { from, to, lost, share } of some) {
      const [one, other] = [screen(from), screen(to)];
      if (one && other) {
        const way = lost ? Math.min(share, .5) : share;
        context.fillRect(Math.round(one.x + (other.x - one.x) * way) - 2, Math.round(one.y + (other.y - one.y) * way) - 2, 4, 4);
      }
    }
  }
}
