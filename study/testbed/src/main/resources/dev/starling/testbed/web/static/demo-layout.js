// Places the nodes of each demonstration. A layout has the position of each node, their radius, and the background to draw.

const TURN = 2 * Math.PI;
const polar = ([x, y], radius, angle) => [x + radius * Math.sin(angle), y - radius * Math.cos(angle)];

/** Returns the path of a clockwise arc. */
const arc = (centre, radius, from, to) => `M${polar(centre, radius, from)}A${radius},${radius} 0 ${Number(to - from > Math.PI)} 1 ${polar(centre, radius, to)}`;

/** Two homes at the sides, and the server above the internet between them. */
function nat(frame, width, height, draw) {
  const small = width < 600;
  const margin = small ? 4 : 24;
  const homeWidth = Math.min(300, width * (small ? .42 : .29));
  const homeHeight = small ? 104 : 150;
  const top = Math.max(small ? 4 : 20, height / 2 - 190);
  const bottom = Math.min(height - margin, height / 2 + 190);
  const y = bottom - homeHeight * .55;
  const places = new Map([['server', [width / 2, top + (small ? 48 : 84)]], ['internet', [width / 2, y]]]);
  const region = draw('g', { class: 'region' });
  const inner = margin + homeWidth + 8;
  if (!small) {
    draw('rect', { class: 'internet', x: inner, y: top, width: width - 2 * inner, height: bottom - top, rx: 28 }, region);
    draw('text', { x: width / 2, y: bottom - 18 }, region, 'The internet');
  }
  frame.groups.forEach(([label, [peer, router]], side) => {
    const x = offset => side ? width - margin - offset : margin + offset;
    draw('rect', { x: Math.min(x(0), x(homeWidth)), y: bottom - homeHeight, width: homeWidth, height: homeHeight, rx: 16 }, region);
    draw('text', { x: x(homeWidth / 2), y: bottom - homeHeight + (small ? 12 : 20) }, region, label);
    places.set(peer, [x(homeWidth * .25), y]).set(router, [x(homeWidth * .76), y]);
  });
  return { places, radius: small ? 14 : 22 };
}

/** Alice and Bob at the sides, and the other peers on a circle, with the latecomers between the first ones. */
function offline(frame, width, height) {
  const centre = [width / 2, height / 2 - 8];
  const radius = Math.max(60, Math.min(width / 2 - 36, height / 2 - 46));
  const clockwise = ['2', '8', '3', 'bob', '4', '9', '5', '10', '6', 'alice', '1', '7'];
  const places = new Map(clockwise.map((id, index) => [id, polar(centre, radius, TURN * index / clockwise.length)]));
  places.set('bootstrap-1', [centre[0] - radius / 6, centre[1]]).set('bootstrap-2', [centre[0] + radius / 6, centre[1]]);
  return { places, radius: width < 600 ? 13 : 20 };
}

/** The binary tree of the IDs, with its root at the centre and the peers as evenly spaced leaves. */
function kademlia(frame, width, height, draw) {
  const small = width < 500;
  const centre = [width / 2, height / 2];
  const radius = Math.max(60, Math.min(width, height) / 2 - (small ? 26 : 50));
  const leaves = frame.nodes.filter(node => node[3] === 'peer').map(([id, , bits, , tone]) => ({ id, bits, tone })).sort((a, b) => a.bits.localeCompare(b.bits));
  const gap = TURN / leaves.length;
  leaves.forEach((leaf, index) => { leaf.angle = (index + .5) * gap; });
  const size = Math.min(13, radius * gap * .47);
  const places = new Map(leaves.map(leaf => [leaf.id, polar(centre, radius, leaf.angle)]));
  const middle = some => (some[0].angle + some.at(-1).angle) / 2;
  const ring = depth => (radius - size - 8) * (1 - .74 ** depth);
  const highlighted = frame.links.length === 0;

  (function branch(some, depth, [fromRadius, fromAngle]) {
    for (const bit of '01') {
      const part = some.filter(leaf => leaf.bits[depth] === bit);
      if (part.length) {
        const last = part.length === 1 || depth + 1 === part[0].bits.length;
        const [angle, outer] = [middle(part), last ? radius : ring(depth + 1)];
        const along = depth ? arc(centre, fromRadius, Math.min(angle, fromAngle), Math.max(angle, fromAngle)) : '';
        const focus = highlighted && part.some(leaf => leaf.tone === 'focus');
        draw('path', { class: focus ? 'branch focus' : 'branch', d: `${along}M${polar(centre, fromRadius, angle)}L${polar(centre, outer, angle)}` });
        if (!last) {
          branch(part, depth + 1, [outer, angle]);
        }
        if (depth < (small ? 2 : 3)) {
          const [x, y] = polar(centre, (fromRadius + ring(depth + 1)) / 2, angle);
          draw('text', { class: 'bit', x, y }, undefined, bit);
        }
      }
    }
  })(leaves, 0, [0, 0]);

  const region = draw('g', { class: 'region' });
  for (const [label, ids] of frame.groups) {
    const covered = leaves.filter(leaf => ids.includes(leaf.id));
    draw('path', { d: arc(centre, radius + size + 5, covered[0].angle - gap * .35, covered.at(-1).angle + gap * .35) }, region);
    const angle = middle(covered);
    const [x, y] = polar(centre, radius + size + (small ? 13 : 18), angle);
    const tangent = angle * 360 / TURN + (Math.cos(angle) < 0 ? 180 : 0);
    draw('text', { transform: `translate(${x},${y}) rotate(${tangent})` }, region, covered.length > 1 ? label : label.split(' ').at(-1));
  }
  for (const [id, , bits] of frame.nodes.filter(node => node[3] === 'key')) {
    places.set(id, polar(centre, radius + size + (small ? 10 : 16), leaves.filter(leaf => leaf.bits < bits).length * gap));
  }
  return { places, radius: size, numbered: true, centre };
}

/** The peers of SmallMesh.java, in columns by their distance from peer 0. */
function mesh(frame, width, height) {
  const cells = [[0, 0], [1, -.5], [1, .5], [2, -1], [2, 0], [2, 1], [3, -1], [3, 0], [3, 1], [4, -.5], [4, .5]];
  const small = width < 500;
  const [columnWidth, halfHeight] = [Math.min(190, (width - (small ? 72 : 110)) / 4), Math.min(210, height / 2 - 44)];
  const places = new Map(cells.map(([column, row], peer) => [String(peer), [width / 2 + (column - 2) * columnWidth, height / 2 + row * halfHeight]]));
  return { places, radius: small ? 13 : 19, numbered: true };
}

/** All peers on a circle. */
function circle(frame, width, height) {
  const centre = [width / 2, height / 2];
  const radius = Math.max(60, Math.min(width, height) / 2 - 30);
  const gap = TURN / frame.nodes.length;
  return { places: new Map(frame.nodes.map(([id], index) => [id, polar(centre, radius, index * gap)])), radius: Math.min(15, radius * gap * .42), numbered: true };
}

/** Named nodes on an ellipse. The members of a group are neighbours on it, and share a box with the group's label. */
function grouped(frame, width, height, draw) {
  const ids = [...new Set([...frame.groups.flatMap(([, members]) => members), ...frame.nodes.map(([id]) => id)])];
  const gap = TURN / ids.length;
  const places = new Map(ids.map((id, index) => [id, polar([0, 0], 1, Math.PI + (index + .5) * gap)]));
  const [wide, high] = [0, 1].map(axis => Math.max(.5, ...[...places.values()].map(place => Math.abs(place[axis]))));
  const [side, above, below] = [Math.min(100, width / 5), 56, 62];
  const [halfWidth, halfHeight] = [Math.min(260, width / 2 - side - 8), Math.max(30, Math.min(160, (height - above - below) / 2 - 8))];
  places.forEach(([x, y], id) => places.set(id, [width / 2 + x / wide * halfWidth, (height + above - below) / 2 + y / high * halfHeight]));
  const region = draw('g', { class: 'region' });
  for (const [label, members] of frame.groups.filter(([, some]) => some.length)) {
    const [xs, ys] = [0, 1].map(axis => members.map(id => places.get(id)[axis]));
    const [x, y] = [Math.min(...xs) - side, Math.min(...ys) - above];
    draw('rect', { x, y, width: Math.max(...xs) + side - x, height: Math.max(...ys) + below - y, rx: 16 }, region);
    draw('text', { x: (Math.min(...xs) + Math.max(...xs)) / 2, y: y + 16 }, region, label);
  }
  return { places, radius: width < 500 ? 15 : 22 };
}

/**
 * The layout of each demonstration, its legend as [tone, shape, text], and whether a finished step still shows its dropped packets. With `byHop`,
 * the packets of a frame travel together, and a highlighted link is an arrow.
 */
const DEMOS = {
  gnutella: {
    layout: mesh, byHop: true, keepsDrops: true,
    legend: [['active', 'stroke', 'first copy of the Query'], ['success', 'stroke', 'QueryHit'], ['focus', 'stroke', 'Push'], ['failure', 'cross', 'duplicate or lost']],
  },
  gossip: {
    layout: circle, byHop: true,
    legend: [['active', 'round', 'has the message'], ['success', 'stroke', 'first copy'], ['failure', 'stroke', 'duplicate'], ['plain', 'stroke', 'request']],
  },
  tree: {
    layout: mesh, byHop: true, keepsDrops: true,
    legend: [['success', 'stroke', 'link to the parent'], ['focus', 'stroke', 'waiting'], ['failure', 'stroke', 'broken'], ['plain', 'stroke', 'unused'], ['active', 'round', 'has the message']],
  },
  nat: { layout: nat, keepsDrops: true, legend: [['success', 'stroke', 'established path'], ['failure', 'cross', 'dropped packet']] },
  kademlia: {
    layout: kademlia,
    legend: [['focus', 'round', 'selected peer'], ['focus', 'diamond', 'key'], ['active', 'round', 'known to it'], ['success', 'round', 'responded'], ['failure', 'round', 'no response'], ['absent', 'round', 'crashed']],
  },
  offline: {
    layout: offline,
    legend: [['success', 'round', 'can read the latest message'], ['active', 'round', 'stores it, encrypted'], ['absent', 'round', 'offline'], ['plain', 'diamond', 'bootstrap node']],
  },
};

/** Returns how a demonstration is drawn. One without an entry sends its legend with its events. */
export const styleOf = demo => DEMOS[demo] ?? { layout: grouped, keepsDrops: true, legend: [] };
