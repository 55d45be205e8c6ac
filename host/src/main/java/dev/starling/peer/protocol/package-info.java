/**
 * Defines the extension API for adding protocols and transports to a libp2p host. Starling's own protocols, such as
 * identify, ping, the DHT and gossipsub, use the same API. For a simple request-response protocol,
 * {@link dev.starling.peer.Peer#handle} is easier.
 *
 * <pre>
 *   class MyProtocol implements {@link dev.starling.peer.protocol.HostProtocol}
 *       serves()                    the protocol ids to accept, each with a state machine for its streams
 *       begin(host)                 {@link dev.starling.peer.protocol.ProtocolHost}: streams, dials, timers, peer store
 *       connected, identified …     notifications about peers
 *
 *   add it at startup:   world.peer(options -> options.protocol(new MyProtocol()))
 *   or later:            ProtocolHost.of(peer).add(new MyProtocol())
 * </pre>
 *
 * <p><b>Threading.</b> A protocol's callbacks run on the host's event loop,
 * {@link dev.starling.peer.protocol.ProtocolHost#eventLoop()}, unless they state otherwise. A stream's state machine and its
 * callbacks run on the connection's event loop, {@link dev.starling.peer.protocol.HostConnection#loop()}, which may be
 * a different thread. State that is confined to one loop needs no locks; pass work between loops with
 * {@link dev.starling.peer.protocol.LinkLoop#execute}. No code on an event loop may block. Use
 * {@link dev.starling.peer.protocol.ProtocolHost#spawn} or {@link dev.starling.peer.protocol.ProtocolHost#inbox} for
 * blocking work.
 *
 * <p>It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.peer.protocol;

import org.jspecify.annotations.NullMarked;
