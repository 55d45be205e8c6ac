/**
 * Provides peer ids, addresses and the other <a href="https://multiformats.io">multiformats</a> on which libp2p is
 * built.
 *
 * <p>Most applications need only {@link dev.starling.encoding.PeerId}, which identifies a peer,
 * {@link dev.starling.encoding.Multiaddr}, which is a network address, and {@link dev.starling.encoding.Cid}, which
 * identifies content.
 *
 * <p>No method in this package blocks or resolves a host name. Every length has a limit, and malformed input is
 * rejected with an {@link java.lang.IllegalArgumentException} that describes the problem.
 *
 * <pre>{@code
 * Multiaddr server = Multiaddr.parse("/ip4/192.0.2.7/tcp/4001").withPeerId(peerId);
 * Endpoint endpoint = server.endpoint().orElseThrow(); // 192.0.2.7:4001
 * PeerId remote = server.peerId().orElseThrow();
 * System.out.println(remote + " listens on port " + endpoint.port());
 * }</pre>
 */
@NullMarked
package dev.starling.encoding;

import org.jspecify.annotations.NullMarked;
