// Messages that were kept to be compared: each with its way, whatever network it went through.
const KEY = 'starling-kept';
const MOST = 8;

/** Those that were kept, the latest last: {title, text, of, from, peers, links, round, hops: [[to, from, hop, afterMs]], messages}. */
export const kept = () => JSON.parse(localStorage.getItem(KEY) ?? '[]');

export function keep(run) {
  localStorage.setItem(KEY, JSON.stringify([...kept(), run].slice(-MOST)));
}

/** A message on its way through an overlay, as something to keep. */
export function ofOverlay(now, walk) {
  const last = now.rounds.at(-1);
  const peers = now.peers.filter(peer => !peer[2]).map(peer => peer[0]);
  const cameBy = new Map(walk.steps.map(([, from, to]) => [to, from]));
  // Not every overlay's messages count their hops.
  const hopsTo = peer => {
    let hops = 0;
    for (let at = peer; cameBy.has(at) && hops < cameBy.size; at = cameBy.get(at)) {
      hops++;
    }
    return hops;
  };
  return {
    title: `${peers.length} peers, ${now.overlay}, ${now.world}: ${walk.what}`, text: walk.what, of: peers.length - 1, from: walk.from, peers, links: now.links, round: false,
    hops: walk.steps.map(([afterMs, from, to, hops]) => [to, from, hops || hopsTo(to), afterMs]), messages: last && last[5] + last[10], // All that brought it, also to those who had it; not what keeps the links.
  };
}
