/**
 * The real world: UDP and TCP sockets, the system's clocks, threads, and the folder that persists a peer's state.
 *
 * <p>Start with {@link dev.starling.net.RealWorld}, which creates peers, and {@link dev.starling.net.StateFolder},
 * which stores a peer's key and state.
 *
 * <pre>{@code
 * try (StateFolder folder = StateFolder.open(Path.of("state"));
 *         World real = RealWorld.open()) {
 *     Peer server = real.peer(
 *             folder.identity(), options -> options.store(folder.store()).listen("/ip4/0.0.0.0/tcp/4001"));
 *     System.out.println(server.addresses());
 *     real.awaitClose();
 * }
 * }</pre>
 *
 * <p>Each datagram state machine has a platform thread as its event loop, and only that thread accesses it. A peer with
 * a store has one more thread for writing. A world has up to eight event loops for byte streams. Each handler runs on a
 * virtual thread. All queues between these threads are bounded, and {@code Peer.status().counters()} counts the drops
 * under names that start with {@code net.}.
 */
@NullMarked
package dev.starling.net;

import org.jspecify.annotations.NullMarked;
