/** Runs multicast DNS on the datagram driver of either world. This package is not exported to applications. */
@NullMarked
package dev.starling.peer.local;

import org.jspecify.annotations.NullMarked;
