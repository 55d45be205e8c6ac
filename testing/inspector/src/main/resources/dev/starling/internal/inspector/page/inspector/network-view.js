// The network at the selected time. Peers keep their positions, so that only connections, faults and messages change with it.
import { colour } from './colours.js';
import { strokeLinks, below, shape, paintDead, paintDots } from './draw-network.js';
import { RECEIVED, LOST } from './draw-spacetime.js';
import { table, counted } from './tables.js';
import { seconds } from './units.js';
import { prepare, shorten, fill } from './dom.js';
import { run, nameOf, covers, routeOf } from './run.js';
import { $, state, isShown, styleOf, shownLanes } from './state.js';

/** More peers than this fill a disc instead of a circle. */
const CIRCLE_MAX = 36;
const NAMES_MAX = 150;
const ROUTE_LABELS_MAX = 10;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

function layOut(lanes, width, height) {
  const radiusY = height / 2 - 46;
  const radiusX = Math.min(width / 2 - 56, 1.7 * radiusY);
  const positions = new Map(lanes.map((lane, i) => {
    const [angle, out] = lanes.length > CIRCLE_MAX ? [i * GOLDEN_ANGLE, Math.sqrt((i + .5) / lanes.length)] : [2 * Math.PI * i / lanes.length, Math.sign(lanes.length - 1)];
    return [lane, { x: width / 2 - out * radiusX * Math.cos(angle), y: height / 2 - 10 - out * radiusY * Math.sin(angle) }];
  }));
  return { screen: lane => positions.get(lane), width, height };
}

/** Draws one line for each pair of peers, in the style of its best connection. */
function paintLinks(context, scene, links) {
  const pairs = Map.groupBy(links.filter(link => scene.screen(link.remote)), link => String([link.lane, link.remote].sort()));
  for (const ends of pairs.values()) {
    const { lane, remote } = ends[0];
    const halfOpen = run.lanes[remote].observed && ends.every(end => end.lane === lane);
    const [style, dash] = halfOpen ? ['bad', [2, 4]] : ends.every(end => end.relayed) ? ['blue', [7, 5]] : ['faint', []];
    strokeLinks(context, scene, [[lane, remote]], colour(style), pairs.size > 100 ? .5 : 1.5, dash);
    if (pairs.size <= ROUTE_LABELS_MAX) {
      const [one, other] = [lane, remote].sort().map(scene.screen);
      const routes = new Set(ends.map(end => (end.relayed ? 'relayed ' : '') + end.transport));
      below(context, scene, { x: .6 * one.x + .4 * other.x, y: .6 * one.y + .4 * other.y - 8 }, [...routes].sort().join(', '), colour('dim'));
    }
  }
  return pairs.size;
}

function paintPeers(context, scene, lanes, faults) {
  const r = Math.max(2, Math.min(13, 60 / Math.sqrt(lanes.length)));
  for (const lane of lanes) {
    const { name, observed, downtimes } = run.lanes[lane];
    const { x, y } = scene.screen(lane);
    const faulty = faults.some(fault => fault.lanes.includes(lane));
    if (downtimes.some(down => covers(down, shownTime()))) {
      paintDead(context, { x, y }, r, colour(faulty ? 'warm' : 'dim'));
    } else {
      context.fillStyle = colour(faulty ? 'warm' : observed ? 'accent' : 'idle');
      shape(context, { x, y }, r, false);
    }
    if (lanes.length <= NAMES_MAX) {
      below(context, scene, { x, y: y + r + 2 }, shorten(name, 18), colour('text'));
    }
  }
}

/** A test closes its peers at the virtual time of its failure, so the state just before that time is the one to show. */
const shownTime = () => state.time === run.failure?.start ? Math.max(run.startNs, state.time - 1) : state.time;

export function drawNetwork() {
  const time = shownTime();
  const { context, width, height } = prepare($('net-canvas'));
  const lanes = shownLanes();
  const scene = layOut(lanes, width, height);
  const links = run.links.filter(link => covers(link, time));
  const faults = run.faults.filter(fault => covers(fault, time));
  const pairs = paintLinks(context, scene, links);
  paintPeers(context, scene, lanes, faults);
  paintDots(context, scene.screen, run.messages.filter(message => covers(message, time) && isShown(message)).map(message => ({
    ...message, style: styleOf(run.kinds[message.kind]), lost: message.state === LOST,
    share: message.state === RECEIVED ? (time - message.start) / (message.end - message.start) : .51,
  })));
  $('net-status').textContent = [`At ${seconds(time)}: ${counted(pairs, 'connected pair')}`, ...faults.map(fault => fault.text)].join(' · ');
  if ($('net-table').parentElement.open) {
    fill($('net-table'), links, () => [table('Each connection as each of its peers sees it', [
      ['peer', link => nameOf(link.lane)], ['remote peer', link => nameOf(link.remote)], ['transport', routeOf], ['opened', link => seconds(link.start), true],
      ['closed', link => link.end < Infinity ? seconds(link.end) : '', true], ['reason', link => link.reason]], links)]);
  }
}
