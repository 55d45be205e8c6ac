// Draws a frame of a demonstration: its nodes and links, its packets in flight, and its tables.
import { table } from './tables.js';
import { styleOf } from './demo-layout.js';
import { $, svgElement } from './parts.js';

const LABEL_HEIGHT = 22;
const svg = $('scene');
let layout = null;
let trails = null; // The group below the nodes.
let flight = null; // The group above the nodes.
let labels = []; // The packets' labels in that group.

const draw = (name, attributes, parent = svg, text = '') => svgElement(name, attributes, parent, text);
const pointsOf = ids => ids.map(id => layout.places.get(id));
const distance = (a, b) => Math.hypot(b[0] - a[0], b[1] - a[1]);
const towards = (from, to, length) => from.map((start, axis) => start + (to[axis] - start) * length / (distance(from, to) || 1));

/** The pictograms, in a square from -10 to 10. */
const GLYPHS = {
  peer: 'M-7-6H7V4H-7ZM-10 7H10',
  router: 'M-9-4H9M5-8L9-4L5 0M9 4H-9M-5 0L-9 4L-5 8',
};

function drawNode([id, label, detail, shape, tone]) {
  const size = shape === 'key' ? 9 : layout.radius;
  const node = draw('g', { class: tone, transform: `translate(${layout.places.get(id)})`, 'data-node': id });
  if (shape === 'peer') {
    draw('circle', { class: 'symbol', r: size }, node);
  } else if (shape === 'router') {
    draw('rect', { class: 'symbol', x: -size, y: -size, width: 2 * size, height: 2 * size, rx: size / 3 }, node);
  } else {
    draw('path', { class: 'symbol', d: `M0,${-size}L${size},0L0,${size}L${-size},0Z` }, node);
  }
  if (layout.numbered) {
    draw('text', { class: 'number' }, node, shape === 'peer' ? label : '');
    if (layout.byHop) {
      draw('text', { class: 'detail-text', y: -size - 12 }, node, detail);
    } else {
      draw('title', {}, node, `${shape === 'peer' ? 'peer ' : ''}${label}: ${detail}…`);
    }
    return;
  }
  if (GLYPHS[shape]) {
    draw('path', { class: 'glyph', d: GLYPHS[shape], transform: `scale(${size / 19})` }, node);
  }
  // The server's label stands above it, because its packets arrive from below.
  const y = shape === 'server' ? -size - 26 : size + 12;
  draw('text', { class: 'name', y }, node, label);
  draw('text', { class: 'detail-text', y: y + 15 }, node, detail);
}

/** Draws an arrow. In a layout with a centre it bends towards that, so that it stays visible between neighbours. */
function drawArrow([from, to], tone) {
  const half = towards(from, to, distance(from, to) / 2);
  const bend = layout.centre ? towards(half, layout.centre, Math.min(distance(half, layout.centre), 40 + distance(from, to) / 3)) : from;
  const [tip, base] = [towards(to, bend, layout.radius + 1), towards(to, bend, layout.radius + 11)];
  const [dx, dy] = [(tip[0] - base[0]) * .45, (tip[1] - base[1]) * .45];
  draw('path', { class: 'arrow ' + tone, d: `M${from}Q${bend} ${base}` });
  draw('path', { class: 'head ' + tone, d: `M${tip}L${base[0] - dy},${base[1] + dx}L${base[0] + dy},${base[1] - dx}Z` });
}

export function drawScene(demo, frame) {
  const { width, height } = svg.getBoundingClientRect();
  svg.replaceChildren();
  svg.classList.toggle('small', width < 500);
  layout = { ...styleOf(demo).layout(frame, width, height, draw), byHop: styleOf(demo).byHop };
  for (const [path, tone] of frame.links) {
    if (layout.centre || layout.byHop && tone !== 'plain') {
      drawArrow(pointsOf(path), tone);
    } else {
      draw('polyline', { class: 'link ' + tone, points: pointsOf(path).join(' ') });
    }
  }
  trails = draw('g', {});
  frame.nodes.forEach(drawNode);
  flight = draw('g', {});
}

/** Draws the packets of a frame, which travel together or one after another. At progress 1, only the drops or the last packet's trail remain. */
export function drawPackets(packets, progress, earlier = []) {
  trails.replaceChildren();
  flight.replaceChildren();
  labels = [];
  earlier.forEach(packet => drawPacket(packet, 1));
  if (layout.byHop) {
    packets.filter(packet => progress < 1 || packet[2] && !earlier.includes(packet)).forEach(packet => drawPacket(packet, progress));
  } else if (packets.length) {
    const index = Math.min(packets.length - 1, Math.floor(progress * packets.length));
    drawPacket(packets[index], progress * packets.length - index);
  }
}

function drawPacket([path, label, dropped], progress) {
  const points = pointsOf(path);
  // A packet stops at the edge of its last node.
  points.push(towards(points.pop(), points.at(-1), layout.radius + (dropped ? 14 : 4)));
  let left = progress * points.slice(1).reduce((sum, point, leg) => sum + distance(points[leg], point), 0);
  const passed = [points[0]];
  for (const point of points.slice(1)) {
    const leg = distance(passed.at(-1), point);
    passed.push(towards(passed.at(-1), point, Math.max(0, Math.min(leg, left))));
    left -= leg;
  }
  const [x, y] = passed.at(-1);
  const ended = progress >= 1;
  const group = draw('g', { class: dropped && ended ? 'dropped' : '' }, flight);
  draw('polyline', { class: dropped && ended ? 'trail dropped' : 'trail', points: passed.join(' ') }, trails);
  if (dropped && ended) {
    draw('path', { class: 'cross', d: `M${x - 8},${y - 8}l16,16m0,-16l-16,16` }, group);
  }
  if (!ended && !label) {
    draw('circle', { class: 'copy', cx: x, cy: y, r: 7 }, group);
  } else if (!ended || dropped && !layout.byHop) {
    drawLabel(label, x, y - (ended ? 26 : 0), group);
  }
}

/** Draws a packet's label. It moves above a different label that it would cover, and an equal one stands for both. */
function drawLabel(text, centreX, y, parent) {
  const half = text.length * 3.5 + 10;
  const x = Math.max(half, Math.min(centreX, svg.clientWidth - half));
  const covered = labels.find(other => Math.abs(other.x - x) < other.half + half && Math.abs(other.y - y) < LABEL_HEIGHT);
  if (!covered) {
    labels.push({ text, x, y, half });
    const packet = draw('g', { class: 'packet', transform: `translate(${x},${y})` }, parent);
    draw('rect', { x: -half, y: -LABEL_HEIGHT / 2, width: 2 * half, height: LABEL_HEIGHT, rx: LABEL_HEIGHT / 2 }, packet);
    draw('text', {}, packet, text);
  } else if (covered.text !== text) {
    drawLabel(text, x, covered.y - LABEL_HEIGHT - 2, parent);
  }
}

/** Identifies a row's content. Countdowns are left out, because they change in every frame. */
const keyOf = cells => cells.filter(cell => !/^\d+ s$/.test(cell)).join('|');

/** Shows the tables of a frame, and highlights the rows that differ from those in an earlier frame. */
export function drawTables(frame, earlier) {
  $('tables').replaceChildren(...frame.tables.map(({ title, columns, rows, empty }) => {
    const before = earlier?.tables.find(other => other.title === title)?.rows.map(([cells]) => keyOf(cells));
    const made = table(title, columns.map((name, column) => [name, ([cells]) => cells[column]]), rows);
    [...made.tBodies[0].rows].forEach((line, index) => {
      const [cells, tone] = rows[index];
      line.className = before && !before.includes(keyOf(cells)) ? tone + ' new' : tone;
      cells.forEach((cell, column) => line.cells[column].classList.toggle('code', /^([01]{16}|[01]+…|…[0-9a-f]+.*|[\d.]+:\d+.*)$/.test(cell)));
    });
    if (!rows.length) {
      Object.assign(made.tBodies[0].insertRow().insertCell(), { colSpan: columns.length, className: 'none', textContent: empty });
    }
    return made;
  }));
}
