// The log: the application's lines with faults, warnings, losses and connections, in the order of time.
import { element, counted } from './tables.js';
import { seconds } from './units.js';
import { around, button, fill, reveal } from './dom.js';
import { run, nameOf } from './run.js';
import { $, state, update, goTo } from './state.js';

const LINES_MAX = 600;
/** These lines would bury the application's, so they appear on request. */
const NETWORK_TYPES = ['connection', 'network'];

function item(line) {
  const text = element('span');
  text.append(element('b', nameOf(line.lane) && nameOf(line.lane) + ' '), line.text);
  const made = element('li');
  made.dataset.type = line.type;
  made.append(button(() => goTo(line.start, true), element('small', seconds(line.start)), text));
  return made;
}

export function drawLog() {
  const search = $('log-search').value.trim().toLowerCase();
  const connections = $('log-connections').checked;
  const matching = run.log.filter(line => !search || `${nameOf(line.lane)} ${line.text}`.toLowerCase().includes(search));
  const all = matching.filter(line => connections || !NETWORK_TYPES.includes(line.type));
  const hidden = connections ? 0 : matching.filter(line => line.type === 'network').length;
  const index = all.findLastIndex(line => line.start <= state.time);
  const lines = around(all, index, LINES_MAX);
  fill($('log'), lines.map(line => [line.start, nameOf(line.lane), line.text]), () => lines.map(item));
  const current = $('log').children[lines.indexOf(all[index])];
  if (!current?.hasAttribute('aria-current')) {
    $('log').querySelector('[aria-current]')?.removeAttribute('aria-current');
    current?.setAttribute('aria-current', 'true');
    reveal($('log'), current);
  }
  const range = !all.length ? 'No lines match.' : all.length > lines.length ? `${lines.length} of ${all.length} lines, around the selected time.` : '';
  $('log-status').textContent = `${range} ${hidden ? `Select “Transport” to see ${counted(hidden, 'warning')} from Starling.` : ''}`.trim();
}

['log-search', 'log-connections'].forEach(id => $(id).addEventListener('input', () => update()));
