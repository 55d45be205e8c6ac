// Draws links, peers and dead peers. A scene is {screen(number), width, height, scale, hall, seeds}. Large networks use hairlines and squares, because
// wide lines and circles are slow with software rendering.
import { store, live, linkKey, nameOf } from './store.js';
import { colour } from './colours.js';
import { colourOf } from './words.js';
import { letters, strokeLinks, below, shape, paintDead } from './draw-network.js';

const CUTS_MAX = 150;
/** Above this number of peers, individual peers are drawn simplified. */
export const CROWD = 300;

/** Returns the radius of a peer. In small networks, the layout prevents overlaps. */
export function radius({ scale, hall }) {
  const most = hall ? 24 : 13;
  const count = store.peers.size;
  return Math.max(1.2, Math.min(most, count <= CROWD ? 8 * scale : (count > 3000 ? 3 : 4.5) * Math.sqrt(scale) * (hall ? 1.4 : 1)));
}

/** Returns the links that pass through a third peer. The log does not record paths, so the past has none. */
export const proxiedLinks = () => store.past ? [] : live.proxied.map(link => store.links.get(linkKey(...link))).filter(Boolean);

export function paintLinks(context, scene) {
  const passes = link => (store.parts.get(link[0]) ?? 0) === (store.parts.get(link[1]) ?? 0);
  const proxied = new Set(proxiedLinks());
  const links = [...store.links.values()].filter(link => passes(link) && !proxied.has(link));
  // The more links each peer has, the less a single one tells.
  const perPeer = links.length / Math.max(1, store.peers.size);
  context.globalAlpha = Math.max(.14, Math.min(.8, 70 / Math.max(1, links.length) + .12, 1.7 / perPeer));
  strokeLinks(context, scene, links, colour('faint'), Math.max(.4, Math.min(links.length > 600 || perPeer > 4 ? 1 : 1.4, scene.scale)));
  strokeLinks(context, scene, [...proxied].filter(passes), colourOf('proxied link'), 1.2, [2, 3]);
  if (scene.seeds) {
    context.globalAlpha = .2;
    strokeLinks(context, scene, store.seedLinks.filter(passes), colour('blue'), .7, [2, 4]);
  }
  context.globalAlpha = .9;
  strokeLinks(context, scene, [...store.cutPairs].slice(0, CUTS_MAX).map(pair => pair.split(' ').map(Number)), colour('bad'), 1.6, [5, 5]);
  context.globalAlpha = 1;
}

/** Draws the path that the selected message has taken so far. */
export function paintWay(context, scene, links) {
  const count = store.peers.size;
  context.globalAlpha = count <= CROWD ? .7 : Math.max(.08, .5 * CROWD / count + .1);
  strokeLinks(context, scene, links, colour('text'), count <= 60 ? 2.2 : 1);
  context.globalAlpha = 1;
}

/** Draws dead peers at their last positions. */
export function paintGhosts(context, scene, numbers) {
  const r = radius(scene);
  for (const number of numbers) {
    const { x, y } = scene.screen(number);
    paintDead(context, { x, y }, r, colourOf('dead'));
    if (r > 5) {
      below(context, scene, { x, y: y + r }, `${number < 0 ? nameOf(number) : number} †`, colourOf('dead'));
    }
  }
}

/** @param groups the peers and seeds, by legend label */
export function paintNodes(context, scene, groups) {
  const r = radius(scene);
  const inView = [];
  for (const [word, members] of groups) {
    context.fillStyle = colourOf(word);
    for (const { number } of members) {
      const p = scene.screen(number);
      if (p && p.x > -30 && p.x < scene.width + 30 && p.y > -30 && p.y < scene.height + 30) {
        shape(context, p, r, number < 0);
        inView.push([number, p]);
      }
    }
  }
  if (r > 5) {
    inView.filter(([number]) => number < 0).forEach(([number, { x, y }]) => below(context, scene, { x, y: y + 1.35 * r }, nameOf(number), colour('text')));
    paintNumbers(context, r, inView.filter(([number]) => number >= 0));
  }
}

/** Draws the numbers inside the dots, where nothing covers them, unless they would be too small to read. */
function paintNumbers(context, r, peers) {
  const digits = String(d3.max(peers, ([number]) => number)).length;
  const size = Math.round(r * (digits < 3 ? 1.05 : 2.7 / digits));
  if (size < 7) {
    return;
  }
  context.font = `600 ${size}px system-ui, sans-serif`;
  context.textAlign = 'center';
  context.fillStyle = colour('on-peer');
  peers.forEach(([number, { x, y }]) => context.fillText(String(number), x, y + .36 * size));
}

export function paintRing(context, scene, number, style, label) {
  const p = scene.screen(number);
  if (!p) {
    return;
  }
  context.strokeStyle = style;
  context.lineWidth = 2.5;
  context.beginPath();
  context.arc(p.x, p.y, radius(scene) + 4, 0, 2 * Math.PI);
  context.stroke();
  if (label) {
    context.fillStyle = style;
    context.font = letters(scene, 12, 'bold');
    context.textAlign = 'center';
    context.fillText(label, p.x, p.y - radius(scene) - 8);
  }
}
