// The traces: a searchable list, and one trace's waterfall with its messages and log lines.
import { analyse } from './trace-model.js';
import { TraceView } from './trace-view.js';
import { table, element, counted } from './tables.js';
import { seconds, millis } from './units.js';
import { around, button, fill, reveal, shorten } from './dom.js';
import { run, nameOf, byStart } from './run.js';
import { $, state, update, goTo, showRange, isShown } from './state.js';
import { messageTable } from './spacetime-view.js';

const LISTED_MAX = 200;
const view = new TraceView(nameOf);

const describe = span => `${nameOf(span.lane)} ${actionOf(span)}`;

function actionOf(span) {
  const [kind, remote] = [run.kinds[span.kind].name, nameOf(span.remote)];
  return {
    open: `→ ${remote} ${kind}`, send: `→ ${remote} in ${kind}`, serve: `serves ${kind}`, publish: `publishes in ${kind}`,
    receive: `receives from ${remote}`, relay: `relays from ${remote}`, dial: `dials ${span.remote === span.lane ? span.detail : remote}`,
  }[span.role];
}

const endOf = ({ end }) => Math.min(end, run.nowNs);
const lengthOf = ({ start, end }) => end < Infinity ? millis((end - start) / 1e6) : 'unfinished';
const contentOf = ({ root }) => root.role === 'publish' ? root.detail : root.messages.find(message => message.bytes)?.text ?? '';
const summaryOf = trace => `at ${seconds(trace.start)} · ${lengthOf(trace)} · ${counted(trace.spans.length, 'span')}`;

const matches = (trace, search) => trace.spans.some(span => [describe(span), span.error, span.detail, ...[...span.messages, ...span.notes].map(each => each.text)]
  .some(text => text.toLowerCase().includes(search)));

function item(trace) {
  const made = button(() => {
    goTo(trace.start);
    update({ trace: trace.root.id });
  }, describe(trace.root), element('small', contentOf(trace)), element('small', summaryOf(trace)), element('small', shorten(trace.error, 90)));
  made.className = trace.error ? 'failed' : '';
  return made;
}

const converted = span => ({
  id: span.id, parent: span.parent, peer: span.lane, name: actionOf(span), startNs: span.start, durationNs: endOf(span) - span.start, failed: Boolean(span.error),
  transit: span.role === 'receive' || span.role === 'relay',
  attributes: Object.fromEntries([
    ['protocol', run.kinds[span.kind].name], ['detail', span.detail], ['error', span.error], ['finished', span.end < Infinity ? '' : 'no'],
    ['messages', span.messages.length], ['log lines', span.notes.length]].filter(([, value]) => value)),
});

function detail(trace) {
  view.show(trace.root.id, analyse(trace.spans.map(converted)));
  const [messages, notes] = ['messages', 'notes'].map(field => trace.spans.flatMap(span => span[field]).sort(byStart));
  const bar = element('p', '', 'buttons');
  bar.append(element('span', summaryOf(trace), 'note'), button(() => {
    showRange(trace.start, endOf(trace));
    update({ view: 'spacetime', time: trace.start });
  }, 'Show in space–time'));
  return [
    element('h2', describe(trace.root)), bar, view.element,
    table('Spans', [['starts', span => seconds(span.start), true], ['duration', lengthOf, true], ['span', describe], ['detail', span => span.detail], ['error', span => span.error]], trace.spans),
    ...messages.length ? [messageTable('Messages', messages)] : [],
    ...notes.length ? [table('Logged by the handlers', [['time', note => seconds(note.start), true], ['peer', note => nameOf(note.lane)], ['text', note => note.text]], notes)] : []];
}

/** Returns the selected trace, or else the last one before the selected time. At the failure, one that has failed is preferred. */
function choose(traces) {
  const selected = run.spanById.get(state.trace)?.trace;
  const before = traces.filter(trace => trace.start <= state.time);
  const failed = state.time === run.failure?.start ? before.findLast(trace => trace.error && trace.end >= state.from) : null;
  return selected ?? failed ?? before.at(-1) ?? traces[0];
}

export function drawTraces() {
  const search = $('tr-search').value.trim().toLowerCase();
  const failedOnly = $('tr-failed').checked;
  const all = run.traces.filter(trace => trace.spans.some(isShown) && (!failedOnly || trace.error) && (!search || matches(trace, search)));
  const chosen = choose(all);
  const listed = around(all, all.indexOf(chosen), LISTED_MAX);
  fill($('tr-list'), listed.map(trace => [trace.root.id, summaryOf(trace), trace.error]), () => listed.map(item));
  [...$('tr-list').children].forEach((each, i) => {
    if (listed[i] === chosen && each.getAttribute('aria-pressed') !== 'true') {
      reveal($('tr-list'), each);
    }
    each.setAttribute('aria-pressed', listed[i] === chosen);
  });
  $('tr-status').textContent = `${counted(all.length, 'trace')}, ${all.filter(trace => trace.error).length} failed`
    + (listed.length < all.length ? `; the ${listed.length} around the selected one are listed` : '');
  fill($('tr-detail'), [document.documentElement.dataset.theme, chosen?.spans.map(span => [span.id, endOf(span), span.error, span.messages.at(-1)?.state, span.notes.length])],
    () => chosen ? detail(chosen) : [element('p', 'No traces match. Each stream, dial and published message starts one.', 'empty')]);
}

['tr-search', 'tr-failed', 'tl-at'].forEach(id => $(id).addEventListener('input', () => update({ trace: null })));
