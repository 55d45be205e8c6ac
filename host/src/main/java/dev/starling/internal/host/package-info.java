/**
 * Defines the interface between a world implementation and its peers. Applications do not use this package.
 *
 * <p>For each peer, a world implements a {@link dev.starling.internal.host.WorldDriver} and opens a
 * {@link dev.starling.internal.host.PeerHost} on it. The host then requests the datagram sockets and byte streams that the
 * peer needs. The peer calls its driver from application threads and from event loops, so a driver must be thread-safe.
 *
 * <p>It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.internal.host;

import org.jspecify.annotations.NullMarked;
