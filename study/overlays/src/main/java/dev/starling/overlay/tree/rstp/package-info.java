/**
 * The Rapid Spanning Tree Protocol of IEEE 802.1D-2004 clause 17 (802.1w), for overlays. Peers are bridges, links are
 * ports, and every link is point-to-point.
 *
 * <pre>
 *        worse than the received vector                         the best path to the root
 *   ALTERNATE, BACKUP ◄────────────────── a port's vectors ──────────────────► ROOT
 *     blocked, ready                            │ better than the received vector
 *                                               ▼
 *                        ┌──────────────── DESIGNATED, discarding
 *   no agreement:        │ proposal ──►          ▲
 *   learns after 2 s, a  │ ◄── agreement         │ sync: a proposal came over the root port,
 *   new port after 20 s, ▼                       │ and this port has no agreement of its own
 *   forwards 2 s later                           │
 *                     forwarding ────────────────┘
 * </pre>
 *
 * <p>A designated port that wants to forward sends a proposal. The receiving bridge first blocks all its designated
 * ports that have no agreement ({@code sync}), then agrees, and then sends proposals on those ports. The cut thus moves
 * from the root to the leaves, and there is never a loop as long as all bridges agree on the root. A bridge that loses
 * its root port switches to its best alternate port and forwards on it immediately, after blocking any recent root port
 * ({@code reRoot}). Every bridge sends hellos, not only the root. A neighbour is considered lost after three missed
 * hellos, or at once if its link reports a failure.
 *
 * <p>Each of the standard's state machines is a separate class, and {@code Port} and {@code Bridge} hold the standard's
 * variables. After each input, all machines run until none has a transition left.
 *
 * <p>When the root fails, its stale information survives in alternate ports and circulates through the overlay, ageing
 * by a second at each bridge, until it is {@code maxAgeNs} old. This count-to-infinity problem (Elmeleegy, Cox, Ng
 * 2006) is inherent in the standard.
 *
 * <p>There is one deviation from the standard, because links are point-to-point and experiments count copies: a
 * designated port sends items only if it is an edge port or the remote port has reported the root role. To support
 * this, root ports send hellos like designated ports, and a port announces when it becomes blocked. Protocol migration
 * for 802.1D-1998 bridges (§17.24), port priorities, link speeds and shared media are not implemented. A link between
 * two ports of the same bridge is possible and yields a backup port.
 */
@NullMarked
package dev.starling.overlay.tree.rstp;

import org.jspecify.annotations.NullMarked;
