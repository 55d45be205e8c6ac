/**
 * Provides the main API of Starling: worlds, peers, connections, streams and groups.
 *
 * <p>Start with a {@link dev.starling.peer.World}. {@code RealWorld.open()} uses real sockets, and
 * {@code SimulatedWorld.seeded(42)} uses a deterministic simulated network with virtual time. The same application code
 * runs in both. A world opens {@link dev.starling.peer.Peer}s, which are configured with
 * {@link dev.starling.peer.PeerOptions}.
 *
 * <p>A peer has two independent protocol stacks:
 *
 * <ul>
 *   <li><b>libp2p</b> provides encrypted {@link dev.starling.peer.Connection}s and reliable
 *       {@link dev.starling.peer.Stream}s between two peers. The DHT and topics are built on it.
 *   <li>The <b>Stream Relay Protocol</b> (SRP) runs over UDP and provides {@link dev.starling.peer.PeerGroup}s, which are
 *       encrypted groups with store-and-forward messaging.
 * </ul>
 *
 * <p>The API is blocking. Stream handlers and message handlers run on their own threads and may block. Callbacks that
 * are documented to run on an event loop must not block. To run in the simulator, code must wait only through
 * Starling's own methods, such as {@link dev.starling.peer.World#sleep} and {@link dev.starling.peer.Pending#await}.
 *
 * <p>Network failures are reported as {@link dev.starling.peer.PeerException}, which is unchecked and has a stable
 * code. Every blocking method throws it with the code {@code INTERRUPTED} if the thread is interrupted.
 *
 * <pre>{@code
 * Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
 * server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));
 *
 * Peer client = world.peer(options -> {});
 * Connection connection = client.connect(server.addresses(), Duration.ofSeconds(10));
 * try (Stream stream = connection.open("/echo/1.0.0")) {
 *     stream.write(Bytes.utf8("hello").toArray());
 *     stream.closeWrite();
 *     System.out.println(Bytes.wrap(stream.readAll(1024)).text());
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.peer;

import org.jspecify.annotations.NullMarked;
