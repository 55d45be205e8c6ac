/**
 * How a protocol joins a libp2p host, from outside as well as from inside: identify, its push and ping are the first ones that
 * do so.
 *
 * <pre>
 *   class Dht implements {@link dev.starling.peer.protocol.HostProtocol}
 *       serves()                    what others may open, with the machine that serves each stream
 *       begin(host)                 {@link dev.starling.peer.protocol.ProtocolHost}: streams, dials, timers, book of peers, datagrams
 *       connected, identified …     who comes, says what it is, and goes
 *
 *   peer opened with it:   world.peer(options -> options.protocol(new Dht()))
 *   or composed on it:     ProtocolHost.of(peer).add(new Dht())
 * </pre>
 *
 * A protocol lives on the host's home loop, where no lock is needed and nothing may block; a machine that serves a stream lives
 * on the loop of its connection.
 */
@NullMarked
package dev.starling.peer.protocol;

import org.jspecify.annotations.NullMarked;
