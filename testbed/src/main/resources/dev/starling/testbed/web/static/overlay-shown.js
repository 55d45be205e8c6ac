// The moment of an overlay that is shown, the present one or an earlier one, and what it says.

export const SERVER = -1;
const DEAD_MAX = 64;

/** A picture as the testbed tells it, with {beganMs} of its round and {known}: where on the ring everybody was last, the dead too. */
export let now = null;

export function show(picture) {
  now = picture;
}

/** Does something as if another picture were shown. */
export function within(picture, work) {
  const before = now;
  now = picture;
  try {
    return work();
  } finally {
    now = before;
  }
}

export const searching = () => now.overlay === 'kademlia';
/** Who looks for files: all searches of a round are one picture. */
export const files = () => now.overlay === 'gnutella' || now.overlay === 'napster';
export const serverLives = () => now.peers.some(peer => peer[0] === SERVER);
export const nameOf = number => number === SERVER ? 'the server' : 'peer ' + number;

/** Right after the searches of a round have begun nobody can have an answer. */
export const early = () => now.timeMs - now.beganMs < 700;

/** The steps of a walk, at an earlier moment also those that are still to come. */
export const whole = walk => walk.all ?? walk.steps;

/** When each search had its first answer, one after the other. */
export const answered = (steps = walk => walk.steps) => now.walks.flatMap(walk => steps(walk).slice(0, 1)).sort((a, b) => a[0] - b[0]);

/** All searches together. */
function together() {
  const steps = now.walks.flatMap(walk => walk.steps).sort((a, b) => a[0] - b[0]);
  return now.walks.length ? { number: 0, from: null, what: 'all searches', steps, done: true, outcome: `${answered().length} of ${now.walks.length} found${early() ? ' so far' : ''}` } : null;
}

/** The walk of that number; without one, the way with the most hops says the most. */
export function walkOf(chosen) {
  const most = walk => whole(walk).reduce((hops, step) => Math.max(hops, step[3]), 0) * 1000 + whole(walk).length;
  return now.walks.find(walk => walk.number === chosen)
    ?? (files() ? together() : now.walks.reduce((best, walk) => best && most(best) >= most(walk) ? best : walk, null));
}

export const describe = walk => files() ? `${walk.from === null ? 'Searches of this round' : `Peer ${walk.from} looks for ${walk.what}`}: ${walk.outcome || 'no answer'}.` : searching()
  ? `Peer ${walk.from} looks for ${walk.what}: ${walk.outcome || 'under way'}.`
  : `${walk.what}: ${walk.steps.length} have it.`;

/** Where everybody of a picture stands, and the dead of one before it. Where peers stand by their numbers, the dead keep their turn. */
export function placesOf(picture, before) {
  const known = new Map(before?.overlay === picture.overlay ? before.known : []);
  const living = picture.peers.filter(([, place]) => place !== null);
  living.forEach(([number, place]) => known.set(number, place));
  if (picture.overlay !== 'kademlia') {
    const all = Math.max(...known.keys()) + 1;
    known.forEach((place, number) => known.set(number, number / all));
  }
  const alive = new Set(living.map(([number]) => number));
  [...known.keys()].filter(number => !alive.has(number)).slice(0, -DEAD_MAX).forEach(number => known.delete(number));
  return known;
}
