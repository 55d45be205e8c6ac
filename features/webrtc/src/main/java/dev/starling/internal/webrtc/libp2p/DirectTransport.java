package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.Uninterrupted;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.libp2p.security.NoiseLimits;
import dev.starling.internal.libp2p.security.NoiseSetup;
import dev.starling.internal.webrtc.datachannel.DirectCredentials;
import dev.starling.internal.webrtc.datachannel.DirectListener;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.internal.webrtc.loop.AcceptedSession;
import dev.starling.internal.webrtc.loop.IceSession;
import dev.starling.internal.webrtc.loop.SocketLoop;
import dev.starling.internal.webrtc.loop.Sockets;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The transport {@code /webrtc-direct}, which needs no signalling because the address contains the certhash. */
final class DirectTransport implements ConnectionTransport {
    /** The host's own dial timeout is shorter. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    /** The host has already decided that the address may be dialed. */
    private static final IceConfig WITHOUT_SERVERS = new IceConfig(List.of(), List.of(), false, any -> true);

    private final ProtocolHost host;
    private final Sockets sockets;
    private final int version;
    private final boolean forwardOffers;

    DirectTransport(ProtocolHost host, Sockets sockets, int version, boolean forwardOffers) {
        this.host = host;
        this.sockets = sockets;
        this.version = version;
        this.forwardOffers = forwardOffers;
    }

    @Override
    public boolean handles(Multiaddr address) {
        return WebRtcAddresses.isDirect(address);
    }

    @Override
    public Listening listen(Multiaddr address, ConnectionAcceptor acceptor) {
        DtlsCertificate certificate = DtlsCertificate.derive(host.identity());
        Endpoint endpoint = address.endpoint().orElseThrow();
        if (address.has(MultiaddrProtocol.CERTHASH)
                && !WebRtcAddresses.fingerprints(address).contains(certificate.fingerprint())) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "cannot listen on " + address + ": the certhash belongs to another identity; use "
                            + WebRtcAddresses.direct(endpoint, null));
        }
        Server server = new Server(sockets.listen(endpoint), certificate, acceptor);
        server.loop.execute(server::start);
        if (endpoint.ip().isWildcard()) {
            sockets.localAddresses().awaitNetworks();
        }
        return server;
    }

    private static SessionConnection.Authentication noise(
            Identity identity, boolean listener, Optional<PeerId> expected) {
        return new SessionConnection.Authentication.ByNoise(
                new NoiseSetup(identity, listener, expected, List.of(), NoiseLimits.DEFAULT));
    }

    /** A listening socket. Its connections share it, so it stays open until the last of them has ended. */
    private final class Server implements Listening, DirectListener.Listener {
        final SocketLoop loop;
        private final DtlsCertificate certificate;
        private final Fingerprint fingerprint;
        private final ConnectionAcceptor acceptor;
        private @Nullable DirectListener listener;
        private boolean closed;

        Server(SocketLoop loop, DtlsCertificate certificate, ConnectionAcceptor acceptor) {
            this.loop = loop;
            this.certificate = certificate;
            this.acceptor = acceptor;
            fingerprint = certificate.fingerprint();
        }

        void start() {
            DirectListener started = new DirectListener(this, loop.random());
            listener = started;
            loop.handleFirstSocket((from, datagram) -> started.receive(from, datagram, loop.env()));
        }

        @Override
        public void transmit(Endpoint to, byte[] datagram) {
            loop.send(SocketLoop.FIRST_SOCKET, to, datagram);
        }

        @Override
        public DirectListener.Receiver accept(DirectListener.Route route, DtlsCookies.Verdict.Verified hello) {
            AcceptedSession session = new AcceptedSession(loop, route, certificate, this::closeIfUnused);
            // A failed handshake has been counted, and the host has not seen it.
            SessionConnection connection = new SessionConnection(
                    session, noise(host.identity(), true, Optional.empty()), acceptor, (code, why) -> {});
            if (forwardOffers) {
                connection.forwardOffers(new OfferForwarder(host, session));
            }
            return session.start(hello, connection);
        }

        @Override
        public void count(String name) {
            loop.count(name);
        }

        @Override
        public List<Multiaddr> addresses() {
            return sockets.localAddresses().expand(loop.firstAddress()).stream()
                    .map(endpoint -> WebRtcAddresses.direct(endpoint, fingerprint))
                    .toList();
        }

        @Override
        public boolean changes() {
            return loop.ip().isWildcard();
        }

        @Override
        public void close() {
            Pending<Boolean> done = host.pending();
            loop.execute(() -> {
                closed = true;
                Objects.requireNonNull(listener).stopAccepting();
                closeIfUnused();
                done.complete(true);
            });
            Uninterrupted.get(() -> done.await(CLOSE_TIMEOUT));
        }

        private void closeIfUnused() {
            if (closed && Objects.requireNonNull(listener).isEmpty()) {
                loop.closeSocket(SocketLoop.FIRST_SOCKET);
            }
        }
    }

    @Override
    public Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure) {
        // The other modes serve hole punching, whose addresses come from the remote peer.
        // An anonymous dial is trusted, because AutoNAT dials another IP address than the client's only after that has
        // sent 30 kB.
        boolean trusted = mode == DialMode.Kind.USUAL || mode == DialMode.Kind.ANONYMOUS;
        Attempt attempt = new Attempt(address, trusted, connected, failure);
        return dial(attempt, mode == DialMode.Kind.ANONYMOUS ? Identity::generate : random -> host.identity());
    }

    private Dialing dial(Attempt attempt, Function<RandomGenerator, Identity> identity) {
        if (WebRtcAddresses.fingerprints(attempt.address).isEmpty()) {
            attempt.failed("bad-address", "it has no SHA-256 /certhash; use the whole address that the peer prints");
            return attempt;
        }
        try {
            SocketLoop loop = sockets.shared(InternalHost.of(host)
                    .listenIp()
                    .towards(List.of(attempt.endpoint))
                    .orElse(attempt.endpoint.ip().v4() ? IpAddress.ANY : Sockets.ANY_V6));
            attempt.loop = loop;
            loop.execute(() -> attempt.start(loop, identity.apply(loop.random())));
        } catch (PeerException e) {
            attempt.failed("unreachable", String.valueOf(e.getMessage()));
        }
        return attempt;
    }

    /** One dial, from a socket of its own. */
    private final class Attempt implements Dialing, Dialing.Failure {
        final Endpoint endpoint;
        final Multiaddr address;
        volatile @Nullable SocketLoop loop;
        private final boolean trusted;
        private final ConnectionAcceptor acceptor;
        private final Dialing.Failure failure;
        /** The session until it has been handed to the acceptor. */
        private @Nullable IceSession connecting;

        private volatile boolean cancelled;

        Attempt(Multiaddr address, boolean trusted, ConnectionAcceptor acceptor, Dialing.Failure failure) {
            this.address = address;
            this.trusted = trusted;
            this.acceptor = acceptor;
            this.failure = failure;
            endpoint = address.endpoint().orElseThrow();
        }

        void start(SocketLoop on, Identity identity) {
            DirectCredentials credentials = DirectCredentials.generate(version, on.random());
            IceSession session = new IceSession(on, WITHOUT_SERVERS, credentials.client(), true, CONNECT_TIMEOUT);
            connecting = session;
            ConnectionAcceptor handOver = connection -> {
                connecting = null;
                return acceptor.accepted(connection);
            };
            session.startDial(
                    new SessionConnection(session, noise(identity, false, address.peerId()), handOver, this), trusted);
            // The address implies the answer that the server would have sent, and it counts as the signalling.
            session.setRemote(
                    new SessionDescription(
                            credentials.server(),
                            true,
                            WebRtcAddresses.fingerprints(address),
                            SessionDescription.Setup.PASSIVE,
                            SctpConfig.PORT,
                            Frame.BYTES_MAX,
                            List.of(Candidate.of(Candidate.Type.HOST, 0, endpoint)),
                            true,
                            List.of(SessionDescription.Section.DATA)),
                    address.bytes().length());
        }

        @Override
        public void failed(String code, String reason) {
            host.eventLoop().execute(() -> {
                if (!cancelled) {
                    failure.failed(code, "cannot connect to " + address + ": " + reason);
                }
            });
        }

        @Override
        public void cancel() {
            cancelled = true;
            SocketLoop on = loop;
            if (on != null) {
                on.execute(() -> {
                    if (connecting != null) {
                        connecting.abort("cancelled", "the dial was cancelled");
                    }
                });
            }
        }
    }
}
