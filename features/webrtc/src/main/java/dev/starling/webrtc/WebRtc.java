package dev.starling.webrtc;

import dev.starling.core.IpAddress;
import dev.starling.internal.webrtc.ice.IceCredentials;
import dev.starling.internal.webrtc.libp2p.WebRtcProtocol;
import dev.starling.internal.webrtc.loop.IceServers;
import dev.starling.internal.webrtc.loop.IceSession;
import dev.starling.internal.webrtc.loop.SocketLoop;
import dev.starling.internal.webrtc.loop.Sockets;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The entry point to WebRTC: libp2p transports for a peer, and a factory for plain {@link PeerConnection}s. */
public final class WebRtc implements AutoCloseable {
    private final ProtocolHost host;
    private final Sockets sockets;
    private final IceServers ice;
    private final IpAddress bind;
    private final Duration connectTimeout;
    private final List<PeerConnection> connections = new CopyOnWriteArrayList<>();
    private final Subscription membership;

    private WebRtc(ProtocolHost host, WebRtcOptions options) {
        this.host = host;
        ice = options.ice();
        bind = options.bind();
        ice.start(host, bind);
        connectTimeout = options.connectTimeout();
        Sockets own = new Sockets(host);
        sockets = own;
        membership = host.add(new HostProtocol() {
            @Override
            public Optional<Pending<Boolean>> leave() {
                closeConnections();
                return Optional.empty();
            }

            @Override
            public void end() {
                ice.stop();
                own.close();
            }
        });
    }

    /**
     * Returns the libp2p transports {@code /webrtc-direct} and {@code /webrtc}, for {@link PeerOptions#protocol} of one
     * peer. That peer can then listen on an address such as {@code /ip4/0.0.0.0/udp/4001/webrtc-direct}, and accepts
     * {@code /webrtc} at each of its relayed addresses.
     */
    public static HostProtocol transports(Consumer<? super WebRtcOptions> options) {
        WebRtcOptions chosen = choose(options);
        return new WebRtcProtocol(chosen.ice(), chosen.bind(), chosen.directVersion(), chosen.forwardOffers());
    }

    /**
     * Returns a factory for plain connections that use a peer's network and counters. It closes with the peer.
     * It blocks while it resolves the servers' host names. A name that fails is logged and looked up again.
     */
    public static WebRtc open(Peer peer, Consumer<? super WebRtcOptions> options) {
        WebRtc opened = new WebRtc(ProtocolHost.of(peer), choose(options));
        opened.ice.awaitLookups(opened.connectTimeout);
        return opened;
    }

    private static WebRtcOptions choose(Consumer<? super WebRtcOptions> options) {
        WebRtcOptions chosen = new WebRtcOptions();
        options.accept(chosen);
        return chosen;
    }

    /**
     * Starts a connection as the offering side. Send its {@link PeerConnection#localDescription()} to the remote side,
     * and pass the response to {@link PeerConnection#acceptAnswer}.
     *
     * @throws PeerException with {@code CANNOT_BIND} or {@code CLOSED}
     */
    public PeerConnection offer() {
        return start(Optional.empty(), 0);
    }

    /**
     * Starts a connection in response to an offer. Send its {@link PeerConnection#localDescription()} back. Audio and
     * video in the offer are declined.
     *
     * @throws PeerException with {@code PROTOCOL} if the text is not an offer with a data channel, {@code CANNOT_BIND}
     *     or {@code CLOSED}
     */
    public PeerConnection answer(String offer) {
        try {
            return start(Optional.of(SessionDescription.parse(offer)), offer.length());
        } catch (IllegalArgumentException invalid) {
            throw PeerConnection.rejected(invalid);
        }
    }

    private PeerConnection start(Optional<SessionDescription> offer, int offerBytes) {
        SocketLoop loop = sockets.shared(ice.localIp(host, bind));
        return PeerConnection.call(host, loop, () -> {
            IceCredentials credentials = IceCredentials.generate(loop.random());
            PeerConnection connection = new PeerConnection(
                    host, new IceSession(loop, ice.config(), credentials, offer.isEmpty(), connectTimeout));
            connections.add(connection);
            connection.finished().onValue(done -> connections.remove(connection));
            connection.start(sockets);
            offer.ifPresent(description -> connection.setRemote(description, offerBytes));
            return connection;
        });
    }

    private void closeConnections() {
        List<PeerConnection> all = List.copyOf(connections);
        all.forEach(PeerConnection::beginClose);
        all.forEach(PeerConnection::awaitClosed);
    }

    /** Closes all connections like {@link PeerConnection#close()}, and then stops the event loop. */
    @Override
    public void close() {
        closeConnections();
        sockets.close();
        membership.close();
    }
}
