// The traces view: a searchable list, and one trace with its waterfall and its propagation tree.
import { store, live, onChange, millis, seconds, nameOf } from './store.js';
import { get } from './api.js';
import { choose } from './spread.js';
import { peerColour } from './colours.js';
import { table, element, counted } from './tables.js';
import { analyse, propagationTree } from './trace-model.js';
import { TraceView } from './trace-view.js';
import { $, button } from './parts.js';

const TREE_MAX = 500;
const LISTED_MAX = 200; // The most that the API returns.
/** Frequent background traces, which are folded into one entry per name. */
const FOLDED = { PING: 'ping', dial: 'dial', negotiate: 'protocol negotiation' };
/** The labels of the attributes of a propagation tree's spans, by their names in the API. */
const ATTRIBUTES = { 'on its way': 'in transit', 'until given': 'from arrival to delivery', 'came later': 'joined later' };
const view = new TraceView(nameOf);
const [heading, remark, below] = [element('h2'), element('p', '', 'note'), element('div')];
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
    if (!traces.length && store.message === null) {
      chosen = null;
      allSpans = [];
      $('tr-detail').replaceChildren(element('p', 'No trace matches. Each ping, published message and snapshot starts one.', 'empty'));
    } else if (store.message !== null && chosen !== store.message) {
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
  $('tr-status').textContent = (found.length < LISTED_MAX ? '' : `Only the latest ${LISTED_MAX} are listed: `) + [counted(messages.length, 'trace'), ...folded.map(count)].join(', ');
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
    $('tr-detail').replaceChildren(element('p', 'The trace had not started at this time.', 'empty'));
  }
}

const count = ([name, all]) => counted(all.length, FOLDED[name]);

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
    group.open ||= !store.past && all.some(([id]) => id === store.message);
    group.append(element('summary', count([name, all])), ...lines(all));
    return group;
  });
  $('tr-list').replaceChildren(...lines(traces), ...groups);
}

function lines(traces) {
  return traces.map(([id, , startNs, durationNs, spans, peers, title]) => {
    const made = button(title, () => choose(id), { title: 'Trace ' + id, ariaPressed: String(id === chosen) });
    made.dataset.trace = id;
    made.prepend(element('time', seconds(startNs)));
    made.append(element('small', isUnderWay(startNs, durationNs) ? 'in progress' : `${millis(durationNs / 1e6)} · ${counted(spans, 'span')} · ${counted(peers, 'node')}`));
    return made;
  });
}

async function open(id) {
  const isOther = chosen !== id;
  chosen = id;
  drawnWith = live.items.get(id)?.delivered;
  openedMs = performance.now();
  document.querySelectorAll('#tr-list button').forEach(button => button.setAttribute('aria-pressed', String(button.dataset.trace === id)));
  const [entry, box] = [$('tr-list').querySelector('[aria-pressed=true]')?.getBoundingClientRect(), $('tr-list').getBoundingClientRect()];
  if (isOther && entry?.height && (entry.top < box.top || entry.bottom > box.bottom)) {
    $('tr-list').scrollTop += entry.top - box.top - box.height / 3;
  }
  try {
    const { spans } = await get('/api/trace/' + encodeURIComponent(id));
    if (chosen === id) {
      allSpans = withoutNewcomers(spans);
      drawSoFar();
    }
  } catch (problem) {
    allSpans = [];
    $('tr-detail').replaceChildren(element('p', problem.message, 'empty'));
  }
}

/** Converts a span of the API for the trace view. The spans of a propagation tree are messages, and name bootstrap nodes by negative numbers. */
function converted(span) {
  const transit = 'on its way' in span.attributes;
  return {
    ...span, transit, name: transit ? span.name.replace(/-\d+/g, number => nameOf(Number(number))) : span.name,
    attributes: Object.fromEntries(Object.entries(span.attributes).map(([name, value]) => [ATTRIBUTES[name] ?? name, value])),
  };
}

function draw(spans) {
  const trace = analyse(spans.map(converted));
  const { name, attributes } = trace.root.span;
  heading.textContent = attributes.text ? `${name}: ${attributes.text}` : found.find(([id]) => id === chosen)?.[6] ?? name;
  remark.textContent = ('copies sent' in attributes ? `Of ${attributes['copies sent']} copies sent, the trace has the first that reached each node. ` : '')
    + (newcomers ? `It omits ${counted(newcomers, 'peer')} that joined later.` : '');
  const wasOpen = below.querySelector('details')?.open ?? false;
  if (!view.element.isConnected) {
    $('tr-detail').replaceChildren(heading, remark, view.element, below);
  }
  view.show(chosen, trace);
  below.replaceChildren(...trace.peers.length > 2 ? [element('h2', 'Propagation tree'), ...tree(trace)] : [], spanTable(trace, wasOpen));
}

/** Draws the first message to each peer. */
function tree(trace) {
  const width = Math.max(340, $('tr-detail').clientWidth - 40);
  const top = propagationTree(trace);
  let left = TREE_MAX;
  for (const queue = [top]; queue.length;) {
    const each = queue.shift();
    each.children = each.children.slice(0, left);
    left -= each.children.length;
    queue.push(...each.children);
  }
  const root = d3.hierarchy(top);
  const step = Math.max(130, Math.min(190, (width - 150) / Math.max(1, root.height)));
  d3.tree().nodeSize([Math.max(15, 24 - root.leaves().length / 20), step])(root);
  const [low, high] = d3.extent(root.descendants(), node => node.x);
  const svg = d3.create('svg').attr('class', 'tree').attr('role', 'img').attr('aria-label', 'Propagation tree; the table below has the same data')
    .attr('width', Math.max(width, 150 + root.height * step)).attr('height', high - low + 40);
  const g = svg.append('g').attr('transform', `translate(12 ${24 - low})`);
  const critical = new Set(trace.nodes.filter(node => node.isCritical && node.hop).map(({ hop }) => `${hop.from} ${hop.to}`));
  g.selectAll('path').data(root.links()).join('path')
    .attr('class', ({ source, target }) => critical.has(`${source.data.peer} ${target.data.peer}`) ? 'edge critical' : 'edge')
    .attr('d', d3.linkHorizontal().x(node => node.y).y(node => node.x));
  const node = g.selectAll('g').data(root.descendants()).join('g').attr('transform', each => `translate(${each.y} ${each.x})`);
  node.append('circle').attr('r', 5).attr('fill', each => peerColour(each.data.peer));
  node.append('text').attr('x', 8).attr('y', each => each.children ? -5 : 4).text(each => nameOf(each.data.peer).replace('peer ', ''))
    .append('tspan').attr('class', 'dim').text(({ parent, data: { node: { hop } } }) => parent ? ` (${millis((hop.arrivedNs - hop.sentNs) / 1e6)})` : '');
  const count = trace.peers.length > TREE_MAX + 1 ? ` Only the ${TREE_MAX} peers closest to the root are shown.` : '';
  return [element('p', `The first message to each peer, with its transit time. The critical path is highlighted.${count}`, 'note'), svg.node()];
}

function spanTable({ nodes, startNs }, open) {
  const details = element('details', '', 'table');
  details.open = open;
  details.append(element('summary', 'Show as a table'), table('Spans', [
    ['peer', node => nameOf(node.span.peer)], ['span', node => node.span.name], ['caused by', node => node.hop ? nameOf(node.hop.from) : '–'],
    ['hops from the root', node => node.hopCount, true], ['starts after', node => millis((node.span.startNs - startNs) / 1e6), true],
    ['duration', node => millis(node.span.durationNs / 1e6), true], ['critical path', node => node.isCritical ? 'yes' : '']], nodes));
  return details;
}

$('tr-refresh').addEventListener('click', refresh);
$('tr-search').addEventListener('input', () => { clearTimeout(timer); timer = setTimeout(refresh, 250); });

export function visible(now) {
  shown = now;
  if (now) {
    if (allSpans.length) {
      drawSoFar(); // The theme or the time may have changed.
    }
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
  if (shown && (what.has('all') || (obeyed ?? []).some(([, command]) => /^(publish|ping|snapshot)\b/.test(command)))) {
    refresh();
  }
});
