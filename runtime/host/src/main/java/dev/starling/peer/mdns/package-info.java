/** Runs multicast DNS on the datagram driver of either world. This package is not exported to applications. */
@NullMarked
package dev.starling.peer.mdns;

import org.jspecify.annotations.NullMarked;
