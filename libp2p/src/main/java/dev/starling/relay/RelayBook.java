package dev.starling.relay;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.tables.ExpiringMap;
import dev.starling.tables.RateTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whom a relay serves: reservations and the connections that it carries, each within the limits, so that nobody uses up what is
 * there for all. Used by one thread.
 */
public final class RelayBook {
    private static final long SECOND = 1_000_000_000L;
    /** For a place, as rust has it: one request in two minutes, thirty at once. */
    private static final int REQUESTS_OF_PEER = 30;

    private static final long REQUEST_OF_PEER_NS = 120 * SECOND;
    /** For new places from one network, in which many peers may be. */
    private static final int REQUESTS_OF_IP = 240;

    private static final long REQUEST_OF_IP_NS = 15 * SECOND;

    /** Calls at once, and then one a second: whoever joins a group calls all its members. */
    private static final int CALLS_OF_PEER = 128;
    /** One network may call as often as so many peers. */
    private static final int CALLERS_OF_IP = 32;

    /** A connection that is carried, and the {@link #site} of its caller. */
    private record Call(PeerId from, Optional<IpAddress> site, PeerId to) {}

    private final RelayLimits limits;
    private final ExpiringMap<PeerId, Optional<IpAddress>> reservations;
    private final RateTable<PeerId> ratesOfPeers;
    private final RateTable<IpAddress> ratesOfIps;
    private final RateTable<PeerId> callsOfPeers;
    private final RateTable<IpAddress> callsOfIps;
    private final List<Call> calls = new ArrayList<>();

    /** Serves nobody yet. */
    public RelayBook(RelayLimits limits) {
        this.limits = limits;
        int capacity = Math.max(1, limits.reservations());
        reservations = new ExpiringMap<>(capacity);
        // The rates leave room for all that the limits permit: short reservations, and full offices that come back
        // together.
        long requestNs = Math.min(REQUEST_OF_PEER_NS, limits.reservationSeconds() * SECOND / 4);
        long atOnce = Math.max(REQUESTS_OF_IP, 2L * Math.min(limits.reservationsOfIp(), capacity));
        ratesOfPeers = new RateTable<>(1, requestNs, REQUESTS_OF_PEER, 4 * capacity);
        ratesOfIps = new RateTable<>(1, REQUEST_OF_IP_NS, atOnce, 4 * capacity);
        callsOfPeers = RateTable.perSecond(1, CALLS_OF_PEER, 4 * capacity);
        callsOfIps = RateTable.perSecond(CALLERS_OF_IP, (long) CALLERS_OF_IP * CALLS_OF_PEER, 4 * capacity);
    }

    private static boolean tooOften(RateTable<IpAddress> rates, Optional<IpAddress> from, long nowNs) {
        return from.isPresent() && !rates.take(from.get().prefix(), 1, nowNs);
    }

    /** What counts as one address: in IPv6 everybody has a whole /64. */
    private static Optional<IpAddress> site(Optional<IpAddress> from) {
        return from.map(ip -> ip.v4() ? ip : ip.prefix());
    }

    /**
     * Grants or renews a reservation.
     *
     * @param from the address that the peer comes from
     */
    public RelayStatus reserve(PeerId peer, Optional<IpAddress> from, long nowNs) {
        reservations.expire(nowNs);
        boolean renews = reservations.contains(peer, nowNs);
        Optional<IpAddress> site = site(from);
        boolean stays = site.equals(reservations.get(peer, nowNs));
        if ((!renews && reservations.size() >= limits.reservations())
                || (!stays && crowded(site, nowNs))
                || !ratesOfPeers.take(peer, 1, nowNs)
                || (!stays && tooOften(ratesOfIps, from, nowNs))) {
            return RelayStatus.RESERVATION_REFUSED;
        }
        reservations.put(peer, site, nowNs + limits.reservationSeconds() * SECOND);
        return RelayStatus.OK;
    }

    private boolean crowded(Optional<IpAddress> from, long nowNs) {
        int[] same = new int[1];
        reservations.forEach(nowNs, (peer, ip) -> same[0] += from.isPresent() && ip.equals(from) ? 1 : 0);
        return same[0] >= limits.reservationsOfIp();
    }

    /** Whether this peer can be reached by way of us. */
    public boolean reserved(PeerId peer, long nowNs) {
        return reservations.contains(peer, nowNs);
    }

    /** How many can. */
    public int reservations(long nowNs) {
        reservations.expire(nowNs);
        return reservations.size();
    }

    /** The last connection with a peer has gone: its reservation ends with it. */
    public void gone(PeerId peer, long nowNs) {
        reservations.remove(peer, nowNs);
    }

    /** Begins to carry a connection, which {@link #closed} ends, if it is OK. */
    public RelayStatus open(PeerId from, Optional<IpAddress> ip, PeerId to, long nowNs) {
        if (!reserved(to, nowNs)) {
            return RelayStatus.NO_RESERVATION;
        }
        Call call = new Call(from, site(ip), to);
        if (!callsOfPeers.take(from, 1, nowNs)
                || tooOften(callsOfIps, ip, nowNs)
                || calls.size() >= limits.circuits()
                || isBusy(from)
                || isBusy(to)
                || crowdsOut(call)) {
            return RelayStatus.RESOURCE_LIMIT_EXCEEDED;
        }
        calls.add(call);
        return RelayStatus.OK;
    }

    private boolean isBusy(PeerId peer) {
        return calls.stream()
                        .filter(call -> call.from.equals(peer) || call.to.equals(peer))
                        .count()
                >= limits.circuitsOfPeer();
    }

    /** Peer ids cost nothing, so it is each address that leaves room for others: at the relay, and at whoever it calls. */
    private boolean crowdsOut(Call wanted) {
        List<Call> same = calls.stream()
                .filter(call -> call.site.isPresent() && call.site.equals(wanted.site))
                .toList();
        return same.size() >= share(limits.circuits())
                || same.stream().filter(call -> call.to.equals(wanted.to)).count() >= share(limits.circuitsOfPeer());
    }

    private static int share(int all) {
        return all - all / 4;
    }

    /** A connection that was carried is over. */
    public void closed(PeerId from, PeerId to) {
        calls.stream()
                .filter(call -> call.from.equals(from) && call.to.equals(to))
                .findFirst()
                .ifPresent(calls::remove);
    }

    /** How many connections are carried. */
    public int circuits() {
        return calls.size();
    }
}
