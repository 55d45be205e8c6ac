package dev.starling.internal.libp2p.relay;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.RelayLimits;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.RateTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The admission control of a relay. It tracks reservations and circuits and enforces their limits. Its caller shares a
 * full relay between addresses, by ending a reservation or a circuit before it asks for another. This class is not thread-safe.
 */
public final class RelayBook {
    /**
     * The rate limit for one peer's reservation requests, as in rust-libp2p: one every two minutes, with a burst of
     * thirty.
     */
    private static final int REQUESTS_OF_PEER = 30;

    private static final long REQUEST_OF_PEER_NS = 120 * SECOND;
    /** The rate limit for new reservations from one network, which may contain many peers. */
    private static final int REQUESTS_OF_IP = 240;

    private static final long REQUEST_OF_IP_NS = 15 * SECOND;

    /**
     * The burst size for one peer's CONNECT requests, which are limited to one per second. A peer that joins a group
     * connects to all its members.
     */
    private static final int CONNECT_BURST = 128;
    /** One network may send as many CONNECT requests as this number of peers. */
    private static final int PEERS_PER_NETWORK = 32;

    private record Circuit(PeerId from, PeerId to) {}

    /** The request rates of clients. */
    private record Rates(
            RateTable<PeerId> ofPeers,
            RateTable<IpAddress> ofIps,
            RateTable<PeerId> connectsOfPeers,
            RateTable<IpAddress> connectsOfIps) {}

    private RelayLimits limits;
    private Rates rates;
    /** {@link #reserve} enforces the limit on its size, which can change. */
    private final ExpiringMap<PeerId, Optional<IpAddress>> reservations = new ExpiringMap<>(Integer.MAX_VALUE);

    private final List<Circuit> circuits = new ArrayList<>();

    /** Creates a table without reservations or circuits. */
    public RelayBook(RelayLimits limits) {
        this.limits = limits;
        rates = rates(limits);
    }

    /** Replaces the limits. Reservations and circuits beyond the new limits remain until they end. */
    public void limits(RelayLimits value) {
        if (!value.equals(limits)) {
            limits = value;
            rates = rates(value);
        }
    }

    private static Rates rates(RelayLimits limits) {
        int capacity = Math.max(1, limits.reservations());
        // The rates must allow everything that the limits permit: short reservations, and a full office that reconnects
        // at once.
        long requestNs = Math.min(REQUEST_OF_PEER_NS, limits.reservationSeconds() * SECOND / 4);
        long burst = Math.max(REQUESTS_OF_IP, 2L * Math.min(limits.reservationsPerIp(), capacity));
        return new Rates(
                new RateTable<>(1, requestNs, REQUESTS_OF_PEER, 4 * capacity),
                new RateTable<>(1, REQUEST_OF_IP_NS, burst, 4 * capacity),
                RateTable.perSecond(1, Math.max(CONNECT_BURST, limits.circuitsPerPeer()), 4 * capacity),
                RateTable.perSecond(PEERS_PER_NETWORK, (long) PEERS_PER_NETWORK * CONNECT_BURST, 4 * capacity));
    }

    private static boolean exceedsRate(RateTable<IpAddress> rates, Optional<IpAddress> from, long nowNs) {
        return from.isPresent() && !rates.take(from.get().prefix(), 1, nowNs);
    }

    /**
     * Returns the unit that counts as one address. For IPv6 this is the /64 prefix, because one host controls all its
     * addresses.
     */
    private static Optional<IpAddress> site(Optional<IpAddress> from) {
        return from.map(ip -> ip.v4() ? ip : ip.prefix());
    }

    /**
     * Grants or renews a reservation.
     *
     * @param from the peer's IP address
     */
    public RelayStatus reserve(PeerId peer, Optional<IpAddress> from, long nowNs) {
        reservations.expire(nowNs);
        boolean renews = reservations.contains(peer, nowNs);
        Optional<IpAddress> site = site(from);
        boolean sameSite = site.equals(reservations.get(peer, nowNs));
        if ((!renews && reservations.size() >= limits.reservations())
                || (!sameSite && isAtReservationLimit(site, nowNs))
                || !rates.ofPeers.take(peer, 1, nowNs)
                || (!sameSite && exceedsRate(rates.ofIps, from, nowNs))) {
            return RelayStatus.RESERVATION_REFUSED;
        }
        reservations.put(peer, site, nowNs + limits.reservationSeconds() * SECOND);
        return RelayStatus.OK;
    }

    /** Returns whether the rates permit a new reservation. The caller checks this before it evicts another one. */
    public boolean mayReserve(PeerId peer, Optional<IpAddress> from, long nowNs) {
        return rates.ofPeers.has(peer, 1, nowNs)
                && from.map(ip -> rates.ofIps.has(ip.prefix(), 1, nowNs)).orElse(true);
    }

    /** Returns whether the rates permit a new circuit. The caller checks this before it evicts another one. */
    public boolean mayOpen(PeerId peer, Optional<IpAddress> from, long nowNs) {
        return rates.connectsOfPeers.has(peer, 1, nowNs)
                && from.map(ip -> rates.connectsOfIps.has(ip.prefix(), 1, nowNs))
                        .orElse(true);
    }

    private boolean isAtReservationLimit(Optional<IpAddress> from, long nowNs) {
        int[] same = new int[1];
        reservations.forEach(nowNs, (peer, ip) -> same[0] += from.isPresent() && ip.equals(from) ? 1 : 0);
        return same[0] >= limits.reservationsPerIp();
    }

    /** Returns whether the peer has a reservation. */
    public boolean reserved(PeerId peer, long nowNs) {
        return reservations.contains(peer, nowNs);
    }

    /** Returns the number of reservations. */
    public int reservations(long nowNs) {
        reservations.expire(nowNs);
        return reservations.size();
    }

    /** Ends a peer's reservation, because its last connection has closed. */
    public void gone(PeerId peer, long nowNs) {
        reservations.remove(peer, nowNs);
    }

    /** Admits a circuit. If the result is OK, the caller must call {@link #closed} when the circuit ends. */
    public RelayStatus open(PeerId from, Optional<IpAddress> ip, PeerId to, long nowNs) {
        if (!reserved(to, nowNs)) {
            return RelayStatus.NO_RESERVATION;
        }
        if (!rates.connectsOfPeers.take(from, 1, nowNs)
                || exceedsRate(rates.connectsOfIps, ip, nowNs)
                || circuits.size() >= limits.circuits()
                || isBusy(from)
                || isBusy(to)) {
            return RelayStatus.RESOURCE_LIMIT_EXCEEDED;
        }
        circuits.add(new Circuit(from, to));
        return RelayStatus.OK;
    }

    private boolean isBusy(PeerId peer) {
        return circuits.stream()
                        .filter(circuit -> circuit.from.equals(peer) || circuit.to.equals(peer))
                        .count()
                >= limits.circuitsPerPeer();
    }

    /** Releases a circuit that has ended. */
    public void closed(PeerId from, PeerId to) {
        circuits.stream()
                .filter(circuit -> circuit.from.equals(from) && circuit.to.equals(to))
                .findFirst()
                .ifPresent(circuits::remove);
    }

    /** Returns the number of open circuits. */
    public int circuits() {
        return circuits.size();
    }
}
