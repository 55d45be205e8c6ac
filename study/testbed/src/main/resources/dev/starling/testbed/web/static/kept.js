// Stores the messages saved for comparison, each with its network and propagation tree.
import { browserStorage } from './storage.js';

const KEY = 'starling-kept';
const MOST = 8;

/** Returns the saved messages, oldest first: {title, text, of, from, peers, links, round, hops: [[to, from, hop, afterMs]], messages}. */
export const kept = () => JSON.parse(browserStorage.getItem(KEY) ?? '[]');

export function keep(run) {
  browserStorage.setItem(KEY, JSON.stringify([...kept(), run].slice(-MOST)));
}

/** Converts an overlay's message to the saved format. */
export function ofOverlay(now, walk) {
  const last = now.rounds.at(-1);
  const peers = now.peers.filter(peer => !peer[2]).map(peer => peer[0]);
  const cameBy = new Map(walk.steps.map(([, from, to]) => [to, from]));
  // Not every overlay reports hop counts, so derive them from the tree.
  const hopsTo = peer => {
    let hops = 0;
    for (let at = peer; cameBy.has(at) && hops < cameBy.size; at = cameBy.get(at)) {
      hops++;
    }
    return hops;
  };
  return {
    title: `${peers.length} peers, ${now.overlay}, ${now.world}: ${walk.what}`, text: walk.what, of: peers.length - 1, from: walk.from, peers, links: now.links, round: false,
    hops: walk.steps.map(([afterMs, from, to, hops]) => [to, from, hops || hopsTo(to), afterMs]), messages: last && last[5] + last[10], // Deliveries plus duplicates, without overlay maintenance.
  };
}
