// Keeps messages to be compared, and makes the two that teachers ask for most by itself.
import { store, live } from './store.js';
import { send } from './controls.js';
import { toast } from './toast.js';
import { hops, choose } from './spread.js';
import { read, events } from './log.js';
import { keep, ofOverlay } from './kept.js';
import { get } from './api.js';

const $ = id => document.getElementById(id);
const CARRIERS = /^(PUBLISH|MESSAGE|SYNC|QUERY)$/;

/** Keeps the message that is followed, with the network as it is now. */
async function keepChosen(title) {
  const item = live.items.get(store.message);
  if (!item) {
    toast('Publish something first, or choose a message.', false);
    return false;
  }
  await read();
  const way = hops();
  const endNs = Math.max(item.publishedNs, ...way.map(hop => hop.atNs));
  let messages = 0;
  for (let i = events.at(item.publishedNs); i < events.size && events.sent[i] <= endNs; i++) {
    messages += CARRIERS.test(events.kinds[events.kind[i]]) ? 1 : 0;
  }
  const { topology, transport, world } = live.run;
  const loss = Math.round(live.conditions.loss * 1000) / 10;
  keep({
    title: (title ?? `${live.peers.size} peers, ${topology}, ${transport}, ${world}${loss ? `, loss ${loss} %` : ''}: ${item.text.slice(0, 24)}`)
      + (way.some(hop => hop.unsure) ? ' (not all ways were seen: some hops are too few)' : ''),
    text: item.text, of: item.of, from: item.from, peers: [...live.peers.keys(), ...live.seeds.keys()], links: [...live.links.values(), ...way.filter(hop => hop.to < 0 || hop.from < 0).map(hop => [hop.from, hop.to])], round: /^(ring|line)$/.test(topology),
    hops: way.map(hop => [hop.to, hop.from, hop.hop, (hop.atNs - item.publishedNs) / 1e6]), messages,
  });
  return true;
}

const wait = ms => new Promise(done => setTimeout(done, ms));

async function publishAndKeep(text, title) {
  const from = live.peers.has(store.a) ? store.a : [...live.peers.keys()][0]; // The chosen one may have died.
  const known = new Set(live.items.keys());
  const answer = await send(`publish ${from} ${text}`, true);
  for (let i = 0; i < 100; i++) {
    const item = [...live.items.values()].find(each => !known.has(each.id) && each.text === text);
    if (item) {
      choose(item.id);
      // The answer comes before the page has heard of the last ones.
      if (hops().filter(hop => hop.to >= 0).length >= (answer.fields?.received ?? item.of)) {
        break;
      }
    }
    await wait(100);
  }
  await keepChosen(title);
}

const PAIRS = {
  async loss() {
    const before = live.conditions.loss;
    await send('loss 0', true);
    await publishAndKeep('nothing is lost', 'loss 0 %');
    await send('loss 30%', true);
    await publishAndKeep('three of ten are lost', 'loss 30 %');
    await send(`loss ${before}`, true);
  },
  async shape() {
    const before = live.run.topology;
    for (const seed of live.seeds.keys()) {
      await send(`kill seed ${-seed}`, true); // They would carry it across the ring.
    }
    await send('topology ring', true);
    await wait(3000);
    await publishAndKeep('around the ring', 'a ring');
    await send('topology random:3', true);
    await wait(3000);
    await publishAndKeep('through random links', 'random links, 3 each');
    await send(`topology ${before}`, true);
  },
  async tree() {
    const peers = Math.max(3, Math.min(100, live.peers.size));
    await publishAndKeep('from all sides', `a flood: everybody passes it on to ${live.run.transport === 'udp' ? 'several neighbours' : 'all who are linked'}`);
    const tree = await get(`/api/spread?overlay=plumtree&peers=${peers}`);
    keep({ ...ofOverlay(tree, tree.walks[0]), title: `a tree: Plumtree, ${peers} peers` });
  },
};

async function both(name) {
  $('dialog-compare').close();
  toast('Publishing twice; both will be shown side by side …');
  await PAIRS[name]();
  location.assign('/compare.html');
}

$('compare').addEventListener('click', () => {
  $('compare-loss').disabled = $('compare-tree').disabled = !live.clock.simulated;
  $('why-compare').hidden = live.clock.simulated;
  $('dialog-compare').showModal();
});
$('compare-loss').addEventListener('click', () => both('loss'));
$('compare-shape').addEventListener('click', () => both('shape'));
$('compare-tree').addEventListener('click', () => both('tree'));
$('spread-keep').addEventListener('click', async () => {
  if (await keepChosen()) {
    toast('Kept. Change something, publish again and keep that, too; then press Compare.');
  }
});
