package dev.starling.swarm;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for inbound connections before their handshake, including the handshake timeout. The cheapest
 * checks run first.
 */
final class Gate {
    /** An admitted inbound connection that is not authenticated yet. */
    final class Pending extends Alarms.Alarm {
        final long link;
        final Multiaddr remote;
        final Optional<IpAddress> ip;
        final long sinceNs;

        Pending(long link, Multiaddr remote, long nowNs) {
            super(alarms);
            this.link = link;
            this.remote = remote;
            ip = address(remote);
            sinceNs = nowNs;
        }

        /** Returns the network that a single attacker is likely to control: a /24 for IPv4 or a /48 for IPv6. */
        Optional<Prefix> neighbourhood() {
            return ip.map(address -> Prefix.of(address, address.v4() ? 24 : 48));
        }

        @Override
        void due(Env<? super SwarmOutput> env) {
            drop(this, "timeout", "the remote peer did not authenticate in time", env);
        }
    }

    private final SwarmConfig.Inbound config;
    private final Bans bans;
    private final IpCounts ips;
    private final Alarms alarms;
    private final Tally tally;
    /** The pending connections, oldest first. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    Gate(SwarmConfig.Inbound config, Bans bans, IpCounts ips, Alarms alarms, Tally tally) {
        this.config = config;
        this.bans = bans;
        this.ips = ips;
        this.alarms = alarms;
        this.tally = tally;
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
            tally.add("in.refused", refusal.get());
            env.out(new SwarmOutput.Drop(
                    link, refusal.get(), "inbound connection refused: " + refusal.get() + ", from " + remote));
            return;
        }
        pending.put(link, newcomer);
        newcomer.ip.ifPresent(ips::enter);
        alarms.at(newcomer, env.nowNs() + config.pendingNs());
        tally.add("in.admitted");
        env.out(new SwarmOutput.Admit(link));
    }

    private Optional<String> refusal(Pending newcomer, Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        if (newcomer.ip.isPresent()) {
            IpAddress ip = newcomer.ip.get();
            if (bans.banned(ip, nowNs)) {
                return Optional.of("banned");
            }
            Optional<String> refusal = ips.refusal(ip, nowNs);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return pending.size() < config.pendingMax() || pushOut(newcomer, env)
                ? Optional.empty()
                : Optional.of("too-many-pending");
    }

    /**
     * Evicts the oldest pending connection of the network that has the most. It returns false instead if that
     * connection is young and the new one's network has about as many.
     */
    private boolean pushOut(Pending newcomer, Env<? super SwarmOutput> env) {
        Map<Optional<Prefix>, Integer> crowds = new LinkedHashMap<>();
        pending.values().forEach(p -> crowds.merge(p.neighbourhood(), 1, Integer::sum));
        Optional<Pending> oldest = pending.values().stream()
                .max(Comparator.comparingInt((Pending p) -> crowds.getOrDefault(p.neighbourhood(), 0))
                        .thenComparing(Comparator.comparingLong((Pending p) -> p.sinceNs)
                                .reversed())
                        .thenComparing(
                                Comparator.comparingLong((Pending p) -> p.link).reversed()));
        if (oldest.isEmpty()) {
            return false;
        }
        int crowd = crowds.getOrDefault(oldest.get().neighbourhood(), 0);
        boolean lonelier = crowds.getOrDefault(newcomer.neighbourhood(), 0) + 1 < crowd;
        if (!lonelier && newcomer.sinceNs - oldest.get().sinceNs < config.youngNs()) {
            return false;
        }
        drop(oldest.get(), "pushed-out", "evicted because too many inbound connections are pending", env);
        return true;
    }

    @Nullable
    Pending get(long link) {
        return pending.get(link);
    }

    /** Removes a pending connection. If it becomes established, it continues to count for its IP address. */
    void remove(Pending gone, boolean kept) {
        pending.remove(gone.link);
        alarms.at(gone, Env.NEVER);
        if (!kept) {
            gone.ip.ifPresent(ips::leave);
        }
    }

    void drop(Pending who, String code, String reason, Env<? super SwarmOutput> env) {
        remove(who, false);
        tally.add("in.dropped", code);
        env.out(new SwarmOutput.Drop(who.link, code, reason));
    }

    /** Drops the pending connections whose addresses have been banned. */
    void dropBanned(Env<? super SwarmOutput> env) {
        for (Pending who : java.util.List.copyOf(pending.values())) {
            if (who.ip.isPresent() && bans.banned(who.ip.get(), env.nowNs())) {
                drop(who, "banned", who.remote + " is banned", env);
            }
        }
    }

    int size() {
        return pending.size();
    }
}
