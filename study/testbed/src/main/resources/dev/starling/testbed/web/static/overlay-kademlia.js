// The Kademlia parts of the overlay panel: XOR distances, the requester's buckets, and the referrals of a lookup.
import { colour, hopColour } from './colours.js';
import { now, deepest } from './overlay-shown.js';
import { trace } from './parts.js';
import { table } from './tables.js';

/** The number of leading bits of an ID that the page works with. */
const BITS = 16;

const idAt = place => Math.floor(place * 2 ** BITS);
const binary = id => id.toString(2).padStart(BITS, '0');
const listed = peers => peers.join(', ') || 'none';
const sharedBits = (place, other) => Math.clz32(idAt(place) ^ idAt(other)) - (32 - BITS);

/** Returns the XOR distance between a peer and a lookup's key, or undefined if the peer's ID is no longer known. */
const distanceOf = (peer, walk) => now.known.has(peer) ? idAt(now.known.get(peer)) ^ idAt(walk.target) : undefined;

/** Returns the requests that were sent by the displayed time. Each response is a step of the walk, so that all views show the same ones. */
export function requestsOf(walk) {
  const hops = new Map();
  return (walk.requests ?? []).filter(request => !(request[2] > walk.untilMs)).map(([to, referrer, sentMs, respondedMs, referrals]) => {
    const response = respondedMs === null ? undefined : walk.steps.find(step => step[2] === to);
    hops.set(to, response?.[3] ?? (hops.get(referrer) ?? 0) + 1);
    return { to, referrer, sentMs, respondedMs, response, referrals, hops: hops.get(to) };
  });
}

/** Returns a picture whose lookups also have the responses that came after their end, as steps with the mark `late`. */
export function withLateResponses(picture) {
  const placeOf = new Map(picture.overlay === 'kademlia' ? picture.peers : []);
  const late = walk => requestsOf(walk).filter(({ response, respondedMs }) => !response && respondedMs !== null)
    .map(({ to, respondedMs, hops }) => Object.assign([respondedMs, walk.from, to, hops, sharedBits(placeOf.get(to), walk.target)], { late: true }));
  return { ...picture, walks: picture.walks.map(walk => walk.requests && walk.done ? { ...walk, steps: [...walk.steps, ...late(walk)].sort((a, b) => a[0] - b[0]) } : walk) };
}

/** Returns the requester's buckets that have contacts, as {index, prefix, from, to, contacts}. {from} and {to} are places on the ring. */
function bucketsOf(walk) {
  const own = now.known.get(walk.from);
  const indexOf = peer => Math.min(BITS - 1, sharedBits(own, now.known.get(peer)));
  return [...Map.groupBy((walk.contacts ?? []).filter(peer => now.known.has(peer)), indexOf)].sort(([one], [other]) => one - other).map(([index, contacts]) => {
    const prefix = idAt(own) >> (BITS - 1 - index) ^ 1;
    const share = 2 ** -(index + 1);
    return { index, prefix: prefix.toString(2).padStart(index + 1, '0'), from: prefix * share, to: (prefix + 1) * share, contacts };
  });
}

export const bucketTable = walk => table(`Its ID starts with ${binary(idAt(now.known.get(walk.from)))}`, [
  ['Bucket', bucket => bucket.index, true], ['Covers', bucket => bucket.prefix + '…'], ['Contacts', bucket => listed(bucket.contacts)],
], bucketsOf(walk));

export const requestTable = (caption, walk) => table(`${caption} The key starts with ${binary(idAt(walk.target))}, and the distances use these ${BITS} bits.`, [
  ['Sent (ms)', request => request.sentMs.toFixed(1), true], ['To', request => 'peer ' + request.to],
  ['Named by', request => request.referrer === walk.from ? 'routing table' : 'peer ' + request.referrer],
  ['XOR distance', request => distanceOf(request.to, walk) ?? '', true], ['Hops', request => request.hops, true],
  ['Referrals in the response', ({ response, referrals }) => response ? (response.late ? 'after the end: ' : '') + listed(referrals) : 'no response'],
], requestsOf(walk));

/** Returns points along a curve. They form a polyline, because the SVG export draws only whole circles. */
const along = (parts, curve) => Array.from({ length: parts + 1 }, (none, part) => curve(part / parts));
const pair = ({ x, y }) => [x, y];

/** Draws the range of each bucket as an arc outside the ring, and circles its contacts. */
export function drawBuckets({ context, radius, size, at, circle, write }, walk) {
  for (const { index, from, to, contacts } of bucketsOf(walk)) {
    const gap = Math.min(.004, (to - from) / 4);
    Object.assign(context, { strokeStyle: colour('blue'), lineWidth: 2.5 });
    trace(context, along(48, share => pair(at(from + gap + (to - from - 2 * gap) * share, 14))));
    context.stroke();
    if ((to - from) * 2 * Math.PI * radius > 14) {
      const middle = at((from + to) / 2, 14);
      circle(context, middle, 4, colour('ground'), 8);
      write(context, String(index), middle.x, middle.y + 4, 'blue');
    }
    contacts.forEach(peer => circle(context, at(now.known.get(peer)), size + 2.5, colour('blue'), 1.5));
  }
}

/** Draws an arrow to each queried peer from the peer that named it. It bends inwards, so that it is visible between neighbours. */
export function drawReferrals({ context, centre, radius, size, at }, walk) {
  const between = (from, to, share) => from.map((start, axis) => start + (to[axis] - start) * share);
  for (const { to, referrer, response, hops } of requestsOf(walk).filter(request => now.known.has(request.to) && now.known.has(request.referrer))) {
    const [start, end] = [pair(at(now.known.get(referrer))), pair(at(now.known.get(to), -size - 4))];
    const bend = between(between(start, end, .5), pair(centre), Math.min(1, 60 / radius + Math.hypot(end[0] - start[0], end[1] - start[1]) / radius / 4));
    const heading = Math.atan2(end[1] - bend[1], end[0] - bend[0]);
    context.strokeStyle = context.fillStyle = response ? hopColour(hops, deepest) : colour('faint');
    context.lineWidth = hops > 1 ? 2 : 1.2;
    trace(context, along(24, share => between(between(start, bend, share), between(bend, end, share), share)));
    context.stroke();
    trace(context, [end, ...[-.4, .4].map(side => [end[0] - 9 * Math.cos(heading + side), end[1] - 9 * Math.sin(heading + side)])]);
    context.fill();
  }
}
