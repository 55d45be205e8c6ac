/**
 * The messages of the Kademlia protocol, their encoding, and the keys that define the XOR distance between peers.
 */
@NullMarked
package dev.starling.internal.libp2p.kad.wire;

import org.jspecify.annotations.NullMarked;
