package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts a hole punch as soon as a relay introduces two peers. The relay sends each peer the other's observed address.
 * The caller dials it immediately while the callee opens its NAT, so the direct connection is ready about as soon as
 * the relayed one. If this fails, {@link HolePuncher} and {@link UdpTraversalService} take over.
 */
final class RelayAssistedPunch implements HostProtocol {
    /**
     * The time for which the callee sends UDP packets. It has only the relay's claim about the caller, and a few
     * datagrams open the NAT.
     */
    private static final long NAT_OPENING_NS = 300_000_000L;

    /**
     * The time within which the caller may still arrive. Both sides sustain a SYN for this long, because a Linux router
     * remembers the sequence number of an abandoned SYN and drops the listening socket's later response.
     */
    private static final long ARRIVAL_WINDOW_NS = 2_900_000_000L;

    private static final int OPENS_MAX = 64;
    /**
     * The maximum number of introductions within {@link #NAT_OPENING_NS}. More direct handshakes would displace the peers
     * that can only use the relay.
     */
    private static final int AT_ONCE_MAX = 14;
    /**
     * The dial timeout in round trips to the relay. The direct path is assumed to be no longer than the relayed one.
     */
    private static final int ROUND_TRIPS = 4;

    private static final long MARGIN_NS = 100_000_000L;

    private final PathTracker paths;
    private volatile @Nullable ProtocolHost host;
    private int opens;
    private int recentOpens;

    RelayAssistedPunch(PathTracker paths) {
        this.paths = paths;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    /** Called on the relay connection's event loop when this host has requested a circuit to a peer. */
    void onOutboundCircuit(HostConnection relay, PeerId wanted) {
        ProtocolHost present = host;
        if (present == null || !relay.supportsProtocol(PathSignallingStream.WITNESS)) {
            return;
        }
        long askedNs = relay.loop().nowNs();
        ObservedAddressQuery.send(relay, Optional.of(wanted), reply -> {
            List<Multiaddr> to = HolePuncher.safeToDial(reply.addresses(), relay);
            long marginNs = to.stream().anyMatch(RelayAssistedPunch::isTcp) ? ARRIVAL_WINDOW_NS : MARGIN_NS;
            Duration timeout = Duration.ofNanos(ROUND_TRIPS * (relay.loop().nowNs() - askedNs) + marginNs);
            if (!to.isEmpty()) {
                present.eventLoop().execute(() -> dial(present, wanted, to, timeout));
            }
        });
    }

    private void dial(ProtocolHost present, PeerId wanted, List<Multiaddr> to, Duration timeout) {
        if (DirectConnections.exist(present, wanted)) {
            return;
        }
        present.connectDirectly(
                wanted,
                to,
                /* holePunch= */ true,
                timeout,
                new ProtocolHost.ConnectCallback() {
                    @Override
                    public void connected(HostConnection connection) {
                        paths.punched(connection, /* sprayed= */ false);
                        present.incrementCounter("introduced");
                    }

                    @Override
                    public void failed(PeerException why) {
                        present.incrementCounter("introduced-in-vain");
                    }
                });
    }

    /**
     * Called on the relay connection's event loop when a relay with this host's reservation opens an inbound circuit.
     */
    void onInboundCircuit(HostConnection relay, RelayMessage by) {
        ProtocolHost present = host;
        List<Multiaddr> from = HolePuncher.safeToDial(by.addresses(), relay);
        if (present != null && !from.isEmpty() && by.peer().isPresent()) {
            present.eventLoop().execute(() -> open(present, by.peer().get(), from));
        }
    }

    private void open(ProtocolHost present, PeerId caller, List<Multiaddr> from) {
        if (opens >= OPENS_MAX || recentOpens >= AT_ONCE_MAX || DirectConnections.exist(present, caller)) {
            return;
        }
        opens++;
        paths.punchExpected(caller);
        LinkLoop home = present.eventLoop();
        recentOpens++;
        home.timer(() -> recentOpens--).at(home.nowNs() + NAT_OPENING_NS);
        for (Multiaddr address : from) {
            Dialing dial = present.acceptHolePunch(address, (code, reason) -> {});
            home.timer(dial::cancel).at(home.nowNs() + (isTcp(address) ? ARRIVAL_WINDOW_NS : NAT_OPENING_NS));
        }
        home.timer(() -> {
                    opens--;
                    paths.punchEnded(caller);
                })
                .at(home.nowNs() + ARRIVAL_WINDOW_NS);
    }

    private static boolean isTcp(Multiaddr address) {
        return address.has(MultiaddrProtocol.TCP);
    }
}
