package dev.starling.swarm;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.peerstore.PeerBook;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of established connections. It enforces the connection limits and closes duplicates.
 *
 * <p>A peer may have several connections. The best one is chosen by criteria that both ends know: direct before
 * relayed, then those dialed by the peer with the smaller id, then the youngest. After a simultaneous dial, both ends
 * therefore use the same connection. Only the dialer of the other connection closes it once it is idle, so the two are
 * never both closed.
 */
final class Connections {
    private final PeerId self;
    private final SwarmConfig.Connections config;
    private final PeerBook book;
    private final Regard regard;
    private final IpCounts ips;
    private final Alarms alarms;
    private final Tally tally;
    private final Map<Long, Kept> byLink = new LinkedHashMap<>();
    private final Map<PeerId, List<Kept>> byPeer = new LinkedHashMap<>();
    private final Trim trimInbound;
    private final Trim trimOutbound;
    private @Nullable Eviction eviction;
    private int inbound;

    Connections(
            PeerId self,
            SwarmConfig.Connections config,
            PeerBook book,
            Regard regard,
            IpCounts ips,
            Alarms alarms,
            Tally tally) {
        this.self = self;
        this.config = config;
        this.book = book;
        this.regard = regard;
        this.ips = ips;
        this.alarms = alarms;
        this.tally = tally;
        trimInbound = new Trim(false);
        trimOutbound = new Trim(true);
    }

    /** The trimming timer of one direction. It is scheduled while that direction is above its high watermark. */
    private final class Trim extends Alarms.Alarm {
        private final boolean outbound;
        private final SwarmConfig.Marks marks;
        private long lastNs = Long.MIN_VALUE / 2;

        Trim(boolean outbound) {
            super(alarms);
            this.outbound = outbound;
            marks = outbound ? config.trimming().outbound() : config.trimming().inbound();
        }

        private int total() {
            return outbound ? count() - inbound : inbound;
        }

        /** Checks the watermark. This runs after each input, so it must be cheap when there is nothing to trim. */
        void watch(Env<? super SwarmOutput> env) {
            if (total() <= marks.high()) {
                alarms.at(this, Env.NEVER);
            } else if (atNs() == Env.NEVER) {
                due(env);
            }
        }

        @Override
        void due(Env<? super SwarmOutput> env) {
            long nowNs = env.nowNs();
            if (total() <= marks.high()) {
                return;
            }
            List<Kept> oldestFirst = byLink.values().stream()
                    .filter(kept -> kept.outbound == outbound)
                    .sorted(Comparator.comparingLong(kept -> kept.sinceNs))
                    .toList();
            SwarmConfig.Trimming trimming = config.trimming();
            long ripeNs = oldestFirst.get(marks.high()).sinceNs + trimming.graceNs();
            long dueNs = Math.max(ripeNs, lastNs + trimming.silenceNs());
            if (dueNs > nowNs) {
                alarms.at(this, dueNs);
                return;
            }
            lastNs = nowNs;
            List<Kept> settled = oldestFirst.stream()
                    .filter(kept -> kept.sinceNs + trimming.graceNs() <= nowNs)
                    .toList();
            List<Kept> order = eviction(env).order(settled, marks.low());
            for (Kept kept : order.subList(0, Math.min(settled.size() - marks.low(), order.size()))) {
                drop(
                        kept,
                        "trimmed",
                        "the number of connections exceeded the high watermark, and this one had a low priority",
                        env);
            }
            // Connections that are protected or shielded now may become eligible later.
            alarms.at(this, total() > marks.high() ? nowNs + trimming.silenceNs() : Env.NEVER);
        }
    }

    // ---- lookup

    @Nullable
    Kept get(long link) {
        return byLink.get(link);
    }

    int count() {
        return byLink.size();
    }

    int inbound() {
        return inbound;
    }

    int peers() {
        return byPeer.size();
    }

    /** Returns the total number of entries in all tables. */
    int size() {
        return byLink.size() + byPeer.size() + ips.size();
    }

    boolean connected(PeerId peer) {
        return byPeer.containsKey(peer);
    }

    /** Returns the preferred connection to a peer. */
    Optional<Kept> best(PeerId peer) {
        return byPeer.getOrDefault(peer, List.of()).stream()
                .filter(kept -> !kept.leaving)
                .min(byPreference());
    }

    private Comparator<Kept> byPreference() {
        return Comparator.comparing((Kept k) -> k.relayed)
                .thenComparing(k -> !dialedBySmaller(k))
                .thenComparing(Comparator.comparingLong((Kept k) -> k.sinceNs).reversed())
                .thenComparing(Comparator.comparingLong((Kept k) -> k.link).reversed());
    }

    private boolean dialedBySmaller(Kept kept) {
        return kept.outbound == self.compareTo(kept.peer) < 0;
    }

    // ---- admission

    /**
     * Admits a connection, evicting another one if necessary.
     *
     * @return empty on success, or the code for the refusal; in that case the connection was not added, and the caller
     *     must drop the link
     */
    Optional<String> keep(Kept.Origin origin, Env<? super SwarmOutput> env) {
        Kept newcomer = new Kept(origin, this, alarms, env.nowNs());
        Optional<Kept> replaced = Optional.empty();
        if (byPeer.getOrDefault(newcomer.peer, List.of()).size() >= config.perPeerMax()) {
            replaced = leastOfPeer(newcomer, env.nowNs());
            if (replaced.isEmpty()) {
                return Optional.of("too-many-of-peer");
            }
        }
        boolean swapped = replaced.isPresent() && replaced.get().outbound == newcomer.outbound;
        if (!swapped && !room(newcomer, env)) {
            return Optional.of("too-many");
        }
        boolean first = !connected(newcomer.peer);
        // The eviction may already have removed the connection that was to be replaced.
        replaced.filter(kept -> byLink.containsKey(kept.link)).ifPresent(kept -> {
            report(kept, "duplicate", "replaced by another connection to the same peer", env);
            unlink(kept);
        });
        add(newcomer, env);
        if (first) {
            book.connected(newcomer.peer, newcomer.ip, env.nowNs());
            env.out(new SwarmOutput.Presence(newcomer.peer, true));
        }
        settle(newcomer.peer);
        return Optional.empty();
    }

    private void add(Kept newcomer, Env<? super SwarmOutput> env) {
        byLink.put(newcomer.link, newcomer);
        byPeer.computeIfAbsent(newcomer.peer, p -> new ArrayList<>(1)).add(newcomer);
        inbound += newcomer.outbound ? 0 : 1;
        tally.add(newcomer.outbound ? "kept.out" : "kept.in");
        env.out(new SwarmOutput.Keep(newcomer.link, newcomer.peer, newcomer.outbound));
    }

    /**
     * Selects the connection to replace when a peer is at its limit: an old idle one, or else the least preferred one.
     * Both ends make the same choice.
     */
    private Optional<Kept> leastOfPeer(Kept newcomer, long nowNs) {
        List<Kept> present = byPeer.getOrDefault(newcomer.peer, List.of());
        long oldNs = nowNs - config.trimming().graceNs();
        Optional<Kept> stale = present.stream()
                .filter(k -> k.idle() && k.sinceNs <= oldNs)
                .min(Comparator.comparingLong(k -> k.idleSinceNs()));
        return stale.or(() -> present.stream()
                .filter(k -> dialedBySmaller(newcomer) && !dialedBySmaller(k))
                .max(Comparator.comparingLong((Kept k) -> k.sinceNs).thenComparingLong(k -> k.link)));
    }

    private boolean room(Kept newcomer, Env<? super SwarmOutput> env) {
        if (newcomer.outbound) {
            return (count() - inbound < config.outMax() || evictOutbound(env))
                    && (count() < config.max() || evictInbound(env) || evictOutbound(env));
        }
        return (inbound < config.inMax() && count() < config.max())
                || (config.inMax() > 0 && evictInbound(env) && count() < config.max());
    }

    /** Returns whether a new outbound connection could be admitted. */
    boolean roomOutbound(Env<? super SwarmOutput> env) {
        return config.outMax() > 0
                && (count() - inbound < config.outMax() || idleOutbound(env).isPresent());
    }

    /** Returns the least valuable idle outbound connection, if there is one. */
    private Optional<Kept> idleOutbound(Env<? super SwarmOutput> env) {
        List<Kept> idle =
                byLink.values().stream().filter(k -> k.outbound && k.idle()).toList();
        return eviction(env).order(idle, 0).stream().findFirst();
    }

    private boolean evictOutbound(Env<? super SwarmOutput> env) {
        Optional<Kept> victim = idleOutbound(env);
        victim.ifPresent(kept -> drop(kept, "evicted", "evicted to make room for another connection", env));
        return victim.isPresent();
    }

    private boolean evictInbound(Env<? super SwarmOutput> env) {
        Optional<Kept> victim = eviction(env).forInbound(byLink.values());
        victim.ifPresent(kept -> drop(kept, "evicted", "evicted to make room for another connection", env));
        return victim.isPresent();
    }

    private Eviction eviction(Env<? super SwarmOutput> env) {
        if (eviction == null) {
            eviction = new Eviction(
                    regard,
                    peer -> book.latencyNs(peer).orElse(Long.MAX_VALUE),
                    env.random().nextLong());
        }
        return eviction;
    }

    // ---- established connections

    void streams(long link, int count, Env<? super SwarmOutput> env) {
        Kept kept = byLink.get(link);
        if (kept != null) {
            kept.streams(count, env.nowNs());
            settle(kept.peer);
        }
    }

    void leaving(long link) {
        Kept kept = byLink.get(link);
        if (kept != null && !kept.leaving) {
            kept.leaving = true;
            settle(kept.peer);
        }
    }

    /** Schedules the closing of the peer's redundant connections. */
    private void settle(PeerId peer) {
        List<Kept> present = byPeer.getOrDefault(peer, List.of());
        boolean othersDo = present.stream().anyMatch(k -> dialedBySmaller(k) && !k.relayed && !k.leaving);
        boolean direct = present.stream().anyMatch(k -> !k.relayed && !k.leaving);
        for (Kept kept : present) {
            boolean relay = kept.relayed && direct;
            boolean duplicate = othersDo && !kept.anew && !dialedBySmaller(kept);
            boolean superfluous = (relay || duplicate) && kept.outbound && kept.idle();
            alarms.at(kept, superfluous ? kept.idleSinceNs() + config.duplicateIdleNs() : Env.NEVER);
        }
    }

    void superfluous(Kept kept, Env<? super SwarmOutput> env) {
        drop(kept, "duplicate", "another connection with the same peer is used instead", env);
    }

    /** Trims the connections above the watermarks. It is called at the end of each input. */
    void trim(Env<? super SwarmOutput> env) {
        trimInbound.watch(env);
        trimOutbound.watch(env);
    }

    // ---- removal

    /**
     * Removes a connection that has ended.
     *
     * @return whether the connection was in the table
     */
    boolean gone(long link, Env<? super SwarmOutput> env) {
        Kept kept = byLink.get(link);
        if (kept != null) {
            remove(kept, env);
        }
        return kept != null;
    }

    void drop(Kept kept, String code, String reason, Env<? super SwarmOutput> env) {
        report(kept, code, reason, env);
        remove(kept, env);
    }

    private void report(Kept kept, String code, String reason, Env<? super SwarmOutput> env) {
        tally.add("dropped", code);
        env.out(new SwarmOutput.Drop(kept.link, code, reason));
    }

    void dropAll(Predicate<Kept> which, String code, String reason, Env<? super SwarmOutput> env) {
        for (Kept kept : List.copyOf(byLink.values())) {
            if (which.test(kept)) {
                drop(kept, code, reason, env);
            }
        }
    }

    private void remove(Kept kept, Env<? super SwarmOutput> env) {
        unlink(kept);
        if (connected(kept.peer)) {
            settle(kept.peer);
        } else {
            book.disconnected(kept.peer, env.nowNs());
            env.out(new SwarmOutput.Presence(kept.peer, false));
        }
    }

    private void unlink(Kept kept) {
        byLink.remove(kept.link);
        alarms.at(kept, Env.NEVER);
        if (!kept.outbound) {
            inbound--;
            kept.ip.ifPresent(ips::leave);
        }
        byPeer.computeIfPresent(kept.peer, (peer, all) -> {
            all.remove(kept);
            return all.isEmpty() ? null : all;
        });
    }
}
