/**
 * Defines the driver that a world implements for each peer, and the queues and waiting primitives that the rest of the host builds on it.
 *
 * <p>A peer requests its datagram sockets and byte streams from its {@link dev.starling.internal.host.WorldDriver}. It calls the driver from
 * application threads and from event loops, so a driver must be thread-safe.
 */
@NullMarked
package dev.starling.internal.host;

import org.jspecify.annotations.NullMarked;
