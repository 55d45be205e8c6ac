/**
 * The Spanning Tree Protocol with the semantics of IEEE 802.1D-1998, for overlays. Peers are bridges, and links are
 * ports.
 *
 * <pre>
 *            the best received vector + the link's cost       own vector is better than the received one
 * ROOT port ◄────────────────────────────────────── port ──────────────────────────────────────► DESIGNATED port
 *                                                     │ otherwise
 *                                                     ▼
 *                                                  BLOCKED       an unblocked port forwards after two forward delays
 * </pre>
 *
 * <p>Priority vectors (root, cost to the root, sender) are compared lexicographically, and the smaller one is better.
 * The root sends a hello on its designated ports every {@code helloNs}. Other bridges relay the hellos from their root
 * port, adding their cost and one second of age. Received information is valid for {@code maxAgeNs} minus its age. A
 * failure is therefore detected after up to 20 s and repaired after another 30 s, and a chain of more than 20 links
 * does not form a tree.
 *
 * <p>Items travel on the forwarding links to the parent and the children, so a broadcast takes N − 1 copies. Unlike in
 * the standard, children identify themselves to their parent. Loops can occur while bridges disagree about the tree; a
 * hop limit and the set of seen ids end them.
 *
 * <p>Topology change notifications (no addresses are learned here), port priorities, the hold time and RSTP's proposals
 * are not implemented. Without the hold time, a cold start costs a few hundred hellos per bridge.
 */
@NullMarked
package dev.starling.overlay.tree.stp;

import org.jspecify.annotations.NullMarked;
