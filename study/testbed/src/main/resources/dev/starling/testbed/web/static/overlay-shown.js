// The displayed state of an overlay, present or past, and the values derived from it.

export const SERVER = -1;
const DEAD_MAX = 64;

/** The picture from the testbed, plus {beganMs} and {over} of its round, and {known}, the last ring position of every live or dead peer. */
export let now = null;

/** The highest hop count of this overlay so far. */
export let deepest = 1;

export function show(picture) {
  deepest = picture.walks.flatMap(whole).reduce((most, step) => Math.max(most, step[3]), now?.overlay === picture.overlay ? deepest : 1);
  now = picture;
}

/** Runs a function with another picture temporarily displayed. */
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
/** Whether the overlay searches for files. All searches of a round are then drawn together. */
export const files = () => now.overlay === 'gnutella' || now.overlay === 'napster';
export const serverLives = () => now.peers.some(peer => peer[0] === SERVER);
export const nameOf = number => number === SERVER ? 'the server' : 'peer ' + number;

/** Whether the round is too young for searches to have responses. */
export const early = () => now.timeMs - now.beganMs < 700;

/** Returns all steps of a walk, including those after the displayed time. */
export const whole = walk => walk.all ?? walk.steps;

/** Returns the steps of a walk without the responses that came after its end. */
export const inTime = walk => walk.steps.filter(step => !step.late);

export const honest = () => now.peers.filter(([number, , hostile]) => number !== SERVER && !hostile);

export const received = walk => `received by ${walk.steps.length} of ${honest().length - 1}${now.over || walk.steps.length >= honest().length - 1 ? '' : ' so far'}`;

/** Returns the first response of each search, ordered by time. */
export const answered = (steps = walk => walk.steps) => now.walks.flatMap(walk => steps(walk).slice(0, 1)).sort((a, b) => a[0] - b[0]);

/** Combines all searches into one walk. */
function together() {
  const steps = now.walks.flatMap(walk => walk.steps).sort((a, b) => a[0] - b[0]);
  return now.walks.length ? { number: 0, from: null, what: 'all searches', steps, done: true, outcome: `${answered().length} of ${now.walks.length} found${now.over || answered().length === now.walks.length ? '' : ' so far'}` } : null;
}

/** Returns the walk with this number, or by default the one with the most hops. */
export function walkOf(chosen) {
  const most = walk => whole(walk).reduce((hops, step) => Math.max(hops, step[3]), 0) * 1000 + whole(walk).length;
  return now.walks.find(walk => walk.number === chosen)
    ?? (files() ? together() : now.walks.reduce((best, walk) => best && most(best) >= most(walk) ? best : walk, null));
}

export const describe = walk => files() ? `${walk.from === null ? 'Searches of this round' : `Peer ${walk.from} searches for ${walk.what}`}: ${walk.outcome || 'no response'}.` : searching()
  ? `Peer ${walk.from} looks up ${walk.what}: ${walk.outcome || 'in progress'}.`
  : `${walk.what}: ${received(walk)}.`;

/**
 * Returns the ring positions of a picture's peers and of the dead peers of an earlier picture. If peers are placed by number, dead ones retain
 * their slots.
 */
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
