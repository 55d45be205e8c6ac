package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.core.util.CloseCode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for inbound connections before their handshake, including the handshake timeout. The cheapest
 * checks run first.
 */
final class InboundGate {
    /** An admitted inbound connection that is not authenticated yet. */
    final class Pending extends TimerQueue.Timer {
        final long link;
        final Multiaddr remote;
        final Optional<IpAddress> ip;
        /** The network that a single attacker is likely to control: a /24 for IPv4 or a /48 for IPv6. */
        final Optional<IpPrefix> network;

        final long sinceNs;

        Pending(long link, Multiaddr remote, long nowNs) {
            super(timers);
            this.link = link;
            this.remote = remote;
            ip = address(remote);
            network = ip.map(address -> IpPrefix.of(address, address.v4() ? 24 : 48));
            sinceNs = nowNs;
        }

        @Override
        void onDeadline(Env<? super SwarmOutput> env) {
            drop(this, "timeout", "the remote peer did not authenticate in time", env);
        }
    }

    private final SwarmConfig.Inbound config;
    private final BanList bans;
    private final InboundIpLimiter ips;
    private final TimerQueue timers;
    private final SwarmCounters counters;
    /** The pending connections, oldest first. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();
    /** The same connections by network. */
    private final Map<Optional<IpPrefix>, SequencedSet<Pending>> byNetwork = new LinkedHashMap<>();

    InboundGate(
            SwarmConfig.Inbound config, BanList bans, InboundIpLimiter ips, TimerQueue timers, SwarmCounters counters) {
        this.config = config;
        this.bans = bans;
        this.ips = ips;
        this.timers = timers;
        this.counters = counters;
    }

    /** Returns the remote IP address, or empty for a relayed connection, where the address is only the relay's. */
    static Optional<IpAddress> address(Multiaddr remote) {
        return remote.has(MultiaddrProtocol.P2P_CIRCUIT)
                ? Optional.empty()
                : remote.endpoint().map(Endpoint::ip);
    }

    void incoming(long link, Multiaddr remote, Env<? super SwarmOutput> env) {
        Pending newcomer = new Pending(link, remote, env.nowNs());
        Optional<String> refusal = refusal(newcomer, env);
        if (refusal.isPresent()) {
            counters.add("in.refused", refusal.get());
            env.out(new SwarmOutput.Drop(
                    link, refusal.get(), "inbound connection refused: " + refusal.get() + ", from " + remote));
            return;
        }
        pending.put(link, newcomer);
        byNetwork
                .computeIfAbsent(newcomer.network, first -> new LinkedHashSet<>())
                .add(newcomer);
        newcomer.ip.ifPresent(ips::onOpened);
        timers.schedule(newcomer, env.nowNs() + config.upgradeTimeoutNs());
        counters.add("in.admitted");
        env.out(new SwarmOutput.Admit(link));
    }

    private Optional<String> refusal(Pending newcomer, Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        if (newcomer.ip.isPresent()) {
            IpAddress ip = newcomer.ip.get();
            if (bans.isBanned(ip, nowNs)) {
                return Optional.of("banned");
            }
            Optional<String> refusal = ips.refusal(ip, nowNs);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return pending.size() < config.pendingMax() || evictPending(newcomer, env)
                ? Optional.empty()
                : Optional.of(CloseCode.TOO_MANY_PENDING.code);
    }

    /**
     * Evicts the oldest pending connection of the network that has the most. It returns false instead if that
     * connection is young and the new one's network has about as many.
     */
    private boolean evictPending(Pending newcomer, Env<? super SwarmOutput> env) {
        Optional<SequencedSet<Pending>> largest = byNetwork.values().stream()
                .min(Comparator.comparingInt((SequencedSet<Pending> network) -> -network.size())
                        .thenComparingLong(network -> network.getFirst().sinceNs)
                        .thenComparingLong(network -> network.getFirst().link));
        if (largest.isEmpty()) {
            return false;
        }
        Pending oldest = largest.get().getFirst();
        SequencedSet<Pending> own = byNetwork.get(newcomer.network);
        boolean lessCrowded = (own == null ? 0 : own.size()) + 1 < largest.get().size();
        if (!lessCrowded && newcomer.sinceNs - oldest.sinceNs < config.evictionGraceNs()) {
            return false;
        }
        drop(oldest, CloseCode.PUSHED_OUT.code, "evicted because too many inbound connections are pending", env);
        return true;
    }

    @Nullable
    Pending get(long link) {
        return pending.get(link);
    }

    /** Removes a pending connection. If it becomes established, it continues to count for its IP address. */
    void remove(Pending removed, boolean established) {
        pending.remove(removed.link);
        byNetwork.computeIfPresent(
                removed.network, (network, all) -> all.remove(removed) && all.isEmpty() ? null : all);
        timers.schedule(removed, Env.NEVER);
        if (!established) {
            removed.ip.ifPresent(ips::onClosed);
        }
    }

    void drop(Pending connection, String code, String reason, Env<? super SwarmOutput> env) {
        remove(connection, false);
        counters.add("in.dropped", code);
        env.out(new SwarmOutput.Drop(connection.link, code, reason));
    }

    /** Drops the pending connections whose addresses have been banned. */
    void dropBanned(Env<? super SwarmOutput> env) {
        for (Pending connection : java.util.List.copyOf(pending.values())) {
            if (connection.ip.isPresent() && bans.isBanned(connection.ip.get(), env.nowNs())) {
                drop(connection, "banned", connection.remote + " is banned", env);
            }
        }
    }

    int size() {
        return pending.size();
    }
}
