package dev.starling.internal.libp2p.swarm;

import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.swarm.Holdings.Share;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Selects the connections to evict when a limit is reached: idle ones before those in use, and those of the network group, address and
 * peer that hold the most before others (ADR 76).
 *
 * <p>An attacker can open any number of inbound connections and keep them busy. As in Bitcoin Core, a few connections are therefore
 * shielded for each of several properties that are hard to forge: being in one of a few unpredictably chosen network groups, low
 * latency, a positive tag from the application, and long use. The older half of the rest is shielded too. An attacker in few groups
 * evicts its own connections, and one in many groups still evicts unshielded ones first.
 */
final class EvictionPolicy {
    private static final int SHIELDED_GROUPS = 4;
    private static final int SHIELDED_LOW_LATENCY = 8;
    private static final int SHIELDED_TAGGED = 8;
    private static final int SHIELDED_IN_USE = 8;
    /** Without this bound, the address that came first would keep half of the table. */
    private static final int SHIELDED_OF_ADDRESS = 8;

    private static final Comparator<ConnectionEntry> OLDEST_FIRST =
            Comparator.comparingLong((ConnectionEntry k) -> k.sinceNs).thenComparingLong(k -> k.link);

    private record Ranked(ConnectionEntry entry, boolean shielded, long value, Share share) {
        boolean inUse() {
            return !entry.mayYield() || value > 0;
        }
    }

    private final PeerTags tags;
    private final ToLongFunction<PeerId> latencyNs;
    /** The random key that makes the choice of shielded network groups unpredictable. */
    private final long secret;

    /**
     * Creates the policy.
     *
     * @param latencyNs returns a peer's RTT, or {@link Long#MAX_VALUE} if it is unknown
     */
    EvictionPolicy(PeerTags tags, ToLongFunction<PeerId> latencyNs, long secret) {
        this.tags = tags;
        this.latencyNs = latencyNs;
        this.secret = secret;
    }

    /**
     * Returns the inbound connection that a new connection replaces, if any.
     *
     * @param settledNs the time after which a connection is too young to have shown whether it is needed
     */
    Optional<ConnectionEntry> victimForInbound(
            Collection<ConnectionEntry> all, ConnectionEntry newcomer, long settledNs) {
        List<ConnectionEntry> inbound = all.stream()
                .filter(entry -> !entry.outbound && !tags.isProtected(entry.peer))
                .toList();
        Set<ConnectionEntry> shielded = shielded(inbound);
        Holdings holdings = new Holdings(inbound);
        List<Ranked> ranked = inbound.stream()
                .map(entry -> new Ranked(entry, shielded.contains(entry), tags.value(entry.peer), holdings.of(entry)))
                .toList();
        Optional<Ranked> idle = first(ranked, one -> !one.inUse());
        Optional<Ranked> busy = first(ranked, Ranked::inUse);
        if (idle.isEmpty()) {
            return busy.filter(one -> yieldsTo(one, newcomer, holdings)).map(Ranked::entry);
        }
        // A crowd of busy connections must not displace the newcomers and the shielded connections of others.
        Optional<Ranked> crowd = busy.filter(
                one -> (!one.shielded || idle.get().shielded) && holdings.outweighs(one.entry, idle.get().entry));
        return crowd.flatMap(one -> first(ranked, k -> !k.inUse() && !k.shielded && k.entry.sinceNs <= settledNs))
                .or(() -> crowd)
                .or(() -> idle)
                .map(Ranked::entry);
    }

    private static Optional<Ranked> first(List<Ranked> ranked, Predicate<Ranked> which) {
        return ranked.stream()
                .filter(which)
                .max(Comparator.comparing((Ranked one) -> !one.shielded)
                        .thenComparing(Ranked::share, Share.ORDER)
                        .thenComparing(one -> one.entry.mayYield())
                        .thenComparingLong(one -> -one.value)
                        .thenComparing(Ranked::entry, OLDEST_FIRST));
    }

    /** Work is not interrupted for a newcomer whose address would then hold more than that of the evicted connection did. */
    private static boolean yieldsTo(Ranked busy, ConnectionEntry newcomer, Holdings holdings) {
        int ofNewcomer = newcomer.outbound ? 0 : holdings.of(newcomer).ofAddress();
        return busy.share.ofAddress() > ofNewcomer + (busy.shielded ? 1 : 0)
                || (busy.entry.mayYield() && !busy.shielded)
                || (busy.entry.subscriber.equals(newcomer.subscriber)
                        && busy.share.ofPeer() > holdings.of(newcomer).ofPeer() + 1);
    }

    /**
     * Returns the connection that a new outbound connection replaces, if any: the least recently used one with the lowest tag value. The
     * youngest must not go first here, because it was dialed for a stream that may not be open yet.
     */
    Optional<ConnectionEntry> victimForOutbound(Collection<ConnectionEntry> all) {
        return all.stream()
                .filter(entry -> entry.outbound && entry.mayYield() && !tags.isProtected(entry.peer))
                .min(Comparator.comparingLong((ConnectionEntry k) -> tags.value(k.peer))
                        .thenComparingLong(ConnectionEntry::usedNs)
                        .thenComparingLong(k -> k.link));
    }

    /**
     * Returns the connections in trimming order: lowest tag value first, then idle ones, then the youngest of the address that has the
     * most left. Protected connections and shielded inbound ones are excluded.
     *
     * @param shieldedMax the maximum number of shielded connections, so that some can always be trimmed
     */
    List<ConnectionEntry> order(Collection<ConnectionEntry> all, int shieldedMax) {
        List<ConnectionEntry> unprotected = all.stream()
                .filter(entry -> !tags.isProtected(entry.peer))
                .sorted(OLDEST_FIRST)
                .toList();
        Set<ConnectionEntry> shielded = Set.copyOf(
                shielded(unprotected.stream().filter(k -> !k.outbound).toList()).stream()
                        .limit(shieldedMax)
                        .toList());
        Holdings older = new Holdings(List.of());
        List<Ranked> ranked = new ArrayList<>();
        for (ConnectionEntry entry : unprotected) {
            older.add(entry);
            if (!shielded.contains(entry)) {
                ranked.add(new Ranked(entry, false, tags.value(entry.peer), older.of(entry)));
            }
        }
        return ranked.stream()
                .sorted(Comparator.comparingLong(Ranked::value)
                        .thenComparing(one -> !one.entry.isIdle())
                        .thenComparingInt(one -> -one.share.ofAddress())
                        .thenComparing(Ranked::entry, OLDEST_FIRST.reversed()))
                .map(Ranked::entry)
                .toList();
    }

    private Set<ConnectionEntry> shielded(List<ConnectionEntry> inbound) {
        Shields shields = new Shields(inbound);
        List<ConnectionEntry> rest = shields.rest;
        shields.add(oldestOfGroups(rest), SHIELDED_GROUPS);
        shields.add(lowest(rest, k -> -tags.value(k.peer), 0), SHIELDED_TAGGED);
        shields.add(lowest(rest, k -> latencyNs.applyAsLong(k.peer), Long.MAX_VALUE), SHIELDED_LOW_LATENCY);
        shields.add(rest.stream().filter(k -> !k.isIdle()).toList(), SHIELDED_IN_USE);
        shields.add(List.copyOf(rest.subList(0, rest.size() / 2)), rest.size());
        return shields.chosen;
    }

    private static final class Shields {
        final Set<ConnectionEntry> chosen = new LinkedHashSet<>();
        /** The other connections, oldest first. */
        final List<ConnectionEntry> rest;

        private final Map<Optional<IpPrefix>, Integer> ofAddress = new HashMap<>();

        Shields(List<ConnectionEntry> all) {
            rest = new ArrayList<>(all);
            rest.sort(OLDEST_FIRST);
        }

        void add(List<ConnectionEntry> candidates, int max) {
            int target = chosen.size() + max;
            for (ConnectionEntry entry : candidates) {
                if (chosen.size() < target
                        && ofAddress.merge(entry.subscriber, 1, Integer::sum) <= SHIELDED_OF_ADDRESS) {
                    chosen.add(entry);
                }
            }
            rest.removeAll(chosen);
        }
    }

    /** Returns the connections whose key is below a bound, ordered by that key. Equal keys keep their order. */
    private static List<ConnectionEntry> lowest(
            List<ConnectionEntry> rest, ToLongFunction<ConnectionEntry> key, long bound) {
        return rest.stream()
                .map(entry -> Map.entry(entry, key.applyAsLong(entry)))
                .filter(keyed -> keyed.getValue() < bound)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the oldest connection of each network group, with the groups in an order that depends on the secret. */
    private List<ConnectionEntry> oldestOfGroups(List<ConnectionEntry> oldestFirst) {
        Map<Optional<IpPrefix>, ConnectionEntry> oldest = new LinkedHashMap<>();
        oldestFirst.forEach(entry -> oldest.putIfAbsent(entry.group, entry));
        return oldest.values().stream()
                .sorted(Comparator.comparingLong((ConnectionEntry k) -> mixed(k.group))
                        .thenComparingLong(k -> k.link))
                .toList();
    }

    /** Hashes the group and the secret with the SplitMix64 finalizer. */
    private long mixed(Optional<IpPrefix> group) {
        long z = secret
                + group.map(prefix ->
                                prefix.address().high() * 31 + prefix.address().low())
                        .orElse(-1L);
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
