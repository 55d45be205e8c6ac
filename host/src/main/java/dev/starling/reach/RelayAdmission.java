package dev.starling.reach;

import dev.starling.config.RelayLimits;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.FairShare;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.relay.RelayBook;
import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Admits a relay's reservations and circuits. At a limit, it evicts from the address or peer that holds the most, and reports each
 * eviction and refusal. Runs on the host's event loop.
 */
final class RelayAdmission {
    /** An admitted circuit. */
    interface Carried {
        /** Returns the initiator's connection. */
        HostConnection caller();

        PeerId to();

        boolean isIdle();

        /** Returns whether the destination has replaced the connection that carries this circuit, as after a restart. */
        boolean isOrphaned();

        void reset();
    }

    private final RelayBook book;
    private final Supplier<ProtocolHost> host;
    private final Consumer<PeerId> disconnect;
    /** The address of each peer that has made a reservation and is still connected, oldest first. */
    private final Map<PeerId, Optional<IpAddress>> holders = new LinkedHashMap<>();

    private final Set<Carried> circuits = new LinkedHashSet<>();

    /** @param disconnect ends a peer's reservation and closes its connections */
    RelayAdmission(RelayBook book, Supplier<ProtocolHost> host, Consumer<PeerId> disconnect) {
        this.book = book;
        this.host = host;
        this.disconnect = disconnect;
    }

    static Optional<IpAddress> ip(HostConnection connection) {
        return connection.remoteAddress().endpoint().map(Endpoint::ip);
    }

    private static Optional<IpAddress> holder(HostConnection connection) {
        return FairShare.holder(ip(connection));
    }

    private long nowNs() {
        return host.get().eventLoop().nowNs();
    }

    private void report(String name, String effect, String value, SettingHint setting) {
        report(new Limit(name, effect, value, setting.after("raise the limit")));
    }

    private void report(Limit limit) {
        InternalHost.of(host.get()).reached(limit);
    }

    RelayStatus reserve(HostConnection client, RelayLimits limits) {
        long nowNs = nowNs();
        book.limits(limits);
        Optional<IpAddress> address = holder(client);
        boolean full = !book.reserved(client.remote(), nowNs) && book.reservations(nowNs) >= limits.reservations();
        if (full) {
            // After the limit was lowered, one eviction would not make room.
            boolean evicted = book.reservations(nowNs) == limits.reservations()
                    && book.mayReserve(client.remote(), ip(client), nowNs)
                    && evictReservation(address, limits);
            report(
                    "relay-reservations",
                    evicted ? "ended a relay reservation for a new one" : "refused a relay reservation",
                    limits.reservations() + " reservations",
                    SettingHint.RELAY_RESERVATIONS);
        }
        RelayStatus status = book.reserve(client.remote(), ip(client), nowNs);
        if (status == RelayStatus.OK) {
            holders.put(client.remote(), address);
        } else if (!full && reservationsOf(address) >= limits.reservationsPerIp()) {
            report(
                    "relay-reservations-of-address",
                    "refused a relay reservation",
                    limits.reservationsPerIp() + " reservations from one IP address",
                    SettingHint.RELAY_RESERVATIONS_OF_IP);
        } else if (!full) {
            report(new Limit(
                    "relay-request-rate",
                    "refused a relay reservation",
                    "the rate of requests from one peer or network",
                    "check whether a client reconnects in a loop"));
        }
        return status;
    }

    private List<PeerId> reserved() {
        long nowNs = nowNs();
        return holders.keySet().stream()
                .filter(peer -> book.reserved(peer, nowNs))
                .toList();
    }

    private Optional<IpAddress> addressOf(PeerId peer) {
        return holders.getOrDefault(peer, Optional.empty());
    }

    private long reservationsOf(Optional<IpAddress> address) {
        return reserved().stream()
                .filter(peer -> addressOf(peer).equals(address))
                .count();
    }

    /** Evicts the newest reservation of the address that has the most, and prefers one to which no circuit leads. */
    private boolean evictReservation(Optional<IpAddress> newcomer, RelayLimits limits) {
        if (reservationsOf(newcomer) >= limits.reservationsPerIp()) {
            return false;
        }
        Set<PeerId> called = Set.copyOf(circuits.stream().map(Carried::to).toList());
        Optional<PeerId> victim = FairShare.victim(
                reserved().reversed(), this::addressOf, newcomer, Comparator.comparing(called::contains));
        victim.ifPresent(disconnect);
        return victim.isPresent();
    }

    void onDisconnected(PeerId peer) {
        holders.remove(peer);
        book.gone(peer, nowNs());
    }

    /** Admits a circuit. If the result is OK, the caller must {@link #add} it. */
    RelayStatus open(HostConnection caller, PeerId to, RelayLimits limits) {
        book.limits(limits);
        if (!book.reserved(to, nowNs())) {
            return RelayStatus.NO_RESERVATION;
        }
        if (!book.mayOpen(caller.remote(), ip(caller), nowNs())) {
            report(new Limit(
                    "relay-request-rate",
                    effect(false),
                    "the rate of requests from one peer or network",
                    "check whether a client reconnects in a loop"));
            return RelayStatus.RESOURCE_LIMIT_EXCEEDED;
        }
        if (!makeRoomAt(caller.remote(), caller, limits) || !makeRoomAt(to, caller, limits)) {
            return RelayStatus.RESOURCE_LIMIT_EXCEEDED;
        }
        if (circuits.size() >= limits.circuits()) {
            boolean evicted = circuits.size() == limits.circuits() && evictCircuit(List.copyOf(circuits), caller);
            report("relay-circuits", effect(evicted), limits.circuits() + " circuits", SettingHint.RELAY_CIRCUITS);
            if (!evicted) {
                return RelayStatus.RESOURCE_LIMIT_EXCEEDED;
            }
        }
        return book.open(caller.remote(), ip(caller), to, nowNs());
    }

    private static String effect(boolean evicted) {
        return evicted ? "closed a relayed connection for a new one" : "refused a relayed connection";
    }

    private boolean makeRoomAt(PeerId end, HostConnection caller, RelayLimits limits) {
        List<Carried> ofEnd = circuits.stream()
                .filter(one -> one.to().equals(end) || one.caller().remote().equals(end))
                .toList();
        if (ofEnd.size() < limits.circuitsPerPeer()) {
            return true;
        }
        boolean exact = ofEnd.size() == limits.circuitsPerPeer();
        Optional<Carried> abandoned = ofEnd.stream()
                .filter(one -> exact && one.isIdle() && (isReplacedBy(one, caller) || one.isOrphaned()))
                .findFirst();
        if (abandoned.isPresent()) {
            evict(abandoned.get());
            return true;
        }
        boolean evicted = exact && !end.equals(caller.remote()) && evictCircuit(ofEnd, caller);
        report(
                "relay-circuits-of-peer",
                effect(evicted),
                limits.circuitsPerPeer() + " circuits of one peer",
                SettingHint.RELAY_CIRCUITS_OF_PEER);
        return evicted;
    }

    private static boolean isReplacedBy(Carried circuit, HostConnection caller) {
        return circuit.caller().remote().equals(caller.remote())
                && circuit.caller().number() < caller.number();
    }

    /** Peer ids are free to create, so addresses share first, and then the peers at the caller's address. */
    private boolean evictCircuit(List<Carried> oldestFirst, HostConnection caller) {
        Comparator<Carried> idleFirst = Comparator.comparing(one -> !one.isIdle());
        List<Carried> among = oldestFirst.reversed();
        Optional<Carried> victim = FairShare.victim(among, one -> holder(one.caller()), holder(caller), idleFirst)
                .or(() -> FairShare.victim(
                        among.stream()
                                .filter(one -> holder(one.caller()).equals(holder(caller)))
                                .toList(),
                        one -> one.caller().remote(),
                        caller.remote(),
                        idleFirst));
        victim.ifPresent(this::evict);
        return victim.isPresent();
    }

    private void evict(Carried circuit) {
        remove(circuit);
        circuit.reset();
    }

    void add(Carried circuit) {
        circuits.add(circuit);
    }

    /** Releases a circuit, unless it was evicted before. */
    void remove(Carried circuit) {
        if (circuits.remove(circuit)) {
            book.closed(circuit.caller().remote(), circuit.to());
        }
    }
}
