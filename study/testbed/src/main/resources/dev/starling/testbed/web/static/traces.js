// The traces view: a searchable list, and one trace's waterfall and tree with the delay of each hop.
import { store, live, onChange, millis, seconds, nameOf } from './store.js';
import { get } from './api.js';
import { choose } from './spread.js';
import { table, element, counted } from './tables.js';
import { drawWaterfall } from './draw-trace.js';

const $ = id => document.getElementById(id);
const BARS_MAX = 400;
const TREE_MAX = 500;
/** Frequent background traces, which are folded into one entry per name. */
const FOLDED = { PING: 'pings', dial: 'connections', negotiate: 'agreements on a protocol' };
let chosen = null;
let shown = false;
let timer;
let drawnWith; // The selected message's delivery count when its trace was requested.
let openedMs = 0;
let found = []; // The traces that the search found, and below, the spans of the selected one.
let allSpans = [];
let listed = 0;
let spansDrawn = '';
let newcomers = 0;

async function refresh() {
  try {
    found = (await get('/api/traces?search=' + encodeURIComponent($('tr-search').value.trim()))).traces;
    const traces = begun();
    const messages = listBegun();
    if (store.message !== null && chosen !== store.message) {
      open(store.message);
    } else if (chosen == null && traces.length) {
      open((messages.find(([, name]) => name.startsWith('publish')) ?? messages[0] ?? traces[0])[0]);
    }
  } catch (problem) {
    $('tr-status').textContent = problem.message;
  }
}

/** Returns the traces that had started at the displayed time. */
const begun = () => found.filter(([, , startNs]) => !store.past || startNs <= store.timeNs);

const isUnderWay = (startNs, durationNs) => store.past && store.timeNs < startNs + durationNs;
/** Returns a value that changes when a trace starts or ends. */
const standing = () => d3.sum(begun(), ([, , startNs, durationNs]) => isUnderWay(startNs, durationNs) ? 1 : 2);

function listBegun() {
  const [messages, folded] = sorted(begun());
  listed = standing();
  list(messages, folded);
  $('tr-status').textContent = [counted(messages.length, 'trace'), ...folded.map(count)].join(', ');
  return messages;
}

/** Returns the spans that had ended at the displayed time, and their ancestors truncated to that time. */
function spansSoFar() {
  if (!store.past) {
    return allSpans;
  }
  const byId = new Map(allSpans.map(span => [span.id, span]));
  const kept = new Set();
  for (const span of allSpans.filter(each => each.startNs + (byId.has(each.parent) ? each.durationNs : 0) <= store.timeNs)) {
    for (let each = span; each && !kept.has(each); each = byId.get(each.parent)) {
      kept.add(each);
    }
  }
  return allSpans.filter(span => kept.has(span)).map(span => ({ ...span, durationNs: Math.max(0, Math.min(span.durationNs, store.timeNs - span.startNs)) }));
}

const extent = spans => `${spans.length} ${d3.sum(spans, span => span.durationNs)}`;

/** Omits peers that joined later and received the message long after the others, unless they forwarded it to one of those. */
function withoutNewcomers(spans) {
  const parents = new Set(spans.filter(span => !span.attributes['came later']).map(span => span.parent));
  const kept = spans.filter(span => !span.attributes['came later'] || parents.has(span.id));
  newcomers = spans.length - kept.length;
  return kept;
}

function drawSoFar(spans = spansSoFar()) {
  spansDrawn = extent(spans);
  if (spans.length) {
    draw(spans);
  } else {
    $('tr-detail').replaceChildren(element('p', 'At this time it had not begun.', 'empty'));
  }
}

const count = ([name, all]) => `${all.length} ${FOLDED[name]}`;

/** Returns each message once, as its propagation tree if known, and separately the folded traces by name. */
function sorted(traces) {
  const ways = traces.filter(([, name]) => name.startsWith('publish: '));
  const same = ([, name, startNs]) => name === 'publish' && ways.some(way => Math.abs(way[2] - startNs) < 5e8);
  const others = traces.filter(trace => !same(trace));
  return [others.filter(([, name]) => !FOLDED[name]), d3.groups(others.filter(([, name]) => FOLDED[name]), ([, name]) => name)];
}

function list(traces, folded) {
  const groups = folded.map(([name, all]) => {
    const group = document.createElement('details');
    group.dataset.name = name;
    group.open = $('tr-list').querySelector(`details[data-name=${name}]`)?.open ?? !traces.length;
    group.append(element('summary', count([name, all])), ...lines(all));
    return group;
  });
  $('tr-list').replaceChildren(...lines(traces), ...groups);
}

function lines(traces) {
  return traces.map(([id, name, startNs, durationNs, spans, peers]) => {
    const button = element('button', name);
    button.type = 'button';
    button.dataset.trace = id;
    button.setAttribute('aria-pressed', String(id === chosen));
    button.append(element('small', `${isUnderWay(startNs, durationNs) ? 'in progress' : `${millis(durationNs / 1e6)} · ${counted(spans, 'span')} · ${counted(peers, 'peer')}`} · at ${seconds(startNs)}`), element('small', id));
    button.addEventListener('click', () => choose(id));
    return button;
  });
}

async function open(id) {
  chosen = id;
  drawnWith = live.items.get(id)?.delivered;
  openedMs = performance.now();
  document.querySelectorAll('#tr-list button').forEach(button => button.setAttribute('aria-pressed', String(button.dataset.trace === id)));
  try {
    allSpans = withoutNewcomers((await get('/api/trace/' + encodeURIComponent(id))).spans);
    drawSoFar();
  } catch (problem) {
    allSpans = [];
    $('tr-detail').replaceChildren(element('p', problem.message, 'empty'));
  }
}

function draw(spans) {
  const start = d3.min(spans, span => span.startNs);
  const end = d3.max(spans, span => span.startNs + span.durationNs);
  const box = $('tr-detail');
  const width = Math.max(340, box.clientWidth - 40);
  const ids = new Set(spans.map(span => span.id));
  // Spans that start in the same nanosecond arrive in any order.
  const first = spans.find(span => !ids.has(span.parent)) ?? spans[0];
  const root = d3.stratify().id(span => span.id)
    .parentId(span => span === first ? '' : ids.has(span.parent) ? span.parent : first.id)(spans);
  root.sort((a, b) => a.data.startNs - b.data.startNs);
  const ordered = [];
  root.eachBefore(node => ordered.push(node));
  const peers = new Set(spans.map(span => span.peer));
  const hops = root.descendants().filter(node => node.parent).map(node => node.data.durationNs / 1e6);
  box.replaceChildren(
    element('h2', root.data.attributes.text ? `${root.data.name}: ${root.data.attributes.text}` : root.data.name),
    element('p', `${counted(spans.length, 'span')} on ${counted(peers.size, 'peer')} in ${millis((end - start) / 1e6)}; ${counted(root.height, 'hop')} deep; median hop ${millis(d3.median(hops))}.`
      + (newcomers ? ` Without ${counted(newcomers, 'peer')} who came later.` : ''), 'note'),
    element('h2', 'Waterfall'), waterfall(ordered, start, end, width),
    element('h2', 'Tree over the peers'), tree(root, spans.length, width, d3.quantile(hops, .9)), spanTable(ordered, start));
}

/** Replaces the negative numbers of seeds with their names. */
const what = node => node.data.name.replace(/-\d+/g, seed => nameOf(Number(seed)));

function waterfall(ordered, start, end, width) {
  const rows = ordered.slice(0, BARS_MAX).map(node => ({ ...node.data, depth: node.depth, label: `${nameOf(node.data.peer).replace('peer ', '')} · ${what(node)}` }));
  return wrap(d3.select(drawWaterfall(rows, start, end, width)), ordered.length > rows.length ? `the first ${rows.length} of ${ordered.length} spans` : '');
}

function tree(root, count, width, slow) {
  const kept = root.copy();
  let left = TREE_MAX;
  kept.each(node => {
    if (node.children) {
      node.children = node.children.slice(0, Math.max(0, left));
      left -= node.children.length;
      if (!node.children.length) {
        delete node.children;
      }
    }
  });
  const leaves = kept.leaves().length;
  const step = Math.max(104, Math.min(190, (width - 120) / Math.max(1, kept.height)));
  d3.tree().nodeSize([Math.max(15, 24 - leaves / 20), step])(kept);
  const [top, bottom] = d3.extent(kept.descendants(), node => node.x);
  const svg = d3.create('svg').attr('class', 'tree').attr('role', 'img').attr('aria-label', 'Tree over the peers; the table below has the same')
    .attr('width', Math.max(width, 120 + kept.height * step)).attr('height', bottom - top + 40);
  const g = svg.append('g').attr('transform', `translate(30 ${20 - top})`);
  g.selectAll('path').data(kept.links()).join('path')
    .attr('class', link => link.target.data.durationNs / 1e6 > slow ? 'edge slow' : 'edge')
    .attr('d', d3.linkHorizontal().x(node => node.y).y(node => node.x));
  const node = g.selectAll('g').data(kept.descendants()).join('g').attr('transform', each => `translate(${each.y} ${each.x})`);
  node.append('circle').attr('r', 4.5).attr('class', each => each.parent ? '' : 'root');
  node.append('text').attr('x', 8).attr('y', 4).text(each => nameOf(each.data.peer).replace('peer ', ''))
    .append('tspan').attr('class', 'dim').text(each => each.parent ? `  ${millis(each.data.durationNs / 1e6)}` : '');
  return wrap(svg, count > TREE_MAX ? `the first ${TREE_MAX} of ${count} peers; yellow: the slowest tenth` : 'yellow: the slowest tenth of the hops');
}

function wrap(svg, note) {
  const box = element('div');
  box.append(svg.node(), element('p', note, 'note'));
  return box;
}

function spanTable(ordered, start) {
  const details = document.createElement('details');
  details.className = 'table';
  details.append(element('summary', 'The same as a table'), table('Spans', [
    ['peer', node => nameOf(node.data.peer)], ['after', node => node.parent ? nameOf(node.parent.data.peer) : '–'], ['what', what],
    ['hop', node => node.depth, true], ['begins', node => millis((node.data.startNs - start) / 1e6), true],
    ['takes', node => millis(node.data.durationNs / 1e6), true]], ordered));
  return details;
}

$('tr-refresh').addEventListener('click', refresh);
$('tr-search').addEventListener('input', () => { clearTimeout(timer); timer = setTimeout(refresh, 250); });

export function visible(now) {
  shown = now;
  if (now) {
    refresh();
  }
}

onChange((what, messages, obeyed) => {
  if (what.has('all')) {
    chosen = null;
    found = allSpans = [];
  }
  if (shown && what.has('past') && standing() !== listed) {
    listBegun();
  }
  if (shown && allSpans.length && (what.has('theme') || what.has('past') && extent(spansSoFar()) !== spansDrawn)) {
    drawSoFar();
  }
  if (shown && what.has('message') && store.message !== null && store.message !== chosen) {
    open(store.message);
  }
  if (shown && chosen !== null && live.items.get(chosen)?.delivered !== drawnWith && performance.now() - openedMs > 1000) {
    open(chosen); // The message has reached more peers.
    refresh();
  }
  if (shown && (what.has('all') || (obeyed ?? []).some(([, command]) => command.startsWith('publish')))) {
    refresh();
  }
});
