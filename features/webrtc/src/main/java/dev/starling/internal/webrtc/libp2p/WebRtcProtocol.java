package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.IpAddress;
import dev.starling.core.LayerOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.webrtc.loop.IceServers;
import dev.starling.internal.webrtc.loop.SocketLoop;
import dev.starling.internal.webrtc.loop.Sockets;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Transport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds both WebRTC transports to a host.
 *
 * <p>Dialing {@code …/p2p-circuit/webrtc} yields the relayed connection at once. As after a hole punch, the WebRTC
 * connection then joins it, and new streams use the direct one.
 */
public final class WebRtcProtocol implements HostProtocol {
    /** Each negotiation holds a socket and perhaps a TURN allocation. */
    private static final int NEGOTIATIONS_MAX = 64;

    private static final int NEGOTIATIONS_PER_PEER_MAX = 2;
    private static final Limit NEGOTIATIONS = new Limit(
            "webrtc-negotiations",
            "declined to negotiate a WebRTC connection",
            NEGOTIATIONS_MAX + " concurrent negotiations",
            "let the browsers connect one after another");
    private static final String HOLE_PUNCHING = "/libp2p/dcutr";

    private final IceServers ice;
    private final IpAddress bind;
    private final int directVersion;
    private final boolean forwardOffers;
    private final List<PeerId> negotiating = new ArrayList<>();
    /** The peers whose relayed connection was dialed by a {@code /webrtc} address. */
    private final Set<PeerId> requested = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Joined joined;

    private record Joined(ProtocolHost host, Sockets sockets, Runnable removeDirect) {}

    /**
     * Creates the protocol for one host.
     *
     * @param bind the IP address of the sockets for {@code /webrtc}
     * @param directVersion the version of webrtc-direct to dial with
     * @param forwardOffers whether listeners forward the offers of web pages
     */
    public WebRtcProtocol(IceServers ice, IpAddress bind, int directVersion, boolean forwardOffers) {
        this.ice = ice;
        this.bind = bind;
        this.directVersion = directVersion;
        this.forwardOffers = forwardOffers;
    }

    private Joined joined() {
        return Objects.requireNonNull(joined);
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                Negotiation.PROTOCOL, connection -> negotiate(connection, false).orElseGet(WebRtcProtocol::refuse));
    }

    private static StreamUse<Boolean> refuse() {
        return StreamUse.of(
                (input, env) -> env.out(new LayerOutput.Fail<>("refused", "this host does not take the WebRTC offer")));
    }

    @Override
    public List<Transport> transports(ProtocolHost host) {
        Sockets sockets = new Sockets(host);
        Runnable removeDirect =
                InternalHost.of(host).addTransport(new DirectTransport(host, sockets, directVersion, forwardOffers));
        joined = new Joined(host, sockets, removeDirect);
        return List.of(new RelayedTransport());
    }

    private Optional<StreamUse<Boolean>> negotiate(HostConnection connection, boolean offerer) {
        Joined on = joined();
        PeerId peer = connection.remote();
        // An offer makes this host send checks to the addresses in it. A public host has no need to do that.
        if (!connection.relayed()
                && on.host().addresses().stream().noneMatch(address -> address.has(MultiaddrProtocol.WEBRTC))) {
            on.host().incrementCounter("webrtc-negotiation-refused");
            return Optional.empty();
        }
        SocketLoop loop = on.sockets().shared(ice.localIp(on.host(), bind));
        synchronized (negotiating) {
            if (negotiating.size() >= NEGOTIATIONS_MAX
                    || Collections.frequency(negotiating, peer) >= (offerer ? 1 : NEGOTIATIONS_PER_PEER_MAX)) {
                loop.count("negotiation-refused");
                if (negotiating.size() >= NEGOTIATIONS_MAX) {
                    InternalHost.of(on.host()).reached(NEGOTIATIONS);
                }
                return Optional.empty();
            }
            negotiating.add(peer);
        }
        Runnable done = () -> {
            synchronized (negotiating) {
                negotiating.remove(peer);
            }
        };
        return Optional.of(
                new Negotiation(on.host(), connection, on.sockets(), loop, offerer, done).begin(ice.config()));
    }

    /** Upgrades a relayed connection if that was requested, or if the remote peer has no other way to a direct one. */
    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        if (!connection.relayed() || !connection.outbound()) {
            return;
        }
        boolean wanted = requested.remove(connection.remote()) || !connection.supportsProtocol(HOLE_PUNCHING);
        boolean direct = DirectConnections.exist(joined().host(), connection.remote());
        if (wanted && !direct && connection.supportsProtocol(Negotiation.PROTOCOL)) {
            connection
                    .loop()
                    .execute(() -> negotiate(connection, true)
                            .ifPresent(use -> connection.open(List.of(Negotiation.PROTOCOL), use)));
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        requested.remove(peer);
    }

    @Override
    public void begin(ProtocolHost host) {
        ice.start(host, bind);
        hostChanged();
    }

    /** Advertises {@code /webrtc} at each relayed address. */
    @Override
    public void hostChanged() {
        ProtocolHost host = joined().host();
        host.setExternalAddresses(
                "webrtc",
                host.addresses().stream()
                        .filter(address -> address.components().getLast().protocol() == MultiaddrProtocol.P2P_CIRCUIT)
                        .map(address -> address.encapsulate(WebRtcAddresses.SIGNALLED))
                        .toList());
    }

    @Override
    public void end() {
        joined().removeDirect().run();
        ice.stop();
        joined().sockets().close();
    }

    /** Dials the relayed connection that carries the signalling. */
    private final class RelayedTransport implements Transport {
        @Override
        public boolean dials(Multiaddr address) {
            return WebRtcAddresses.circuit(address)
                    .filter(joined().host()::canDial)
                    .isPresent();
        }

        @Override
        public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "cannot listen on " + address + "; leave out /webrtc, which is added to each relayed address");
        }

        @Override
        public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
            LinkAcceptor marking = link -> {
                address.peerId().ifPresent(requested::add);
                return connected.accepted(link);
            };
            return joined().host().dialRaw(WebRtcAddresses.circuit(address).orElseThrow(), marking, failure);
        }
    }
}
