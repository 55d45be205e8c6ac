// Shows two messages side by side, each in its own network, at the same time after publication.
import { kept } from './kept.js';
import { colour, hopColour, hopBands } from './colours.js';
import { shape, strokeLinks } from './draw-network.js';
import { $, calm, cleared, onClick, showLegend, switchTheme } from './parts.js';
import { element, table } from './tables.js';
import { millis } from './units.js';

const LASTS_MS = 8000;
const BEND = 2; // The exponent of the time scale, which stretches the start, where most deliveries occur.
const SIDES = { left: 'accent', right: 'warm' };
const runs = kept();
const shown = {};
let playing = null;

const last = run => Math.max(0, ...run.hops.map(hop => hop[3]));
const deepestOf = run => Math.max(0, ...run.hops.map(hop => hop[2]));
const deepest = () => Math.max(1, ...Object.values(shown).map(({ run }) => deepestOf(run)));
/** Returns the delivery times of the peers, in ascending order. */
const timesOf = run => run.hops.filter(([to]) => to >= 0).map(hop => hop[3]).sort((a, b) => a - b);
const isPartial = run => timesOf(run).length < run.of;
const longest = () => Math.max(.001, ...Object.values(shown).map(({ run }) => last(run)));

function choose(side, index) {
  shown[side]?.worker.terminate();
  const run = runs[index];
  const worker = new Worker('/layout-worker.js');
  const now = shown[side] = { run, worker, places: new Map(), had: new Map(run.hops.map(hop => [hop[0], hop])) };
  worker.onmessage = ({ data }) => {
    if (calm.matches && data.hot && !data.first) {
      return;
    }
    for (let i = 0; i < data.positions.length; i += 3) {
      now.places.set(data.positions[i], [data.positions[i + 1], data.positions[i + 2]]);
    }
    draw();
  };
  // Normalize the links so that the same network has the same layout on both sides, whichever seeds the message passed.
  const numbers = [...new Set([...run.peers, ...run.links.flat()])].sort((a, b) => a - b);
  const links = run.links.filter(([one, other]) => one >= 0 && other >= 0).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  numbers.filter(seed => seed < 0).forEach(seed => links.push(...numbers.filter(peer => peer >= 0).map(peer => [seed, peer])));
  worker.postMessage({ numbers, links, parts: numbers.map(() => 0), round: run.round ? run.peers.filter(number => number >= 0) : null, weak: 3 / Math.max(8, numbers.length) });
  $(side + '-title').textContent = run.title;
  numberTable();
  draw();
}

function legend() {
  const hasSeeds = Object.values(shown).some(({ run }) => run.links.some(link => Math.min(...link) < 0));
  showLegend([
    { name: 'publisher', style: colour('text') }, ...hopBands(deepest()), { name: 'not reached yet', style: colour('idle') },
    ...hasSeeds ? [{ name: 'bootstrap node', style: colour('blue'), shape: 'diamond' }] : []]);
}

function drawSide(side, atMs) {
  const { run, places, had } = shown[side];
  const { context, width, height } = cleared($(side));
  if (!places.size) {
    return;
  }
  const [x0, x1] = d3.extent([...places.values()], place => place[0]);
  const [y0, y1] = d3.extent([...places.values()], place => place[1]);
  const scale = Math.min(5, .9 * Math.min(width / (x1 - x0 + 20), height / (y1 - y0 + 20)));
  const screen = number => places.has(number) && { x: width / 2 + (places.get(number)[0] - (x0 + x1) / 2) * scale, y: height / 2 + (places.get(number)[1] - (y0 + y1) / 2) * scale };
  const line = (pairs, style, thickness, alpha) => {
    context.globalAlpha = alpha;
    strokeLinks(context, { screen, width, height }, pairs, style, thickness);
    context.globalAlpha = 1;
  };
  line(run.links, colour('faint'), .8, Math.max(.12, Math.min(.6, 200 / run.links.length)));
  const came = run.hops.filter(hop => hop[3] <= atMs);
  line(came.map(([to, from]) => [from, to]), colour('text'), places.size > 100 ? 1 : 2, .75);
  const r = Math.max(1.5, Math.min(9, 4 * Math.sqrt(scale), 90 / Math.sqrt(places.size)));
  const most = deepest();
  for (const number of places.keys()) {
    const hop = had.get(number);
    context.fillStyle = number === run.from ? colour('text') : number < 0 ? colour('blue') : hop && hop[3] <= atMs ? hopColour(hop[2], most) : colour('idle');
    shape(context, screen(number), number === run.from ? r * 1.5 : r, number < 0);
  }
  const count = came.filter(([to]) => to >= 0).length;
  $(side + '-says').textContent = `“${run.text.slice(0, 40)}” has reached ${count} of ${run.of}`;
}

function drawCurves(atMs) {
  const width = $('curves').clientWidth;
  const height = 112;
  const x = d3.scalePow([0, longest()], [44, width - 28]).exponent(1 / BEND);
  const y = d3.scaleLinear([0, 100], [height - 22, 8]);
  const svg = d3.create('svg').attr('viewBox', `0 0 ${width} ${height}`).attr('role', 'img').attr('aria-label', 'Peers reached over time; the table below has the numbers');
  for (const share of [0, 50, 100]) {
    svg.append('path').attr('d', `M44 ${y(share)}H${width - 12}`).attr('stroke', colour('line'));
    svg.append('text').attr('x', 38).attr('y', y(share) + 4).attr('text-anchor', 'end').text(share + ' %');
  }
  let taken = -Infinity; // Ticks get closer towards the end, so skip labels that would overlap.
  for (const tick of [0, ...x.ticks(12)].filter(each => x(each) - taken > 70 && (taken = x(each)))) {
    svg.append('text').attr('x', x(tick)).attr('y', height - 6).attr('text-anchor', 'middle').text(tick + ' ms');
  }
  svg.append('text').attr('x', 52).attr('y', 24).text(width > 600 ? 'Peers reached (square-root time scale)' : 'Peers reached');
  for (const [side, name] of Object.entries(SIDES)) {
    const { run } = shown[side];
    svg.append('text').attr('x', 52).attr('y', side === 'left' ? 42 : 64).style('fill', colour(name)).text(`— the ${side} run`);
    const times = timesOf(run);
    svg.append('path').attr('fill', 'none').attr('stroke', colour(name)).attr('stroke-width', 2.5)
      .attr('d', d3.line().curve(d3.curveStepAfter)([[x(0), y(0)], ...times.map((time, index) => [x(time), y(100 * (index + 1) / Math.max(1, run.of))])]));
  }
  svg.append('path').attr('d', `M${x(atMs)} 4V${height - 20}`).attr('stroke', colour('text'));
  $('curves').replaceChildren(svg.node());
}

function numberTable() {
  if (!shown.left || !shown.right) {
    return;
  }
  const quantile = (run, share) => millis(timesOf(run)[Math.min(timesOf(run).length - 1, Math.floor(share * timesOf(run).length))]);
  const reached = run => `${timesOf(run).length} of ${run.of}${isPartial(run) ? ` (partial${run.watchedMs ? ': saved after ' + millis(run.watchedMs) : ''})` : ''}`;
  const columns = [
    ['peers reached', reached], ['median delivery time', run => quantile(run, .5)], ['95th percentile', run => quantile(run, .95)], ['slowest delivery', run => quantile(run, 1)],
    ['longest path in hops', run => deepestOf(run) || '–'], ['copies sent', run => run.messages ?? '–'], ['copies lost', run => run.lost ?? '–'],
  ];
  const partial = Object.values(shown).some(({ run }) => isPartial(run)) ? ' The figures of a partial run cover only the peers that its message had reached.' : '';
  $('numbers').replaceChildren(table('These are single runs, and the figures vary from message to message.' + partial,
    [['run', side => side], ...columns.map(([name, of]) => [name, side => of(shown[side].run), true])], Object.keys(SIDES)));
}

function draw() {
  if (!shown.left || !shown.right) {
    return;
  }
  const atMs = Number($('at').value) ** BEND * longest();
  legend();
  drawSide('left', atMs);
  drawSide('right', atMs);
  drawCurves(atMs);
  $('now').textContent = millis(atMs);
  $('at').setAttribute('aria-valuetext', millis(atMs));
}

function frame(wallMs) {
  if (playing !== null) {
    const share = Math.min(1, (wallMs - playing) / LASTS_MS);
    $('at').value = String(Math.max(0, share));
    draw();
    if (share === 1) {
      play();
    }
  }
  requestAnimationFrame(frame);
}

function play() {
  playing = playing === null ? performance.now() : null;
  $('play').textContent = playing === null ? '▶' : '❚❚';
  $('play').setAttribute('aria-label', playing === null ? 'Play' : 'Stop');
}

$('at').addEventListener('input', () => {
  if (playing !== null) {
    play();
  }
  draw();
});
addEventListener('resize', draw);
onClick({ play, theme: () => { switchTheme(); draw(); } });

document.addEventListener('keydown', event => {
  if (event.key === 't' && !event.ctrlKey && !event.metaKey && !event.altKey && !event.target.closest('select')) {
    $('theme').click();
  }
});

if (runs.length) {
  for (const [side, index] of [['left', Math.max(0, runs.length - 2)], ['right', runs.length - 1]]) {
    const select = $(side + '-which');
    select.append(...runs.map((run, number) => new Option(`${number + 1}. “${run.text.slice(0, 24)}”${isPartial(run) ? ', partial' : ''}: ${run.title}`, String(number))));
    select.value = String(index);
    select.addEventListener('change', () => choose(side, Number(select.value)));
    choose(side, index);
  }
  requestAnimationFrame(frame);
  if (!calm.matches) {
    play();
  }
} else {
  $('none').hidden = false;
  $('sides').replaceChildren(element('span'));
}
