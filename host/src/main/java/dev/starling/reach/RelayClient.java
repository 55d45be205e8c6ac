package dev.starling.reach;

import dev.starling.config.CircuitLimit;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.listen.RelayControl;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.internal.libp2p.relay.RelayTalk;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamLink;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Transport;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The circuit relay v2 client. It dials peers that have a reservation at a relay. If this host cannot be dialed
 * directly, it also holds reservations at relays among its connected peers.
 *
 * <p>Every peer has this protocol, and applications do not call it. To dial through a relay, use an address of the form
 * {@code …/p2p/RELAY/p2p-circuit/p2p/PEER}. The {@link Transport} methods are thread-safe and do not block, and the
 * host calls the other methods on its event loops.
 */
final class RelayClient implements RelayControl, Transport {
    /** The number of reservations, as in go-libp2p. The second is a standby. */
    private static final int RELAYS = 2;

    private static final int CANDIDATES_MAX = 64;
    /** The time before a relay that refused is tried again. It may have capacity by then. */
    private static final long REFUSED_RETRY_NS = 300_000_000_000L;

    private static final Duration RELAY_DIAL_TIMEOUT = Duration.ofSeconds(15);
    /**
     * The remote address of a peer with an unknown location. The addresses advertised to it are usable from anywhere.
     */
    static final Multiaddr ANYWHERE = Multiaddr.parse("/p2p-circuit");

    private volatile @Nullable ProtocolHost host;
    /**
     * The reservations by relay. Other threads only test for a key; everything else happens on the host's event loop.
     */
    private final Map<PeerId, RelayReservation> reservationsByRelay = new ConcurrentHashMap<>();

    /** The connected relays that have not refused a reservation. Accessed on the host's event loop. */
    private final Set<PeerId> candidates = new LinkedHashSet<>();

    private @Nullable AutoNatClient autoNat;
    private @Nullable ReservationProblems problems;

    private final RelayAssistedPunch assistedPunch;

    private volatile boolean reserves;

    /**
     * Creates the client for one host.
     *
     * @param reserves false for a host that only dials
     */
    RelayClient(RelayAssistedPunch assistedPunch, boolean reserves) {
        this.reserves = reserves;
        this.assistedPunch = assistedPunch;
    }

    /** Sets the AutoNAT client, whose verdicts decide whether this host's addresses count as reachable. */
    void setAutoNat(AutoNatClient addresses) {
        autoNat = addresses;
    }

    /** Re-evaluates the reservations after a reachability change. Runs on the host's event loop. */
    void reachabilityChanged() {
        updateReservations();
    }

    /** Ends the reservations for good. Without the stop protocol, a relay prefers another host that has the same id. */
    void stopReserving() {
        reserves = false;
        InternalHost.of(host()).withdraw(RelayCodec.STOP.protocol());
        host().eventLoop().execute(this::end);
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this protocol has not been added to a host yet");
        }
        return present;
    }

    /** Runs on the host's event loop. */
    private ReservationProblems problems() {
        if (problems == null) {
            problems = new ReservationProblems(host());
        }
        return problems;
    }

    @Override
    public List<Transport> transports(ProtocolHost given) {
        host = given;
        return List.of(this);
    }

    @Override
    public Map<String, StreamService> serves() {
        return reserves ? Map.of(RelayCodec.STOP.protocol(), this::serveStop) : Map.of();
    }

    // ---- inbound circuits

    /** Serves an inbound circuit, which is accepted only from a relay with a reservation. */
    private StreamUse<?> serveStop(HostConnection over) {
        RelayStatus answer =
                reservationsByRelay.containsKey(over.remote()) ? RelayStatus.OK : RelayStatus.PERMISSION_DENIED;
        Multiaddr by = circuit(over);
        CircuitQuota quota = new CircuitQuota(over.loop(), host().pending());
        return new StreamUse<>(
                new CircuitHandshake(
                        RelayTalk.answering(RelayCodec.STOP, answer),
                        quota,
                        call -> assistedPunch.onInboundCircuit(over, call)),
                new StreamLink<RelayMessage>(
                        over.loop(),
                        by,
                        by,
                        CircuitLink.counting(quota, host().acceptor()),
                        (code, reason) -> quota.end()));
    }

    /** Returns the circuit address through a connected relay. */
    static Multiaddr circuit(HostConnection relay) {
        return relay.remoteAddress().withPeerId(relay.remote()).encapsulate(ANYWHERE);
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        consider(connection);
    }

    private void consider(HostConnection connection) {
        if (Liveness.isRelay(connection) && candidates.size() < CANDIDATES_MAX && candidates.add(connection.remote())) {
            updateReservations();
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        candidates.remove(peer);
        RelayReservation lost = reservationsByRelay.get(peer);
        if (lost != null) {
            boolean granted = !lost.addresses().isEmpty();
            lost.lost();
            if (granted && host().isBootstrapPeer(peer)) {
                InternalHost.of(host()).onBootstrapRelayLost();
            }
        }
    }

    @Override
    public void hostChanged() {
        if (host != null) {
            updateReservations();
        }
    }

    /**
     * Holds and advertises reservations until AutoNAT has confirmed an IPv4 address of this host. An untested address may be
     * behind a firewall, and many callers have no IPv6. A host always reserves at bootstrap peers, because peers that know only
     * its id ask there.
     */
    private void updateReservations() {
        boolean listens = host().addresses().stream().anyMatch(RelayClient::direct);
        AutoNatClient verdicts = autoNat;
        if (!reserves || !listens || verdicts == null) {
            return;
        }
        boolean proven = host().addressesFor(ANYWHERE).stream()
                .filter(address -> direct(address) && !address.has(MultiaddrProtocol.IP6))
                .anyMatch(address -> verdicts.isReachable(address) && !verdicts.isOnlyObserved(address));
        if (proven) {
            List.copyOf(reservationsByRelay.keySet()).forEach(this::releaseIfOptional);
        }
        reservationsByRelay.values().forEach(reservation -> reservation.setAdvertised(!proven));
        for (PeerId candidate : List.copyOf(candidates)) {
            if (reservationsByRelay.containsKey(candidate) || (proven && !host().isBootstrapPeer(candidate))) {
                continue;
            }
            if (reservationsByRelay.size() >= RELAYS) {
                replaceRefusingRelay();
                return;
            }
            reserve(candidate, List.of(), /* named= */ false).setAdvertised(!proven);
        }
    }

    /** A full relay is asked again only while no other relay is waiting. Abandoning it starts the next reservation. */
    private void replaceRefusingRelay() {
        // The map's order is not repeatable, and that of the candidates is.
        candidates.stream()
                .flatMap(relay -> Optional.ofNullable(reservationsByRelay.get(relay)).stream())
                .filter(RelayReservation::isReplaceable)
                .findFirst()
                .ifPresent(RelayReservation::abandon);
    }

    @Override
    public void release(PeerId relay) {
        candidates.remove(relay);
        releaseIfOptional(relay);
        updateReservations();
    }

    private void releaseIfOptional(PeerId relay) {
        RelayReservation reservation = reservationsByRelay.get(relay);
        if (reservation != null && !reservation.isNamed() && !host().isBootstrapPeer(relay)) {
            reservationsByRelay.remove(relay);
            reservation.end();
            problems().released(relay);
        }
    }

    /**
     * Returns whether this host is reachable. A host with a public address waits for its reservation too, because peers
     * that know only its id ask the relay. An untested address counts only if there is no peer that could test it.
     */
    @Override
    public boolean makesReachable() {
        AutoNatClient verdicts = autoNat;
        if (!reservationsByRelay.isEmpty() || verdicts == null) {
            return reservationsByRelay.values().stream()
                    .anyMatch(reservation -> !reservation.addresses().isEmpty());
        }
        boolean untestable = host().bootstrap().isEmpty()
                || (host().connections().stream().noneMatch(AutoNatClient::isServer)
                        && host().connections().stream()
                                .anyMatch(one -> one.identified().isDone() && !Liveness.isRelay(one)));
        return verdicts.anyReachable()
                || (untestable
                        && host().addressesFor(ANYWHERE).stream()
                                .anyMatch(address -> direct(address)
                                        && !verdicts.isUnreachable(address)
                                        && !verdicts.isOnlyObserved(address)));
    }

    private static boolean direct(Multiaddr address) {
        return !address.has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    private RelayReservation reserve(PeerId relay, List<Multiaddr> relayAddresses, boolean named) {
        RelayReservation reservation = new RelayReservation(
                host(), relay, relayAddresses, named, problems(), this::updateReservations, () -> abandoned(relay));
        reservationsByRelay.put(relay, reservation);
        reservation.begin();
        return reservation;
    }

    private void abandoned(PeerId relay) {
        reservationsByRelay.remove(relay);
        candidates.remove(relay);
        LinkLoop home = host().eventLoop();
        home.timer(() -> host().connections().stream()
                        .filter(one -> one.remote().equals(relay))
                        .forEach(this::consider))
                .at(home.nowNs() + REFUSED_RETRY_NS);
        updateReservations();
    }

    @Override
    public void end() {
        reservationsByRelay.values().forEach(RelayReservation::end);
        reservationsByRelay.clear();
        if (problems != null) {
            problems.cancel();
        }
    }

    // ---- the transport

    /**
     * The relay part of a circuit address.
     *
     * @param relay the relay's address, including its peer id
     */
    private record CircuitAddress(Multiaddr relay, PeerId relayId) {
        static @Nullable CircuitAddress of(Multiaddr address) {
            List<Multiaddr.Component> all = address.components();
            int at = 0;
            while (at < all.size() && all.get(at).protocol() != MultiaddrProtocol.P2P_CIRCUIT) {
                at++;
            }
            long circuits = all.stream()
                    .filter(one -> one.protocol() == MultiaddrProtocol.P2P_CIRCUIT)
                    .count();
            if (at == 0 || circuits != 1) {
                return null;
            }
            Multiaddr relay = Multiaddr.of(all.subList(0, at));
            return relay.peerId().map(id -> new CircuitAddress(relay, id)).orElse(null);
        }

        List<Multiaddr> known() {
            return relay.withoutPeerId().map(address -> List.of(relay)).orElse(List.of());
        }
    }

    @Override
    public boolean dials(Multiaddr address) {
        return CircuitAddress.of(address) != null;
    }

    /**
     * Requests a reservation at the relay in a circuit address and returns immediately. The host is reachable there
     * once the relay has granted it, and the reservation is restored whenever the relay comes back.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is not a circuit address with the relay's peer id
     */
    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        CircuitAddress circuitAddress = CircuitAddress.of(address);
        if (circuitAddress == null) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "a relay address must have the form /ip4/…/tcp/…/p2p/ID/p2p-circuit, not " + address);
        }
        if (!reserves) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "cannot listen on " + address
                            + " with reservesRelays(false), because a relayed address needs a relay reservation;"
                            + " remove that option or this address");
        }
        host().eventLoop().execute(() -> {
            RelayReservation before = reservationsByRelay.get(circuitAddress.relayId());
            if (before == null) {
                reserve(circuitAddress.relayId(), circuitAddress.known(), /* named= */ true);
            }
        });
        return new Listening() {
            @Override
            public List<Multiaddr> addresses() {
                return List.of();
            }

            @Override
            public void close() {
                host().eventLoop().execute(() -> {
                    RelayReservation reservation = reservationsByRelay.remove(circuitAddress.relayId());
                    if (reservation != null) {
                        reservation.end();
                        problems().released(circuitAddress.relayId());
                    }
                });
            }
        };
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        CircuitAddress circuitAddress = CircuitAddress.of(address);
        PeerId wanted = address.peerId().orElse(null);
        if (circuitAddress == null || wanted == null) {
            failure.failed("bad-address", "a relay address must end with /p2p/ID of the destination peer: " + address);
            return () -> {};
        }
        RelayDialing dialing = new RelayDialing(address, wanted, connected, failure);
        if (DnsaddrMachine.isNamed(address)) {
            // The application's names are resolved before they get here, so this one comes from the peer store.
            host().connectUntrusted(
                            circuitAddress.relayId(),
                            circuitAddress.known(),
                            PeerBook.UNKNOWN_SOURCE.orElseThrow(),
                            RELAY_DIAL_TIMEOUT,
                            dialing);
        } else {
            host().connect(circuitAddress.relayId(), circuitAddress.known(), RELAY_DIAL_TIMEOUT, dialing);
        }
        return dialing;
    }

    /** One dial, which connects to the relay and then requests a circuit to the peer. */
    private final class RelayDialing implements Dialing, ProtocolHost.ConnectCallback {
        private final Multiaddr address;
        private final PeerId wanted;
        private final LinkAcceptor acceptor;
        private final Failure failure;
        private final long startNs = host().eventLoop().nowNs();
        private volatile boolean cancelled;

        RelayDialing(Multiaddr address, PeerId wanted, LinkAcceptor acceptor, Failure failure) {
            this.address = address;
            this.wanted = wanted;
            this.acceptor = acceptor;
            this.failure = failure;
        }

        @Override
        public void connected(HostConnection relay) {
            if (relay.relayed()) {
                fail(
                        "relay-relayed",
                        "the relay is itself reachable only through another relay; use a relay with a public address");
                return;
            }
            relay.loop().execute(() -> {
                if (!cancelled) {
                    call(relay);
                    assistedPunch.onOutboundCircuit(relay, wanted);
                }
            });
        }

        private void call(HostConnection relay) {
            CircuitQuota quota = new CircuitQuota(relay.loop(), host().pending());
            RelayTalk talk =
                    RelayTalk.calling(RelayCodec.HOP, RelayMessage.connect(wanted, CircuitLimit.NONE, List.of()));
            StreamLink<RelayMessage> link = new StreamLink<>(
                    relay.loop(),
                    circuit(relay),
                    address.withoutPeerId().orElseThrow(),
                    CircuitLink.counting(quota, acceptor),
                    (code, reason) -> {
                        quota.end();
                        fail(code, reason);
                    });
            relay.open(
                    List.of(RelayCodec.HOP.protocol()),
                    new StreamUse<>(new CircuitHandshake(talk, quota, asked -> {}), link));
        }

        @Override
        public void failed(PeerException why) {
            boolean silent = host().eventLoop().nowNs() - startNs >= RELAY_DIAL_TIMEOUT.toNanos();
            fail(silent ? "relay-timeout" : "relay-unreachable", "the relay cannot be reached: " + why.getMessage());
        }

        private void fail(String code, String reason) {
            if (!cancelled) {
                failure.failed(code, reason);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }
}
