package dev.starling.peer;

import dev.starling.config.ResourceLimits;
import dev.starling.config.SrpConfig;
import dev.starling.config.SwarmConfig;
import dev.starling.config.YamuxConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Tracing;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The configuration of a peer, which {@link World#peer(Consumer)} passes to a callback. The defaults work offline and
 * listen only on loopback. A bootstrap peer on another machine makes the peer listen on all interfaces.
 *
 * <pre>{@code
 * Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001").bootstrap("192.0.2.7:9001"));
 * }</pre>
 *
 * <p>Most applications need only {@link #listen}, {@link #bootstrap(String)} and perhaps {@link #store(PeerStore)},
 * {@link #mdns(boolean)} or {@link #mapPorts(boolean)}. Each setter modifies and returns this object.
 * "SRP" stands for the Stream Relay Protocol, on which
 * {@link PeerGroup}s run.
 *
 * <p>No method blocks. This type is not thread-safe. Do not modify an instance after the callback has returned.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface PeerOptions {
    /**
     * Sets or adds a listen address. Port 0 selects any free port.
     *
     * <ul>
     *   <li>A libp2p address, such as {@code /ip4/0.0.0.0/tcp/4001} or {@code /ip4/0.0.0.0/tcp/4002/ws}, adds a
     *       listener. A peer can have any number of them.
     *   <li>{@code /ip4/0.0.0.0/udp/0} or {@code HOST:PORT} sets the single main SRP socket, which defaults to a free
     *       port: on all interfaces if an SRP bootstrap peer is on another machine, and otherwise on loopback.
     *       With {@link #srp(boolean) srp(false)}, {@code HOST:PORT} is a libp2p TCP address instead.
     * </ul>
     *
     * @throws PeerException with {@code BAD_ADDRESS} if a libp2p address is malformed. Other addresses are checked when
     *     the peer is opened
     */
    PeerOptions listen(String address);

    /**
     * Sets whether a peer that has libp2p bootstrap peers but no libp2p {@link #listen} address listens on a free port.
     * The default is true, because only a peer that listens can be reached through a relay and get direct connections
     * through NATs. If all bootstrap peers are on this machine, the port is on loopback. On the real network, the peer
     * also listens on IPv6 and QUIC where it can; its TCP addresses come first.
     */
    PeerOptions listenByDefault(boolean value);

    /**
     * Sets whether this peer reserves slots at relays and accepts connections through them. The default is true. Turn
     * it off for a peer that only dials, especially if another process is reachable under the same identity.
     */
    PeerOptions reservesRelays(boolean value);

    /**
     * Sets whether this peer only uses the services of peers that it connects to. The default is false. Such a peer neither
     * reserves slots at relays nor tests its own addresses. While all those peers are connected directly, it closes its idle
     * connections to relays, bootstrap peers and DHT nodes, which admit only a few from one IP address. It dials them again as
     * soon as a direct path fails or it has to find another peer. Do not use this with topics or documents, whose discovery
     * needs those connections.
     */
    PeerOptions outboundOnly(boolean value);

    /**
     * Sets the silence after which a peer behind a NAT probes its relays. The default is 20 seconds. After its router has restarted, an
     * idle peer is unreachable for about this long. A shorter interval costs more packets.
     *
     * @throws IllegalArgumentException if the interval is shorter than a second or longer than an hour
     */
    PeerOptions keepAliveInterval(Duration value);

    /**
     * Adds an external libp2p address to advertise in addition to the listen addresses. Use this behind a port
     * forwarding, a reverse proxy or a container's NAT.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is malformed or has a wildcard IP address or port 0
     */
    PeerOptions announce(String address);

    /**
     * Sets whether the peer asks the local router to forward its listening ports, including the SRP port, using PCP,
     * NAT-PMP or UPnP. The peer advertises the mapped addresses and removes the mappings when it is closed. A peer that
     * listens only on loopback requests nothing. The default is false, because this changes the router's configuration.
     */
    PeerOptions mapPorts(boolean value);

    /**
     * Enables port mapping like {@link #mapPorts(boolean)} with the given lease time instead of two hours. Leases are
     * renewed at half their lifetime. A zero duration disables port mapping.
     */
    PeerOptions mapPorts(Duration lease);

    /**
     * Sets a listener for human-readable status messages about {@linkplain #mapPorts(boolean) port mapping}, such as
     * the external address or the reason for a failure. The listener runs on the host's event loop and must not block.
     */
    PeerOptions onPortMapping(Consumer<? super String> listener);

    /**
     * Sets a listener that receives a human-readable warning when a bootstrap peer's id differs from the id in its
     * address. It is called once for each such address, on the host's event loop, and must not block.
     */
    PeerOptions onWrongBootstrap(Consumer<? super String> listener);

    /**
     * Sets the libp2p security protocols, most preferred first. The valid names are {@code noise} and {@code tls}, and
     * the default is both in that order. An empty list or another name causes a {@link PeerException} with
     * {@code UNSUPPORTED} when libp2p starts.
     */
    PeerOptions security(List<String> names);

    /** Modifies the window sizes and stream limits of the yamux multiplexer. The function receives the current settings. */
    PeerOptions yamux(UnaryOperator<YamuxConfig> change);

    /** Modifies the libp2p dialing rules and connection limits. The function receives the current ones, which follow the heap. */
    PeerOptions swarm(UnaryOperator<SwarmConfig> change);

    /**
     * Modifies the resource limits for libp2p connections, streams and memory. The function receives limits derived
     * from the final {@link #swarm(UnaryOperator) swarm} and {@link #yamux(UnaryOperator) yamux} settings, regardless
     * of the order of the calls.
     */
    PeerOptions resources(UnaryOperator<ResourceLimits> change);

    /**
     * Adds a listener like {@link Peer#onConnection}, but before the peer starts, so that it misses no event. The
     * listener runs on the host's event loop and must not block.
     */
    PeerOptions onConnection(Consumer<? super ConnectionEvent> listener);

    /**
     * Adds a protocol that the libp2p host runs from the start, such as a {@code RelayService}. To add one later, use
     * {@link ProtocolHost#add}.
     */
    PeerOptions protocol(HostProtocol value);

    /** Sets a filter that can reject libp2p connections. By default, all connections are permitted. */
    PeerOptions gate(ConnectionGate value);

    /**
     * Adds a bootstrap peer, through which this peer joins the network.
     *
     * <ul>
     *   <li>{@code HOST:PORT} names a bootstrap node for both stacks. SRP uses that UDP port, and libp2p dials that TCP
     *       port once the application uses libp2p.
     *   <li>{@code /ip4/…/udp/PORT} is for SRP only.
     *   <li>{@code /ip4/…/tcp/PORT}, {@code /dns4/NAME/tcp/PORT/…} and {@code /dnsaddr/NAME}, which resolves to a list,
     *       are for libp2p only. They are dialed at startup, and again while there are
     *       {@linkplain #bootstrapRedialThreshold(int) too few connections}.
     * </ul>
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is malformed
     */
    PeerOptions bootstrap(String address);

    /**
     * Sets the number of libp2p connections below which the bootstrap peers are dialed again, with backoff. The default
     * is 4. Unless it is 0, a peer with topics or documents redials each of its seeds however many connections it has.
     */
    PeerOptions bootstrapRedialThreshold(int connections);

    /**
     * Sets whether the peer advertises itself and discovers others in the local network with multicast DNS. Discovered
     * peers are added to the peer store, so {@link Peer#open(dev.starling.encoding.PeerId, String...)} can reach them.
     * The default is false.
     */
    PeerOptions mdns(boolean value);

    /**
     * Sets whether peers that {@linkplain #mdns(boolean) multicast DNS} discovers are dialed immediately. The default
     * is false. A peer that has joined a topic or opened a document dials them in any case.
     */
    PeerOptions dialMdnsPeers(boolean value);

    /** Adds several bootstrap peers. See {@link #bootstrap(String)}. */
    PeerOptions bootstrap(List<String> addresses);

    /**
     * Sets whether this peer is an SRP bootstrap node, which the specification calls an indexed peer. Such a node must
     * be publicly reachable, has no cluster and skips NAT detection. The default is false.
     */
    PeerOptions srpBootstrapNode(boolean value);

    /** Sets the application's 32-byte cluster id, which the peer includes in its SRP pings. The default is empty bytes, for no id. */
    PeerOptions clusterId(Bytes value);

    /**
     * Sets whether the peer runs SRP. Without it, the peer opens no SRP socket, and the methods that need SRP fail with
     * {@code UNSUPPORTED}. The default is true.
     */
    PeerOptions srp(boolean value);

    /** Modifies the SRP timers and limits. The function receives the current settings. */
    PeerOptions srp(UnaryOperator<SrpConfig> change);

    /**
     * Sets the store that persists the peer's state across restarts. The peer closes the store when it is closed. By
     * default, state is held only in memory.
     */
    PeerOptions store(PeerStore value);

    /** Sets a short human-readable name, which appears in traces, messages and web pages. */
    PeerOptions label(String value);

    /**
     * Enables tracing of dials, streams and forwarded packets. If both peers have tracing enabled, they propagate the
     * trace context of each stream (docs/protocol/tracing.md). Tracing is off by default.
     */
    PeerOptions tracing(Tracing value);
}
