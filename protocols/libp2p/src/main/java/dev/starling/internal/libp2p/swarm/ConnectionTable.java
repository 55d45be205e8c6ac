package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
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
final class ConnectionTable {
    /** The limits on {@linkplain #setSpareTest spare} connections, which are those of a peer that serves nobody. */
    private static final SwarmConfig.Connections SPARE = SwarmConfig.STRICT.connections();

    private final PeerId self;
    private final SwarmConfig.Connections config;
    private final DefaultPeerBook peerStore;
    private final PeerTags tags;
    private final InboundIpLimiter ips;
    private final TimerQueue timers;
    private final SwarmCounters counters;
    /** The connections, oldest first. */
    private final Map<Long, ConnectionEntry> byLink = new LinkedHashMap<>();

    private final Map<PeerId, List<ConnectionEntry>> byPeer = new LinkedHashMap<>();
    private final List<TrimTimer> trimTimers;
    private LongPredicate spare = link -> false;
    private @Nullable EvictionPolicy eviction;
    private int inbound;

    ConnectionTable(
            PeerId self,
            SwarmConfig.Connections config,
            DefaultPeerBook peerStore,
            PeerTags tags,
            InboundIpLimiter ips,
            TimerQueue timers,
            SwarmCounters counters) {
        this.self = self;
        this.config = config;
        this.peerStore = peerStore;
        this.tags = tags;
        this.ips = ips;
        this.timers = timers;
        this.counters = counters;
        trimTimers = List.of(
                new TrimTimer(/* outbound= */ false, /* onlySpare= */ true),
                new TrimTimer(/* outbound= */ true, /* onlySpare= */ true),
                new TrimTimer(/* outbound= */ false, /* onlySpare= */ false),
                new TrimTimer(/* outbound= */ true, /* onlySpare= */ false));
    }

    void setSpareTest(LongPredicate test) {
        spare = test;
    }

    private boolean isSpare(ConnectionEntry entry) {
        return spare.test(entry.link) && !tags.isValued(entry.peer);
    }

    /** The timer for one pair of watermarks. It is scheduled while its direction is above the high one. */
    private final class TrimTimer extends TimerQueue.Timer {
        private final boolean outbound;
        private final boolean onlySpare;
        private final SwarmConfig.Watermarks marks;
        private long lastNs = Long.MIN_VALUE / 2;

        TrimTimer(boolean outbound, boolean onlySpare) {
            super(timers);
            this.outbound = outbound;
            this.onlySpare = onlySpare;
            SwarmConfig.Trimming trimming = (onlySpare ? SPARE : config).trimming();
            marks = outbound ? trimming.outbound() : trimming.inbound();
        }

        private int total() {
            return outbound ? count() - inbound : inbound;
        }

        /** Checks the watermark. This runs after each input, so it must be cheap when there is nothing to trim. */
        void watch(Env<? super SwarmOutput> env) {
            if (total() <= marks.high()) {
                timers.schedule(this, Env.NEVER);
            } else if (atNs() == Env.NEVER) {
                onDeadline(env);
            }
        }

        @Override
        void onDeadline(Env<? super SwarmOutput> env) {
            long nowNs = env.nowNs();
            SwarmConfig.Trimming trimming = (onlySpare ? SPARE : config).trimming();
            List<ConnectionEntry> oldestFirst = byLink.values().stream()
                    .filter(entry -> entry.outbound == outbound && (!onlySpare || isSpare(entry)))
                    .toList();
            if (oldestFirst.size() > marks.high()) {
                long graceEndNs = oldestFirst.get(marks.high()).sinceNs + trimming.graceNs();
                long dueNs = Math.max(graceEndNs, lastNs + trimming.silenceNs());
                if (dueNs > nowNs) {
                    timers.schedule(this, dueNs);
                    return;
                }
                lastNs = nowNs;
                trim(
                        oldestFirst.stream()
                                .filter(entry -> entry.sinceNs + trimming.graceNs() <= nowNs)
                                .toList(),
                        env);
            }
            // Connections that are in use, protected or shielded now may become eligible later.
            timers.schedule(this, total() > marks.high() ? nowNs + trimming.silenceNs() : Env.NEVER);
        }

        private void trim(List<ConnectionEntry> settled, Env<? super SwarmOutput> env) {
            List<ConnectionEntry> victims = eviction(env).order(settled, marks.low()).stream()
                    .filter(entry -> onlySpare || entry.mayYield())
                    .limit(settled.size() - marks.low())
                    .toList();
            for (ConnectionEntry entry : victims) {
                drop(
                        entry,
                        CloseCode.TRIMMED.code,
                        "the number of connections exceeded the high watermark, and this one had a low priority",
                        env);
            }
        }
    }

    // ---- lookup

    @Nullable
    ConnectionEntry get(long link) {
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
    Optional<ConnectionEntry> best(PeerId peer) {
        return byPeer.getOrDefault(peer, List.of()).stream()
                .filter(entry -> !entry.leaving)
                .min(byPreference());
    }

    private Comparator<ConnectionEntry> byPreference() {
        return Comparator.comparing((ConnectionEntry k) -> k.relayed)
                .thenComparing(k -> !dialedBySmaller(k))
                .thenComparing(Comparator.comparingLong((ConnectionEntry k) -> k.sinceNs)
                        .reversed())
                .thenComparing(
                        Comparator.comparingLong((ConnectionEntry k) -> k.link).reversed());
    }

    private boolean dialedBySmaller(ConnectionEntry entry) {
        return entry.outbound == self.compareTo(entry.peer) < 0;
    }

    // ---- admission

    /**
     * Admits a connection, evicting another one if necessary.
     *
     * @return empty on success, or the code for the refusal; in that case the connection was not added, and the caller
     *     must drop the link
     */
    Optional<String> admit(ConnectionEntry.Origin origin, Env<? super SwarmOutput> env) {
        ConnectionEntry newcomer = new ConnectionEntry(origin, this, timers, env.nowNs());
        Optional<ConnectionEntry> replaced = Optional.empty();
        if (byPeer.getOrDefault(newcomer.peer, List.of()).size() >= config.perPeerMax()) {
            replaced = victimOfPeer(newcomer, env.nowNs());
            if (replaced.isEmpty()) {
                return Optional.of(CloseCode.TOO_MANY_OF_PEER.code);
            }
        }
        boolean swapped = replaced.isPresent() && replaced.get().outbound == newcomer.outbound;
        if (!swapped && !makeRoom(newcomer, env)) {
            return Optional.of(CloseCode.TOO_MANY.code);
        }
        boolean first = !connected(newcomer.peer);
        // The eviction may already have removed the connection that was to be replaced.
        replaced.filter(entry -> byLink.containsKey(entry.link)).ifPresent(entry -> {
            report(entry, "duplicate", "replaced by another connection to the same peer", env);
            unlink(entry);
        });
        add(newcomer, env);
        if (first) {
            peerStore.connected(newcomer.peer, newcomer.ip, env.nowNs());
            env.out(new SwarmOutput.Presence(newcomer.peer, true));
        }
        scheduleDuplicates(newcomer.peer);
        return Optional.empty();
    }

    private void add(ConnectionEntry newcomer, Env<? super SwarmOutput> env) {
        byLink.put(newcomer.link, newcomer);
        byPeer.computeIfAbsent(newcomer.peer, p -> new ArrayList<>(1)).add(newcomer);
        inbound += newcomer.outbound ? 0 : 1;
        counters.add(newcomer.outbound ? "kept.out" : "kept.in");
        env.out(new SwarmOutput.Keep(newcomer.link, newcomer.peer, newcomer.outbound));
    }

    /**
     * Selects the connection to replace when a peer is at its limit: an old idle one, or else the least preferred one.
     * Both ends make the same choice.
     */
    private Optional<ConnectionEntry> victimOfPeer(ConnectionEntry newcomer, long nowNs) {
        List<ConnectionEntry> existing = byPeer.getOrDefault(newcomer.peer, List.of());
        long oldNs = nowNs - config.trimming().graceNs();
        Optional<ConnectionEntry> stale = existing.stream()
                .filter(k -> k.isIdle() && k.sinceNs <= oldNs)
                .min(Comparator.comparingLong(k -> k.idleSinceNs()));
        return stale.or(() -> existing.stream()
                .filter(k -> dialedBySmaller(newcomer) && !dialedBySmaller(k))
                .max(Comparator.comparingLong((ConnectionEntry k) -> k.sinceNs).thenComparingLong(k -> k.link)));
    }

    private boolean makeRoom(ConnectionEntry newcomer, Env<? super SwarmOutput> env) {
        if (newcomer.outbound) {
            if (count() - inbound >= Math.min(SPARE.outMax(), config.outMax())) {
                evictSpareOutbound(env);
            }
            return (count() - inbound < config.outMax() || evictOutbound(env))
                    && (count() < config.max() || evictInbound(newcomer, env) || evictOutbound(env));
        }
        return (inbound < config.inMax() && count() < config.max())
                || (config.inMax() > 0 && evictInbound(newcomer, env) && count() < config.max());
    }

    /** Returns whether a new outbound connection could be admitted. */
    boolean hasRoomOutbound(Env<? super SwarmOutput> env) {
        return config.outMax() > 0
                && (count() - inbound < config.outMax()
                        || eviction(env).victimForOutbound(byLink.values()).isPresent());
    }

    /** Evicts a spare connection if there are too many of them, or if an outbound connection has to go anyway. */
    private void evictSpareOutbound(Env<? super SwarmOutput> env) {
        List<ConnectionEntry> candidates = byLink.values().stream()
                .filter(entry -> entry.outbound && isSpare(entry))
                .toList();
        if (candidates.size() >= SPARE.outMax() || count() - inbound >= config.outMax()) {
            evict(eviction(env).victimForOutbound(candidates), env);
        }
    }

    private boolean evictOutbound(Env<? super SwarmOutput> env) {
        return evict(eviction(env).victimForOutbound(byLink.values()), env);
    }

    private boolean evictInbound(ConnectionEntry newcomer, Env<? super SwarmOutput> env) {
        long settledNs = env.nowNs() - config.trimming().graceNs();
        return evict(eviction(env).victimForInbound(byLink.values(), newcomer, settledNs), env);
    }

    private boolean evict(Optional<ConnectionEntry> victim, Env<? super SwarmOutput> env) {
        victim.ifPresent(
                entry -> drop(entry, CloseCode.EVICTED.code, "evicted to make room for another connection", env));
        return victim.isPresent();
    }

    private EvictionPolicy eviction(Env<? super SwarmOutput> env) {
        if (eviction == null) {
            eviction = new EvictionPolicy(
                    tags,
                    peer -> peerStore.latencyNs(peer).orElse(Long.MAX_VALUE),
                    env.random().nextLong());
        }
        return eviction;
    }

    // ---- established connections

    void setStreamCount(long link, int count, Env<? super SwarmOutput> env) {
        ConnectionEntry entry = byLink.get(link);
        if (entry != null) {
            entry.setStreamCount(count, env.nowNs());
            scheduleDuplicates(entry.peer);
        }
    }

    void markExpendable(long link) {
        ConnectionEntry entry = byLink.get(link);
        if (entry != null) {
            entry.markExpendable();
        }
    }

    void setSuperseded(long link, boolean superseded) {
        ConnectionEntry entry = byLink.get(link);
        if (entry != null) {
            entry.superseded = superseded;
        }
    }

    void markLeaving(long link) {
        ConnectionEntry entry = byLink.get(link);
        if (entry != null && !entry.leaving) {
            entry.leaving = true;
            scheduleDuplicates(entry.peer);
        }
    }

    /** Schedules the closing of the peer's redundant connections. */
    private void scheduleDuplicates(PeerId peer) {
        List<ConnectionEntry> existing = byPeer.getOrDefault(peer, List.of());
        boolean hasPreferred = false;
        boolean direct = false;
        for (ConnectionEntry entry : existing) {
            if (!entry.relayed && !entry.leaving && !entry.superseded) {
                direct = true;
                hasPreferred |= dialedBySmaller(entry);
            }
        }
        for (ConnectionEntry entry : existing) {
            boolean relay = entry.relayed && direct;
            boolean duplicate = hasPreferred && !entry.additional && !dialedBySmaller(entry);
            boolean redundant = (relay || duplicate) && entry.outbound && entry.isIdle();
            timers.schedule(entry, redundant ? entry.idleSinceNs() + config.duplicateIdleNs() : Env.NEVER);
        }
    }

    void closeRedundant(ConnectionEntry entry, Env<? super SwarmOutput> env) {
        drop(entry, "duplicate", "another connection with the same peer is used instead", env);
    }

    /** Trims the connections above the watermarks. It is called at the end of each input. */
    void trim(Env<? super SwarmOutput> env) {
        for (TrimTimer timer : trimTimers) {
            timer.watch(env);
        }
    }

    // ---- removal

    /**
     * Removes a connection that has ended.
     *
     * @return whether the connection was in the table
     */
    boolean onClosed(long link, Env<? super SwarmOutput> env) {
        ConnectionEntry entry = byLink.get(link);
        if (entry != null) {
            remove(entry, env);
        }
        return entry != null;
    }

    void drop(ConnectionEntry entry, String code, String reason, Env<? super SwarmOutput> env) {
        report(entry, code, reason, env);
        remove(entry, env);
    }

    private void report(ConnectionEntry entry, String code, String reason, Env<? super SwarmOutput> env) {
        counters.add("dropped", code);
        env.out(new SwarmOutput.Drop(entry.link, code, reason));
    }

    void dropAll(Predicate<ConnectionEntry> which, String code, String reason, Env<? super SwarmOutput> env) {
        for (ConnectionEntry entry : List.copyOf(byLink.values())) {
            if (which.test(entry)) {
                drop(entry, code, reason, env);
            }
        }
    }

    private void remove(ConnectionEntry entry, Env<? super SwarmOutput> env) {
        unlink(entry);
        if (connected(entry.peer)) {
            scheduleDuplicates(entry.peer);
        } else {
            peerStore.disconnected(entry.peer, env.nowNs());
            env.out(new SwarmOutput.Presence(entry.peer, false));
        }
    }

    private void unlink(ConnectionEntry entry) {
        byLink.remove(entry.link);
        timers.schedule(entry, Env.NEVER);
        if (!entry.outbound) {
            inbound--;
            entry.ip.ifPresent(ips::onClosed);
        }
        byPeer.computeIfPresent(entry.peer, (peer, all) -> {
            all.remove(entry);
            return all.isEmpty() ? null : all;
        });
    }
}
