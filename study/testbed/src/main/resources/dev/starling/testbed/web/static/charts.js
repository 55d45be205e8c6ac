// Live charts. Tooltips are drawn on the canvas, so that a peer's text never becomes HTML.
import { store, live, onChange, millis } from './store.js';
import { conditionsOf } from './conditions.js';
import { colour, kindColour } from './colours.js';
import { table, whileOpen } from './tables.js';
import { choose } from './spread.js';
import { events, read } from './log.js';
import { $, inHall } from './parts.js';

const STEP_NS = 2.5e8;
const POINTS_MAX = 240;
const BARS_MAX = 24;
/** The labels of the reasons for a loss, by their names in the API. */
const LOSSES = {
  'lost on the way': 'packet loss', 'a full queue': 'queue overflow', 'stopped by a NAT': 'dropped by a NAT', 'nobody there any more': 'destination unreachable',
  cut: 'link cut', 'not seen to arrive within 5 s': 'no arrival within 5 s',
};
const lossLabel = reason => LOSSES[reason] ?? reason;
let charts = null;
let shown = false;
let last = 0;
let later;
let earlier = null; // The traffic from before the page was opened, once it has been read from the log.
const legends = {}; // The user's legend selection for each chart, which a redraw would otherwise reset.

function begin() {
  charts = {};
  // Observe each box, because opening the table below shrinks them without resizing the view.
  const sizes = new ResizeObserver(() => Object.values(charts).forEach(chart => chart.resize()));
  for (const name of ['delay', 'coverage', 'traffic', 'drops']) {
    charts[name] = echarts.init($('ch-' + name), null, { renderer: 'canvas' });
    sizes.observe($('ch-' + name));
    legends[name] = {};
    charts[name].on('legendselectchanged', ({ selected }) => { legends[name].selected = selected; });
    charts[name].on('legendscroll', ({ scrollDataIndex }) => { legends[name].scrollDataIndex = scrollDataIndex; });
  }
  for (const name of ['delay', 'coverage']) {
    charts[name].on('click', bar => choose(charted()[bar.dataIndex].id));
  }
}

const large = px => inHall() ? 1.6 * px : px;

const tooltip = () => ({
  trigger: 'axis', renderMode: 'richText', confine: true,
  backgroundColor: colour('panel'), borderColor: colour('line'), textStyle: { color: colour('text'), fontSize: large(12) },
});

function frame(name, more) {
  const line = { lineStyle: { color: colour('line') } };
  const label = { color: colour('dim'), fontSize: large(11) };
  return {
    animation: false, textStyle: { fontFamily: 'system-ui, sans-serif' }, tooltip: tooltip(),
    grid: { left: large(52), right: large(26), top: large(34), bottom: large(more.bottom ?? 34) },
    legend: { textStyle: { color: colour('dim'), fontSize: large(11) }, top: 4, itemWidth: 14, itemHeight: 8, type: 'scroll', ...legends[name] },
    xAxis: { axisLine: line, axisLabel: label, ...more.xAxis },
    yAxis: { axisLabel: label, splitLine: line, nameTextStyle: label, ...more.yAxis },
    graphic: more.graphic ?? [], series: more.series,
  };
}

const items = () => [...store.items.values()].sort((a, b) => a.publishedNs - b.publishedNs);
const charted = () => items().slice(-BARS_MAX);

/** Returns the axis of the messages. Every bar has a label, which says so if the message has not reached all peers. Narrow bars get slanted labels. */
function messageAxis(all) {
  const room = ($('ch-delay').clientWidth - large(78)) / Math.max(1, all.length) / large(1);
  const slants = room < 70;
  const letters = slants ? 12 : Math.floor(room / 6.5) - 3;
  const skipped = store.items.size - all.length;
  const data = all.map(({ text, delivered, of }, index) => `${skipped + index + 1} ${text.length > letters ? text.slice(0, letters - 1) + '…' : text}${delivered < of ? `${slants ? ' ' : '\n'}(${delivered} of ${of})` : ''}`);
  const bottom = slants ? 14 + 5.6 * d3.max(data, name => name.length) : 40;
  return { bottom, xAxis: { type: 'category', data, axisLabel: { color: colour('dim'), fontSize: large(11), lineHeight: large(14), interval: 0, rotate: slants ? 60 : 0 } } };
}

/** Reads the message rates by kind before the first sample, as far back as the log reaches. */
async function readEarlier() {
  const mine = earlier = [];
  await read().catch(() => {});
  const endNs = live.series[0].timeNs;
  for (let timeNs = endNs; events.size && timeNs > events.sent[0] && mine.length < POINTS_MAX; timeNs -= STEP_NS) {
    const perSecond = {};
    for (let i = events.at(timeNs - STEP_NS), end = events.at(timeNs); i < end; i++) {
      const kind = events.kinds[events.kind[i]];
      perSecond[kind] = (perSecond[kind] ?? 0) + 1e9 / STEP_NS;
    }
    mine.unshift({ timeNs, perSecond });
  }
  draw();
}

/** Returns the messages per second of world time between samples, by kind. */
function rates() {
  if (!earlier && live.series.length) {
    readEarlier();
  }
  const points = (earlier ?? []).filter(point => point.timeNs <= store.timeNs);
  let before = store.series[0];
  for (const now of store.series) {
    if (now.timeNs - before.timeNs < 2e8) {
      continue;
    }
    const perSecond = {};
    for (const [kind, sent] of Object.entries(now.sent)) {
      perSecond[kind] = (sent - (before.sent[kind] ?? 0)) / ((now.timeNs - before.timeNs) / 1e9);
    }
    points.push({ timeNs: now.timeNs, perSecond });
    before = now;
  }
  return points.slice(-POINTS_MAX);
}

/** Highlights the selected message by dimming the others. */
const marked = (item, value) => store.message === null || store.message === item.id || !store.items.has(store.message) ? value : { value, itemStyle: { opacity: .4 } };

function draw() {
  if (!shown) {
    return;
  }
  if (!charts) {
    begin();
  }
  last = performance.now();
  const all = charted();
  document.querySelectorAll('.latest').forEach(note => { note.textContent = all.length < store.items.size ? ` (the latest ${all.length})` : ''; });
  const bars = (name, key, shade) => ({ name, type: 'bar', barMaxWidth: 60, data: all.map(item => marked(item, item[key])), itemStyle: { color: colour(shade) } });
  charts.delay.setOption(frame('delay', {
    ...messageAxis(all), yAxis: { type: 'value', name: 'ms' },
    series: [bars('median', 'p50', 'accent'), bars('95th percentile', 'p95', 'warm'), bars('slowest', 'max', 'violet')],
  }), true);
  charts.coverage.setOption(frame('coverage', {
    ...messageAxis(all), yAxis: { type: 'value', min: 0, max: 100, name: '%' },
    series: [{ name: 'received by', type: 'bar', barMaxWidth: 60, itemStyle: { color: colour('good') },
      data: all.map(item => marked(item, item.of ? Math.round(1000 * item.delivered / item.of) / 10 : 0)) }],
  }), true);
  drawTraffic();
  const reasons = Object.entries(store.lost).filter(([, count]) => count > 0);
  charts.drops.setOption(frame('drops', {
    xAxis: { type: 'category', data: reasons.map(([word]) => lossLabel(word)), axisLabel: { color: colour('dim'), fontSize: large(11), interval: 0, width: large(110), lineHeight: large(14), overflow: 'break' } },
    yAxis: { type: 'value' },
    graphic: reasons.length ? [] : [{ type: 'text', left: 'center', top: 'middle', style: { text: 'No message has been lost.', fill: colour('dim'), fontSize: large(13) } }],
    series: [{ name: 'lost', type: 'bar', barMaxWidth: 60, itemStyle: { color: colour('bad') }, data: reasons.map(([, count]) => count) }],
  }), true);
}

function drawTraffic() {
  const points = rates();
  const kinds = store.traffic.map(each => each.kind).filter(kind => points.some(point => point.perSecond[kind] > 0));
  const asked = store.controls.filter(({ ok, timeNs }) => ok && points.length && timeNs >= points[0].timeNs && timeNs <= points.at(-1).timeNs).slice(-12);
  const apart = points.length ? (points.at(-1).timeNs - points[0].timeNs) / 30 : 0;
  const named = ({ timeNs, command }, index) => index && timeNs - asked[index - 1].timeNs < apart ? '' : command.slice(0, 18);
  charts.traffic.setOption(frame('traffic', {
    xAxis: { type: 'value', min: 'dataMin', max: 'dataMax', axisLabel: { color: colour('dim'), formatter: value => value.toFixed(1) + ' s' }, splitLine: { show: false } },
    yAxis: { type: 'value' },
    series: kinds.map((kind, index) => ({
      name: kind, type: 'line', symbol: 'none', lineStyle: { width: 1.6, color: kindColour(kind) }, itemStyle: { color: kindColour(kind) },
      areaStyle: { opacity: .12, color: kindColour(kind) },
      data: points.map(point => [point.timeNs / 1e9, Math.round(point.perSecond[kind] ?? 0)]),
      markLine: index ? undefined : { symbol: 'none', silent: true, lineStyle: { color: colour('warm'), type: 'solid', width: 1 }, label: { color: colour('dim'), fontSize: large(10), position: 'insideEndTop', formatter: mark => mark.name },
        data: asked.map((each, index) => ({ xAxis: each.timeNs / 1e9, name: named(each, index) })) },
    })),
  }), true);
}

const fillTable = whileOpen($('ch-table'), () => [
  table('Published messages', [
    ['text', item => item.text], ['from', item => item.from, true], ['received by', item => `${item.delivered} of ${item.of}`, true], ['also received by later peers', item => item.later, true],
    ['median', item => millis(item.p50), true], ['95th percentile', item => millis(item.p95), true], ['slowest', item => millis(item.max), true], ['conditions at its publication', conditionsOf]], items()),
  table('Traffic by type', [
    ['type', row => row.kind], ['sent', row => row.sent, true], ['received', row => row.received, true],
    ['lost', row => row.lost, true], ['bytes', row => row.bytes, true]], store.traffic),
  table('Lost messages by reason', [['reason', row => lossLabel(row[0])], ['messages', row => row[1], true]], Object.entries(store.lost)),
  table('All datagrams that the simulator dropped, including those of bootstrap nodes and unknown hosts', [['reason', row => row[0]], ['datagrams', row => row[1], true]], Object.entries(store.drops)),
]);

export function visible(now) {
  shown = now;
  if (now) {
    requestAnimationFrame(() => {
      draw();
      Object.values(charts ?? {}).forEach(chart => chart.resize());
    });
  }
}

/** Exports each chart as a canvas or as SVG text. */
export const pictures = () => Object.entries(charts).map(([name, chart]) => ({
  name, render: (asText, ground) => asText ? asSvg(chart, ground) : chart.getRenderedCanvas({ pixelRatio: 2, backgroundColor: ground }),
}));

function asSvg(chart, ground) {
  const other = echarts.init(null, null, { renderer: 'svg', ssr: true, width: chart.getWidth(), height: chart.getHeight() });
  other.setOption({ ...chart.getOption(), backgroundColor: ground, animation: false });
  const text = other.renderToSVGString();
  other.dispose();
  return text;
}

/** Returns the drawn data, for tests. */
export function drawn() {
  return Object.fromEntries(Object.entries(charts ?? {}).map(([name, chart]) =>
    [name, chart.getOption().series.map(series => ({ name: series.name, data: series.data }))]));
}

onChange(what => {
  if (what.has('all')) {
    earlier = null;
  }
  if (what.has('theme') || what.has('message') || shown && performance.now() - last > 900) {
    draw();
  }
  if (shown) {
    fillTable();
    // A saved run sends no further event, so redraw later in case the last change was throttled.
    clearTimeout(later);
    later = setTimeout(() => { draw(); fillTable(); }, 1100);
  }
});
