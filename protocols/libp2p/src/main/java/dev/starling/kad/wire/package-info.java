/**
 * The messages of the Kademlia protocol, their encoding, and the keys that define the XOR distance between peers.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.kad.wire;

import org.jspecify.annotations.NullMarked;
