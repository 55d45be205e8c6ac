/**
 * A peer's knowledge of other peers: the {@link dev.starling.internal.srp.peers.PeerTable}, address migrations, identity proofs,
 * and the selection of the peers that forward packets to it ({@link dev.starling.internal.srp.peers.FeederSelector}). This package deals
 * with peers and times, not with packets.
 */
@NullMarked
package dev.starling.internal.srp.peers;

import org.jspecify.annotations.NullMarked;
