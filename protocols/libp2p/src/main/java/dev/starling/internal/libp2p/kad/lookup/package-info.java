/**
 * The iterative Kademlia lookup. It is generic in the peer type, so it runs both on a host's real peers and on a
 * million simulated ones.
 */
@NullMarked
package dev.starling.internal.libp2p.kad.lookup;

import org.jspecify.annotations.NullMarked;
