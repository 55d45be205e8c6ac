// Stores the messages saved for comparison, each with its network and propagation tree.
import { browserStorage } from './storage.js';

const KEY = 'starling-kept';
const MOST = 8;

/**
 * Returns the saved messages, oldest first: {title, text, of, from, peers, links, round, hops: [[to, from, hop, afterMs]], messages, lost}, and
 * {watchedMs}, the time after its publication at which a message was saved.
 */
export const kept = () => JSON.parse(browserStorage.getItem(KEY) ?? '[]');

export function keep(run) {
  browserStorage.setItem(KEY, JSON.stringify([...kept(), run].slice(-MOST)));
}

/** Converts the message of an overlay's finished round to the saved format. */
export function ofOverlay(now) {
  const [[walk], last] = [now.walks, now.rounds.at(-1)];
  const peers = now.peers.filter(peer => !peer[2]).map(peer => peer[0]);
  const conditions = [`${peers.length} peers`, now.peers.length > peers.length && `${now.peers.length - peers.length} hostile`, now.overlay, now.world, now.cut, last?.[1] && 'right after: ' + last[1]];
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
    title: `${conditions.filter(Boolean).join(', ')}: ${walk.what}`, text: walk.what, of: peers.length - 1, from: walk.from, peers, links: now.links, round: false,
    watchedMs: now.timeMs - now.beganMs,
    hops: walk.steps.map(([afterMs, from, to, hops]) => [to, from, hops || hopsTo(to), afterMs]), messages: last && last[5] + last[10], // Deliveries plus duplicates, without overlay maintenance.
  };
}
