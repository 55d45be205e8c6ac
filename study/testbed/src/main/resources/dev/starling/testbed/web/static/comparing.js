// Saves messages for comparison, and runs the predefined comparisons.
import { store, live } from './store.js';
import { conditionsAt, conditionsOf } from './conditions.js';
import { get, post } from './api.js';
import { keep, ofOverlay } from './kept.js';
import { $, onClick, toast, until, wait } from './parts.js';
import { prepare, known, pictureAt } from './past.js';
import { send, hasEnded } from './run.js';
import { QUIET_MS, hopsIn, thereAt } from './spread.js';
import { returnToNow } from './timeline.js';

const SETTLES_NS = 60e9;
const LAST_COPIES_MS = 600; // The time allowed for the copies that are sent after the last delivery.

/** Waits until a message has reached all peers, or no further one for a while. */
async function finished(id) {
  for (let had = -1, item = live.items.get(id); item && item.delivered < item.of && item.delivered > had; item = live.items.get(id)) {
    had = item.delivered;
    await until(() => live.items.get(id)?.delivered !== had, QUIET_MS);
  }
  await wait(LAST_COPIES_MS);
}

/** Returns the links at a time, or null if they have changed since and the log no longer has them. */
async function linksAt(timeNs) {
  if (!live.controls.some(control => control.ok && control.timeNs > timeNs && /^(add|kill|cut|heal|partition|topology)\b/.test(control.command))) {
    return [...live.links.values()];
  }
  await prepare();
  return timeNs >= known()?.[0] ? [...pictureAt(timeNs).links.values()] : null;
}

/** Saves a message once it has stopped spreading, with the network and the conditions of its publication. */
async function keepItem(id, heading = '') {
  await finished(id);
  returnToNow(); // The label describes the whole spread, and not only a part that is being replayed.
  const [item, savedNs] = [live.items.get(id), live.timeNs];
  const { spans } = await get('/api/trace/' + encodeURIComponent(id));
  const there = thereAt(item);
  const way = hopsIn(spans).filter(hop => hop.to < 0 || there.has(hop.to));
  const links = await linksAt(item.publishedNs);
  const messages = Number(spans[0].attributes['copies sent']) || null;
  keep({
    title: `${heading}${conditionsOf(item)}: ${item.text.slice(0, 24)}${links ? '' : ' (only the links that it used are still known)'}`
      + (way.some(hop => hop.unsure) ? ' (not all paths were observed: some hop counts are too low)' : ''),
    text: item.text, of: item.of, from: item.from, peers: [...there, ...live.seeds.keys()], round: /^(ring|line)$/.test(conditionsAt(item.publishedNs).topology),
    links: [...links ?? [], ...way.filter(hop => !links || hop.to < 0 || hop.from < 0).map(hop => [hop.from, hop.to])],
    hops: way.map(hop => [hop.to, hop.from, hop.hop, (hop.atNs - item.publishedNs) / 1e6]), watchedMs: (savedNs - item.publishedNs) / 1e6,
    messages, lost: messages && (Number(spans[0].attributes['copies lost']) || (live.run.transport === 'udp' ? 0 : 'none, because streams resend lost packets')),
  });
}

/** Sends a command and throws if it fails, because a skipped step would make the comparison's title wrong. */
async function must(command) {
  const answer = await send(command, true);
  if (!answer.ok) {
    throw new Error(`${command}: ${answer.text}`);
  }
}

async function publishAndKeep(text, heading) {
  const from = live.peers.has(store.a) ? store.a : [...live.peers.keys()][0]; // The selected peer may have been killed.
  const earlier = new Set(live.items.keys());
  const item = () => [...live.items.values()].find(each => !earlier.has(each.id) && each.text === text);
  await must(`publish ${from} ${text}`);
  await until(item, 10_000); // The command's result can arrive before the events.
  if (!item()) {
    throw new Error(`“${text}” was not published in time`);
  }
  await keepItem(item().id, heading);
}

/** Waits for a new topology to settle. Over UDP, a peer relies on its old neighbours until they time out. */
async function settled() {
  if (live.run.transport !== 'udp') {
    await wait(3000);
    return;
  }
  toast('Waiting a minute for the old neighbours to time out …', true, live.clock.simulated ? 3500 : 60_000);
  const { simulated, speed } = live.clock;
  const { generation } = live;
  const untilNs = live.timeNs + SETTLES_NS;
  const pace = value => simulated && post('/api/pace', { speed: Number.isFinite(value) ? String(value) : 'max' });
  await pace(Infinity);
  await until(() => live.timeNs >= untilNs || live.generation !== generation || hasEnded());
  await pace(speed);
}

const PAIRS = {
  async loss() {
    const before = live.conditions.loss;
    try {
      await must('loss 0');
      await publishAndKeep('nothing is lost');
      await must('loss 30%');
      await publishAndKeep('30 % are lost');
    } finally {
      await must(`loss ${before}`);
    }
  },
  async shape() {
    const before = live.run.topology;
    for (const seed of live.seeds.keys()) {
      await must(`kill seed ${-seed}`); // The seeds would provide a shortcut across the ring.
    }
    try {
      await must('topology ring');
      await settled();
      await publishAndKeep('around the ring');
      await must('topology random:3');
      await settled();
      await publishAndKeep('through random links');
    } finally {
      await must(`topology ${before}`);
    }
  },
  async tree() {
    const peers = Math.max(3, Math.min(100, live.peers.size));
    await publishAndKeep('a flooded message', 'a flood, ');
    const tree = ofOverlay(await get(`/api/spread?overlay=plumtree&peers=${peers}`));
    keep({ ...tree, title: `a tree, ${peers} peers, Plumtree, simulated with the default latency and no loss` });
  },
};

async function both(name) {
  $('dialog-compare').close();
  toast('Publishing twice; both will be shown side by side …');
  try {
    await PAIRS[name]();
    location.assign('/compare.html');
  } catch (problem) {
    toast('The comparison failed. ' + problem.message, false);
  }
}

$('compare').addEventListener('click', () => {
  $('compare-loss').disabled = $('compare-tree').disabled = !live.clock.simulated;
  $('why-compare').hidden = live.clock.simulated;
  $('dialog-compare').showModal();
});
onClick({
  'compare-loss': () => both('loss'), 'compare-shape': () => both('shape'), 'compare-tree': () => both('tree'),
  async 'spread-keep'() {
    toast('The message is saved when it has stopped spreading …', true, 60_000);
    await keepItem(store.message);
    toast('Saved. Change something, publish and save again, and then press Compare.');
  },
});
