/**
 * Datagrams to a peer id, for games and live media. They are encrypted, authenticated, unreliable and unordered, and are dropped
 * rather than delivered late. A {@link dev.starling.datagram.PeerDatagramSocket} finds the path by itself.
 *
 * <pre>{@code
 * PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, "/game/1.0.0");
 * socket.send(peerId, new byte[] {1, 2, 3});
 *
 * Datagram datagram = socket.receive();
 * socket.send(datagram.sender(), datagram.payload());
 * }</pre>
 *
 * <p>The protocol is described in {@code docs/protocol/datagrams.md}.
 */
@NullMarked
package dev.starling.datagram;

import org.jspecify.annotations.NullMarked;
