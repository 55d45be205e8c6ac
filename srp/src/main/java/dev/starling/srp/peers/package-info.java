/**
 * What a peer knows of others: the {@link dev.starling.srp.peers.PeerTable}, who has moved, whose id is proven by its key, and who
 * passes packets to whom ({@link dev.starling.srp.peers.Feeds}). It sees peers and times, no packets.
 */
@NullMarked
package dev.starling.srp.peers;

import org.jspecify.annotations.NullMarked;
