// Analyses a trace: its tree of spans, its network hops and its critical path.
//
// A span is {id, parent, peer, name, startNs, durationNs, failed, attributes, transit}. With `transit`, the span is itself a message in flight from
// its parent's peer. Otherwise, a span on another peer than its parent was caused by a message that the parent sent when it started.

const byStart = (one, other) => one.beginNs - other.beginNs || one.span.startNs - other.span.startNs;

/**
 * Returns {root, nodes, startNs, endNs, peers, hops, depthInHops}, with the nodes in depth-first order. A node has
 * - span, parent, children, depth, descendants (their number) and endNs;
 * - hop: {from, to, sentNs, arrivedNs} if a message from another peer caused it, and hopCount, the number of hops from the root;
 * - beginNs, which includes that message's transit, and lastNs, the end of its subtree;
 * - critical: its [fromNs, toNs] intervals on the critical path, and isCritical.
 */
export function analyse(spans) {
  const byId = new Map(spans.map(span => [span.id, { span, parent: null, children: [], hop: null, critical: [], isCritical: false, endNs: span.startNs + span.durationNs }]));
  const all = [...byId.values()];
  const orphans = all.filter(node => !byId.has(node.span.parent)).sort((one, other) => one.span.startNs - other.span.startNs);
  const root = orphans[0] ?? all[0];
  for (const node of all) {
    // A span whose parent is unknown, because it is unfinished or was evicted, is shown below the root.
    const parent = node === root ? null : byId.get(node.span.parent);
    node.parent = node === root ? null : parent ?? root;
    node.parent?.children.push(node);
    node.hop = parent && parent.span.peer !== node.span.peer ? hopOf(parent.span, node) : null;
    node.beginNs = Math.min(node.hop?.sentNs ?? Infinity, node.span.startNs);
  }
  const nodes = depthFirst(root);
  markCriticalPath(root);
  return {
    root, nodes, startNs: nodes.reduce((first, node) => Math.min(first, node.beginNs), Infinity), endNs: root.lastNs,
    peers: [...new Set(nodes.map(node => node.span.peer))], hops: distinctHops(nodes), depthInHops: nodes.reduce((most, node) => Math.max(most, node.hopCount), 0),
  };
}

function hopOf(sender, { span, endNs }) {
  const [sentNs, arrivedNs] = span.transit ? [span.startNs, endNs] : [Math.min(sender.startNs, span.startNs), span.startNs];
  return { from: sender.peer, to: span.peer, sentNs, arrivedNs };
}

/** Orders and measures the tree. It uses no recursion, because a trace around a ring is thousands of spans deep. */
function depthFirst(root) {
  const nodes = [];
  for (const stack = [root]; stack.length;) {
    const node = stack.pop();
    Object.assign(node, { depth: (node.parent?.depth ?? -1) + 1, hopCount: (node.parent?.hopCount ?? 0) + (node.hop ? 1 : 0), lastNs: node.endNs, descendants: 0 });
    nodes.push(node);
    node.children.sort(byStart).toReversed().forEach(child => stack.push(child));
  }
  for (const { parent, lastNs, descendants } of nodes.slice(1).reverse()) {
    parent.lastNs = Math.max(parent.lastNs, lastNs);
    parent.descendants += descendants + 1;
  }
  return nodes;
}

/** Returns one node for each message, because a message may cause several spans on its receiver. */
const distinctHops = nodes => nodes.flatMap(({ children }) => {
  const messages = new Map(children.filter(child => child.hop).reverse().map(child => [child.hop.to, child]));
  return [...messages.values()];
});

/**
 * Marks the chain of work and messages that determined when the trace ended. Going backwards in time, a span waits for the child whose subtree ends
 * last, and before that for the child that ended before this one began. Children on other peers run in parallel, so the chain has at most one of them.
 */
function markCriticalPath(root) {
  for (const stack = [root]; stack.length;) {
    const node = stack.pop();
    const own = (fromNs, toNs) => { if (Math.min(toNs, node.endNs) > fromNs) { node.critical.push([fromNs, Math.min(toNs, node.endNs)]); } };
    let cursorNs = node.lastNs;
    let first = true;
    node.isCritical = true;
    for (const child of node.children.toSorted((one, other) => other.lastNs - one.lastNs || other.descendants - one.descendants)) {
      const decides = child.lastNs > child.beginNs || first && child.lastNs === node.lastNs;
      if (child.lastNs <= cursorNs && decides) {
        own(child.lastNs, cursorNs);
        stack.push(child);
        cursorNs = child.beginNs;
        first = false;
        if (child.hop) {
          break;
        }
      }
    }
    own(node.beginNs, cursorNs);
  }
}

/** Returns the median time that a message took from one peer to another, or null if the trace has no hop. */
export function medianHopNs({ hops }) {
  const times = hops.map(({ hop }) => hop.arrivedNs - hop.sentNs).sort((one, other) => one - other);
  return times.length ? (times[(times.length - 1) >> 1] + times[times.length >> 1]) / 2 : null;
}

/** Returns the tree of the first message to each peer, as {peer, node, children}. */
export function propagationTree({ root, hops }) {
  const reached = new Map([[root.span.peer, { peer: root.span.peer, node: root, children: [] }]]);
  for (const node of hops.toSorted((one, other) => one.hop.arrivedNs - other.hop.arrivedNs || one.depth - other.depth)) {
    if (!reached.has(node.hop.to)) {
      reached.set(node.hop.to, { peer: node.hop.to, node, children: [] });
    }
  }
  const [top, ...others] = reached.values();
  others.forEach(each => (reached.get(each.node.hop.from) ?? top).children.push(each));
  return top;
}
