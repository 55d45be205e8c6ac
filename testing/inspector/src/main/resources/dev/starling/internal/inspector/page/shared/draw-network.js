// Draws the links, peers and messages in flight of a network. A scene is {screen(peer), width, height, hall}.
import { colour, kindColour, kindShape } from './colours.js';

/** Below this radius, a circle looks like a square. */
const ROUND = 2.5;

export const letters = ({ hall }, size, weight = '') => `${weight} ${hall ? 1.8 * size : size}px system-ui, sans-serif`.trim();

export function strokeLinks(context, { screen, width, height }, links, style, thickness, dash = []) {
  context.strokeStyle = style;
  context.lineWidth = thickness;
  context.setLineDash(dash);
  // Stroke wide lines individually, because computing their intersections within one path is slow.
  const atOnce = thickness > 1 ? 1 : 500;
  let count = 0;
  context.beginPath();
  for (const [one, other] of links) {
    const from = screen(one);
    const to = screen(other);
    if (!from || !to || Math.max(from.x, to.x) < 0 || Math.min(from.x, to.x) > width
      || Math.max(from.y, to.y) < 0 || Math.min(from.y, to.y) > height) {
      continue;
    }
    context.moveTo(from.x, from.y);
    context.lineTo(to.x, to.y);
    if (++count % atOnce === 0) {
      context.stroke();
      context.beginPath();
    }
  }
  context.stroke();
  context.setLineDash([]);
}

export function below(context, scene, { x, y }, text, style) {
  context.font = letters(scene, 11);
  context.textAlign = 'center';
  context.strokeStyle = colour('ground');
  context.lineWidth = 3;
  context.fillStyle = style;
  context.strokeText(text, x, y + (scene.hall ? 20 : 12));
  context.fillText(text, x, y + (scene.hall ? 20 : 12));
}

export function shape(context, { x, y }, r, diamond) {
  if (r < ROUND && !diamond) {
    const side = Math.round(1.8 * r);
    context.fillRect(Math.round(x - side / 2), Math.round(y - side / 2), side, side);
    return;
  }
  context.beginPath();
  if (diamond) {
    const tip = Math.max(5, 1.35 * r);
    context.moveTo(x, y - tip);
    context.lineTo(x + tip, y);
    context.lineTo(x, y + tip);
    context.lineTo(x - tip, y);
    context.closePath();
  } else {
    context.arc(x, y, r, 0, 2 * Math.PI);
  }
  context.fill();
}

export function paintDead(context, { x, y }, r, style) {
  context.fillStyle = colour('ground');
  context.beginPath();
  context.arc(x, y, r, 0, 2 * Math.PI);
  context.fill();
  context.strokeStyle = style;
  context.lineWidth = Math.max(1.4, r / 4);
  context.beginPath();
  context.moveTo(x - r * .65, y - r * .65); context.lineTo(x + r * .65, y + r * .65);
  context.moveTo(x + r * .65, y - r * .65); context.lineTo(x - r * .65, y + r * .65);
  context.stroke();
}

export function paintDots(context, screen, flights) {
  context.lineWidth = 1.6;
  for (const flight of flights) {
    const [one, other] = [screen(flight.from), screen(flight.to)];
    if (one && other) {
      paintDot(context, one, other, flight);
    }
  }
  context.globalAlpha = 1;
}

/** Draws a message. A flight may override its kind's `style`, and the `size` of its dot. */
function paintDot(context, one, other, { kind, lost, share, style = kindColour(kind), size = 3.2 }) {
  const way = lost ? Math.min(share, .5) : share;
  const x = one.x + (other.x - one.x) * way;
  const y = one.y + (other.y - one.y) * way;
  context.globalAlpha = lost && share > .5 ? 2 * (1 - share) : Math.min(1, 4 * (1 - share) + .2);
  context.strokeStyle = context.fillStyle = lost ? colour('bad') : style;
  const back = Math.max(0, way - .12);
  context.beginPath();
  context.moveTo(one.x + (other.x - one.x) * back, one.y + (other.y - one.y) * back);
  context.lineTo(x, y);
  context.stroke();
  context.beginPath();
  if (lost && share > .5) {
    context.moveTo(x - 5, y - 5); context.lineTo(x + 5, y + 5); context.moveTo(x + 5, y - 5); context.lineTo(x - 5, y + 5);
    context.stroke();
  } else {
    shape(context, { x, y }, size, kindShape(kind) === 'diamond');
  }
}
