/**
 * {@link java.net.Socket}s over libp2p streams, for libraries that accept a socket factory, such as OkHttp and grpc-java.
 * No port is opened on either machine.
 *
 * <p>A client uses a {@link dev.starling.sockets.PeerSocketFactory}, and a server uses a
 * {@link dev.starling.sockets.PeerServerSocketFactory}. One socket is one stream that carries the bytes unchanged.
 *
 * <pre>{@code
 * Set<PeerId> friends = Set.of(peerId);
 * try (var server = PeerServerSocketFactory.of(peer, "/x/greeting", friends::contains).createServerSocket(0);
 *         var socket = server.accept()) {
 *     PeerId caller = PeerSocketAddress.peerIdOf(socket.getRemoteSocketAddress()).orElseThrow();
 *     socket.getOutputStream().write(("Hello, " + caller).getBytes("UTF-8"));
 * }
 * }</pre>
 *
 * <p>The sockets are thread-safe and behave like TCP sockets, with these differences:
 *
 * <ul>
 *   <li>Their addresses are {@linkplain dev.starling.sockets.PeerSocketAddress placeholders}.
 *   <li>{@code SO_TIMEOUT} works as usual, and {@code SO_LINGER} with 0 makes {@code close} reset the stream. Other
 *       options are stored and have no effect. There is no channel and no urgent data.
 *   <li>Data that arrives after {@code close} is discarded without a reset.
 *   <li>An interrupt ends a blocking call with {@link java.io.InterruptedIOException}. An interrupted write resets the
 *       stream, because part of the data may have been sent.
 *   <li>If the stream has failed, the cause of the exception is the {@link dev.starling.peer.PeerException}.
 * </ul>
 *
 * <p>The sockets work in a simulation, but a library that starts its own threads or reads the system clock does not.
 */
@NullMarked
package dev.starling.sockets;

import org.jspecify.annotations.NullMarked;
