package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens an additional TCP connection to a relay that this host reaches over QUIC. Otherwise no peer would observe this
 * host's TCP port, which cannot be guessed behind a NAT that changes ports, and peers without UDP could never punch a
 * hole to it. Runs on the host's event loop.
 */
final class RelayTcpFallback implements HostProtocol {
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(10);
    private static final int RELAYS_MAX = 2;

    private final ObservedAddresses observed;
    /** The relays that have been dialed. Each is dialed once while it stays connected. */
    private final Set<PeerId> dialed = new HashSet<>();

    private @Nullable ProtocolHost host;

    RelayTcpFallback(ObservedAddresses observed) {
        this.observed = observed;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    private static boolean isTcp(Multiaddr address) {
        return address.components().size() == 2 && address.has(MultiaddrProtocol.TCP);
    }

    private static Optional<Integer> port(Multiaddr address) {
        return address.endpoint().map(Endpoint::port);
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        ProtocolHost present = host;
        if (present == null
                || !connection.outbound()
                || !connection.remoteAddress().has(MultiaddrProtocol.UDP)
                || !Liveness.isRelay(connection)) {
            return;
        }
        boolean changed = identified
                .message()
                .observedAddress()
                .filter(at -> !port(at).equals(port(connection.localAddress())))
                .isPresent();
        boolean unseen = present.boundAddresses().stream().anyMatch(RelayTcpFallback::isTcp)
                && observed.observedByAtLeast(1).stream().noneMatch(RelayTcpFallback::isTcp);
        Multiaddr.Component there = connection.remoteAddress().components().getFirst();
        List<Multiaddr> to = identified.message().listenAddresses().stream()
                .filter(address ->
                        isTcp(address) && address.components().getFirst().equals(there))
                .filter(address ->
                        PeerBook.acceptable(address, address.endpoint().map(Endpoint::ip)))
                .limit(1)
                .toList();
        if (changed && unseen && !to.isEmpty() && dialed.size() < RELAYS_MAX && dialed.add(connection.remote())) {
            present.connectToAnyPeerAt(to.getFirst(), DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
                @Override
                public void connected(HostConnection second) {
                    present.incrementCounter("seen-by-tcp-too");
                }

                @Override
                public void failed(PeerException why) {
                    present.incrementCounter("seen-by-quic-alone");
                }
            });
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        dialed.remove(peer);
    }
}
