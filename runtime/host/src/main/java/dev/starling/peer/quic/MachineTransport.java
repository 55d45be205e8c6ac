package dev.starling.peer.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.ProofVerifier;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.host.Uninterrupted;
import dev.starling.peer.libp2p.cache.CachingProofVerifier;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.Transport;
import dev.starling.peer.loop.LocalAddresses;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.quic.QuicConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Binds the sockets of a peer, and selects one for each dial. This class is thread-safe. */
final class MachineTransport implements Transport {
    private static final IpAddress ANY_V6 = IpAddress.parse("::");
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ProtocolHost host;
    private final QuicConfig config;
    private final LocalAddresses localAddresses;
    private final ProofVerifier verifier = new CachingProofVerifier();
    private final List<MachineSocket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    MachineTransport(ProtocolHost host, QuicConfig config) {
        this.host = host;
        this.config = config;
        localAddresses = new LocalAddresses(host);
    }

    @Override
    public boolean dials(Multiaddr address) {
        return address.has(MultiaddrProtocol.QUIC_V1)
                && address.endpoint()
                        .map(MachineLink::multiaddr)
                        .filter(address.withoutPeerId().orElse(address)::equals)
                        .isPresent();
    }

    private MachineSocket bind(Endpoint local) {
        MachineSocket socket = new MachineSocket(host, local, config, verifier, sockets::remove);
        sockets.addFirst(socket);
        if (closed) {
            socket.close();
            throw new PeerException(PeerException.Code.CLOSED, "QUIC has been closed on this peer");
        }
        return socket;
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        MachineSocket socket = bind(address.endpoint().orElseThrow());
        socket.loop.execute(() -> socket.listen(acceptor));
        if (socket.local.ip().isWildcard()) {
            localAddresses.awaitNetworks();
        }
        return new Listener(socket);
    }

    /** Dials from a listening port if one has a route, so that the remote peer observes an address at which it can connect. */
    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        Endpoint to = address.endpoint().orElseThrow();
        MachineSocket socket = sockets.stream()
                .filter(bound -> bound.canDial(to.ip()))
                .findFirst()
                .orElseGet(() -> bind(new Endpoint(to.ip().v4() ? IpAddress.ANY : ANY_V6, 0)));
        Dial dial = new Dial(socket, host.eventLoop(), connected, failure);
        socket.loop.execute(() -> dial.begin(to, address.peerId()));
        return dial;
    }

    void close() {
        closed = true;
        localAddresses.close();
        sockets.forEach(MachineSocket::close);
    }

    private final class Listener implements Listening {
        private final MachineSocket socket;

        Listener(MachineSocket socket) {
            this.socket = socket;
        }

        @Override
        public List<Multiaddr> addresses() {
            return localAddresses.expand(socket.local).stream()
                    .map(MachineLink::multiaddr)
                    .toList();
        }

        @Override
        public boolean changes() {
            return socket.local.ip().isWildcard();
        }

        @Override
        public void close() {
            if (sockets.contains(socket)) {
                Pending<Boolean> unused = host.pending();
                socket.loop.execute(() -> unused.complete(socket.stopListening()));
                if (Uninterrupted.get(() -> unused.await(CLOSE_TIMEOUT)).orElse(false)) {
                    socket.close();
                }
            }
        }
    }
}
