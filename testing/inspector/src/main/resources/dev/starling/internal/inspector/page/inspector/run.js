// Decodes a recording, and derives its traces and its log. Times are nanoseconds, and the end of anything unfinished is Infinity.
import { SENT, LOST } from './draw-spacetime.js';
import { millis } from './units.js';

/** The state of a message of which only one end was observed. */
const ONE_SIDED = 3;
const OVERDUE_NS = 2e9;

/** The columns of each table, as Entry.java and Snapshot.java write them. */
const COLUMNS = {
  lanes: 'name peerId observed',
  kinds: 'name background',
  messages: 'start end from to kind state bytes text reason span',
  spans: 'start end id parent lane remote kind role error detail',
  links: 'start end lane remote transport relayed reason',
  notes: 'start lane type text span',
  failure: 'start lane type text span',
  faults: 'start duration lanes text',
  dropped: 'what count',
};

export const run = {};
export const byStart = (one, other) => one.start - other.start;
export const nameOf = lane => run.lanes[lane]?.name ?? '';
export const covers = ({ start, end }, time) => start <= time && time < end;
export const routeOf = link => `${link.transport}, ${link.relayed ? 'relayed' : 'direct'}`;
export const contentOf = message => message.bytes ? `${message.bytes} B${message.text && `: ${message.text}`}` : message.text || 'no data';
/** Returns whether a message was lost, or is overdue at the end of the recording, as in a partition that no peer has noticed. */
export const isMissing = ({ state, start }) => state === LOST || state === SENT && run.nowNs - start > OVERDUE_NS;

export function outcomeOf({ state, start, end, reason }) {
  switch (state) {
    case SENT: return 'not delivered so far';
    case LOST: return `not delivered: ${reason}`;
    case ONE_SIDED: return 'observed at one end only';
    default: return `arrived after ${millis((end - start) / 1e6)}`;
  }
}

export function load(json) {
  Object.assign(run, json);
  for (const [table, columns] of Object.entries(COLUMNS)) {
    const names = columns.split(' ');
    run[table] = (json[table] ?? []).map(row => {
      const entry = {};
      names.forEach((name, i) => { entry[name] = name === 'end' && row[i] < 0 ? Infinity : row[i]; });
      return entry;
    });
  }
  [run.messages, run.spans, run.links, run.notes, run.faults].forEach(table => table.sort(byStart));
  run.failure = run.failure[0];
  run.faults = run.faults.filter(fault => fault.start <= run.nowNs).map(fault => ({ ...fault, end: fault.start + fault.duration }));
  replacePeerIds();
  findDowntimes();
  buildTraces();
  run.log = buildLog();
}

/** Replaces peer ids with names in Starling's own texts. */
function replacePeerIds() {
  const names = new Map(run.lanes.map(lane => [lane.peerId, lane.name]));
  const replace = (entries, field) => entries.forEach(entry => { entry[field] = entry[field].replace(/\w{46,}/g, id => names.get(id) ?? id); });
  replace(run.notes.filter(note => note.type !== 'log'), 'text');
  replace(run.spans, 'error');
  replace(run.messages, 'reason');
  replace(run.links, 'reason');
}

/** Counts the running peers of each lane, because a successor may start before its predecessor stops. */
function findDowntimes() {
  run.lanes.forEach(lane => Object.assign(lane, { downtimes: [], running: 0 }));
  for (const { lane: index, type, start } of run.notes) {
    const lane = run.lanes[index];
    if (type === 'up' && lane.running++ === 0) {
      lane.downtimes.push({ start: lane.downtimes.pop()?.start ?? run.startNs, end: start });
    } else if (type === 'down' && --lane.running <= 0) {
      lane.running = 0;
      lane.downtimes.push({ start, end: Infinity });
    }
  }
}

function buildTraces() {
  run.spanById = new Map(run.spans.map(span => [span.id, Object.assign(span, { children: [], messages: [], notes: [] })]));
  run.messages.forEach(message => run.spanById.get(message.span)?.messages.push(message));
  run.notes.forEach(note => run.spanById.get(note.span)?.notes.push(note));
  const roots = [];
  for (const span of run.spans) {
    (run.spanById.get(span.parent)?.children ?? roots).push(span);
    const lost = span.messages.find(isMissing);
    span.error ||= lost ? outcomeOf(lost) : '';
  }
  run.traces = roots.map(root => {
    const trace = { root, start: root.start, end: root.start, spans: [], error: '' };
    for (const stack = [[root, 0]]; stack.length;) {
      const [span, depth] = stack.pop();
      trace.spans.push(Object.assign(span, { trace, depth }));
      trace.start = Math.min(trace.start, span.start);
      trace.end = Math.max(trace.end, span.end);
      trace.error ||= span.error;
      span.children.toReversed().forEach(child => stack.push([child, depth + 1]));
    }
    return trace;
  });
}

function buildLog() {
  const faults = run.faults.flatMap(({ start, end, text }) => [
    { start, type: 'fault', text: `Fault: ${text}` }, ...end > start ? [{ start: end, type: 'fault', text: `Fault ends: ${text}` }] : []]);
  const links = run.links.flatMap(link => [
    { start: link.start, lane: link.lane, type: 'connection', text: `connected with ${nameOf(link.remote)} (${routeOf(link)})` },
    { start: link.end, lane: link.lane, type: 'connection', text: `disconnected from ${nameOf(link.remote)} (${routeOf(link)}): ${link.reason}` }]);
  const lost = run.messages.filter(message => isMissing(message) && !run.kinds[message.kind].background).map(message => (
    { start: message.start, lane: message.from, type: 'lost', text: `${run.kinds[message.kind].name} to ${nameOf(message.to)} (${contentOf(message)}) was ${outcomeOf(message)}` }));
  const failure = run.failure ? [{ ...run.failure, text: `Failure: ${run.failure.text.split('\n')[0]}` }] : [];
  return [...faults, ...run.notes, ...links, ...lost, ...failure].filter(line => line.start <= run.nowNs).sort(byStart);
}
