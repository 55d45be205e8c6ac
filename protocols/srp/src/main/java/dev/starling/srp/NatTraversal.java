package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.nat.traversal.PunchSchedule;
import dev.starling.nat.traversal.RandomPorts;
import dev.starling.nat.traversal.SocketPool;
import dev.starling.nat.traversal.TraversalStrategy;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.peers.KnownPeer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connects to introduced peers (§6). It executes the steps of an {@link PunchSchedule} with SRP's packets, uses the
 * introducer as the relay, and stops as soon as a direct path is validated. Bursts start immediately and are paced by
 * the send queue's budget for port openers. An attempt continues after the fallback to the relay, because the direct
 * path may still succeed.
 */
final class NatTraversal {
    private static final int ATTEMPTS_MAX = 64;
    private static final int FIRST_POOL_SOCKET = 2;
    private static final byte[] OPENER = {1};

    /**
     * A peer with a connection attempt in progress.
     *
     * @param to the endpoint that the introducer named
     * @param group the group for which the peer is wanted, or null
     */
    private record Introduced(
            Bytes peerId,
            Endpoint to,
            int natBits,
            Bytes introducerId,
            @Nullable GroupId group,
            PunchSchedule attempt) {}

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final SocketPool<SrpEvent> pool;
    private final Map<Bytes, Introduced> attempts = new LinkedHashMap<>(4);
    /** The earliest time at which any attempt has a step. */
    private long nextNs = Env.NEVER;

    NatTraversal(SrpContext context, PingHandler pingHandler) {
        this.context = context;
        this.pingHandler = pingHandler;
        pool = new SocketPool<>(FIRST_POOL_SOCKET, context.config.limits().pool());
    }

    SocketPool<SrpEvent> pool() {
        return pool;
    }

    boolean attempting(Bytes peerId) {
        return attempts.containsKey(peerId);
    }

    /**
     * Starts to connect to a peer at the endpoint that the introducer names.
     *
     * @param group the joined group for which the peer is wanted, or null
     */
    void introduced(Bytes peerId, Endpoint to, int natBits, KnownPeer introducer, @Nullable GroupId group) {
        if (attempts.size() >= ATTEMPTS_MAX) {
            context.reject(SrpRejection.TABLE_FULL, "attempts");
            return;
        }
        TraversalStrategy approach = NatType.approach(context.natBits, natBits);
        boolean burst = approach.isBurst() && context.budget.openBurst(to.ip(), context.now());
        if (burst && approach == TraversalStrategy.MANY_SOCKETS) {
            pool.fill(context.now(), context::out);
        }
        PunchSchedule attempt =
                new PunchSchedule(approach, burst, context.config.timers().introFallback(), context.now());
        Introduced peer = new Introduced(peerId, to, natBits, introducer.id, group, attempt);
        attempts.put(peerId, peer);
        advance(peer);
    }

    long deadlineNs() {
        return Math.min(pool.deadlineNs(), attempts.isEmpty() ? Env.NEVER : nextNs);
    }

    void tick() {
        pool.closeUnused(context.now(), context::out);
        if (context.now() < nextNs) {
            return;
        }
        nextNs = Env.NEVER;
        for (Introduced peer : List.copyOf(attempts.values())) {
            if (peer.attempt().isOver(context.now())) {
                attempts.remove(peer.peerId());
            } else {
                advance(peer);
            }
        }
    }

    private void advance(Introduced peer) {
        for (PunchSchedule.Step step : peer.attempt().due(context.now())) {
            switch (step) {
                case PING -> context.probe(peer.to(), SrpMachine.MAIN, ping(peer));
                case OPEN_PORTS -> openPorts(peer.to().ip());
                case PING_FROM_POOL -> pingFromPool(peer);
                case RELAY -> fallBack(peer);
            }
        }
        nextNs = Math.min(nextNs, peer.attempt().nextNs());
    }

    private SrpPacket ping(Introduced peer) {
        String pingId = pingHandler.expectPong(peer.to(), SrpMachine.MAIN, false);
        return peer.group() == null
                ? pingHandler.connectionPing(pingId)
                : pingHandler.connectionPing(pingId, peer.group());
    }

    private void pingFromPool(Introduced peer) {
        byte[] data = SrpCodec.encode(ping(peer));
        for (int socket : pool.idle()) {
            if (!context.burst(peer.to(), socket, data)) {
                return;
            }
            context.counters.sent(SrpType.PING, data.length);
        }
    }

    /**
     * Handles a port opener that has arrived on a pool socket, which shows that this socket can reach the remote peer.
     */
    void onPortOpener(int socket, Endpoint from) {
        if (!pool.owns(socket)) {
            return;
        }
        for (Introduced peer : List.copyOf(attempts.values())) {
            if (peer.to().equals(from)) {
                context.probe(from, socket, ping(peer));
            }
        }
    }

    /** Sends one byte to each of many random ports, so that the NAT admits datagrams from those ports. */
    private void openPorts(IpAddress ip) {
        RandomPorts ports = new RandomPorts();
        for (int i = 0; i < context.config.limits().openers(); i++) {
            if (!context.burst(new Endpoint(ip, ports.next(context.random())), SrpMachine.MAIN, OPENER)) {
                return;
            }
            context.counters.opener();
        }
    }

    /** Marks the peer as proxied by its introducer until a direct response arrives. */
    private void fallBack(Introduced introduced) {
        KnownPeer introducer = context.peers.get(introduced.introducerId());
        KnownPeer peer = pingHandler.admit(introduced.peerId(), introduced.to(), false);
        if (peer == null) {
            context.reject(SrpRejection.ENOUGH_PEERS, "peer table");
            return;
        }
        if (peer.direct() || introducer == null || !introducer.direct()) {
            return;
        }
        boolean first = !peer.connected();
        context.peers.state(peer, KnownPeer.State.PROXIED);
        peer.proxyId = introducer.id;
        peer.natBits = introduced.natBits();
        peer.lastReceivedNs = context.now();
        if (first) {
            context.emit(new SrpEvent.Connected(
                    peer.id, introduced.to(), NatType.of(introduced.natBits()), SrpEvent.Path.PROXIED));
        }
    }

    /** Ends the attempt once a direct path is validated, and retains its pool socket. */
    void connected(KnownPeer peer) {
        attempts.remove(peer.id);
        if (pool.owns(peer.socket) && !pool.take(peer.socket)) {
            context.reject(SrpRejection.TABLE_FULL, "pool sockets");
        }
    }

    /** Ends the attempt because the peer has refused the connection. */
    void refused(Bytes peerId) {
        attempts.remove(peerId);
    }

    void disconnected(KnownPeer peer) {
        if (pool.owns(peer.socket)) {
            pool.release(peer.socket, context::out);
        }
    }

    void reset() {
        attempts.clear();
    }
}
