// The conditions of the network at an earlier time, which follow from its first conditions and the commands. Each takes effect at once.
import { store, live } from './store.js';
import { counted } from './tables.js';

const MS_PER_UNIT = { us: 1e-3, ms: 1 };
const inMs = text => parseFloat(text) * MS_PER_UNIT[/[a-z]+$/.exec(text)[0]];
const latencyOf = ({ latencyMinMs, latencyMaxMs }) => [latencyMinMs, latencyMaxMs];

/** Returns the cuts after a command, as the commands that would create them. */
function cutAfter(cut, [word, ...rest]) {
  const line = word === 'partition' ? `partition ${rest.join(' ')}` : `cut ${Math.min(...rest)} ${Math.max(...rest)}`;
  const ends = each => word === 'topology' ? each.startsWith('cut ') : word === 'partition' ? each.startsWith('partition ') : !rest.length || each === line;
  return word === 'heal' && !rest.length ? [] : cut && [...cut.filter(each => !ends(each)), ...word === 'cut' || word === 'partition' ? [line] : []];
}

/** Returns one condition at a time, or undefined if the commands that have set it are no longer known. */
function valueAt(timeNs, words, first, present, after) {
  const commands = live.controls.filter(({ ok, command }) => ok && words.includes(command.split(' ')[0]));
  if (timeNs >= live.controlsSinceNs && timeNs <= live.timeNs && commands.every(control => control.timeNs < timeNs)) {
    return present;
  }
  return commands.filter(control => control.timeNs <= timeNs).reduce((value, { command }) => after(value, command.split(' ')), live.controlsSinceNs ? undefined : first);
}

export const conditionsAt = timeNs => ({
  topology: valueAt(timeNs, ['topology'], live.firstConditions.topology, live.run.topology, (before, [, shape]) => shape),
  loss: valueAt(timeNs, ['loss'], live.firstConditions.loss, live.conditions.loss, (before, [, share]) => Number(share)),
  latency: valueAt(timeNs, ['latency'], latencyOf(live.firstConditions), latencyOf(live.conditions), (before, [, min, max = min]) => [inMs(min), inMs(max)]),
  cut: valueAt(timeNs, ['cut', 'heal', 'partition', 'topology'], [], live.cut, cutAfter),
});

/** Describes the conditions under which an item was published, and the commands that changed them while it was spreading. */
export function conditionsOf({ id }) {
  const { peers, publishedNs, delivered, of, max } = store.items.get(id) ?? live.items.get(id);
  const { topology = 'topology unknown', loss, latency, cut = ['cuts unknown'] } = conditionsAt(publishedNs);
  const pairs = cut.filter(line => line.startsWith('cut '));
  const endNs = delivered < of ? store.timeNs : publishedNs + Math.floor(max * 1e3) * 1e3;
  const then = live.controls.filter(({ ok, timeNs, command }) => ok && timeNs > publishedNs && timeNs < endNs && /^(kill|cut|heal|partition|topology|loss|latency)\b/.test(command));
  return [
    counted(peers, 'peer'), topology, live.run.transport, live.run.world,
    ...live.clock.simulated ? [loss === undefined ? 'loss unknown' : `loss ${Math.round(loss * 1000) / 10} %`, latency ? `latency ${[...new Set(latency)].join('–')} ms` : 'latency unknown'] : [],
    pairs.length && counted(pairs.length, 'cut link'), ...cut.filter(line => !pairs.includes(line)),
    then.length && `then ${then[0].command}${then.length > 1 ? ` and ${counted(then.length - 1, 'other change')}` : ''}`,
  ].filter(Boolean).join(', ');
}
