/** Runs multicast DNS on the datagram driver of either world. This package is not exported to applications. */
@NullMarked
package dev.starling.internal.host.mdns;

import org.jspecify.annotations.NullMarked;
