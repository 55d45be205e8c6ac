package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.traversal.PunchSchedule;
import dev.starling.internal.nat.traversal.RandomPorts;
import dev.starling.internal.nat.traversal.SocketPool;
import dev.starling.internal.nat.traversal.TraversalStrategy;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.KnownPeer;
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
     * What an INTRO states about a peer.
     *
     * @param to the endpoint that the introducer named
     * @param group the joined group for which the peer is wanted, or null
     * @param listed whether the introducer serves the peer's list of groups (§22)
     */
    record Introduction(
            Bytes peerId,
            Endpoint to,
            int natBits,
            Bytes introducerId,
            @Nullable GroupId group,
            boolean listed) {}

    /** A connection attempt in progress. */
    private static final class Attempt {
        static final int UNDECIDED = -1;

        final Introduction peer;
        final PunchSchedule schedule;
        int socket = UNDECIDED;

        Attempt(Introduction peer, PunchSchedule schedule) {
            this.peer = peer;
            this.schedule = schedule;
        }
    }

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final SocketPool<SrpEvent> pool;
    private final Map<Bytes, Attempt> attempts = new LinkedHashMap<>(4);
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

    /** Starts to connect to an introduced peer, unless an attempt is in progress. */
    void introduced(Introduction peer) {
        if (attempts.containsKey(peer.peerId())) {
            proxyIfOnlyMember(peer);
            return;
        }
        if (attempts.size() >= ATTEMPTS_MAX) {
            context.reject(SrpRejection.TABLE_FULL, "attempts");
            context.reached(SrpLimit.CONNECTION_ATTEMPTS, ATTEMPTS_MAX);
            return;
        }
        TraversalStrategy approach = NatType.approach(context.natBits, peer.natBits());
        boolean burst = approach.isBurst() && context.budget.openBurst(peer.to().ip(), context.now());
        if (burst && approach == TraversalStrategy.MANY_SOCKETS) {
            pool.fill(context.now(), context::out);
        }
        Attempt attempt = new Attempt(
                peer, new PunchSchedule(approach, burst, context.config.timers().introFallback(), context.now()));
        attempts.put(peer.peerId(), attempt);
        advance(attempt);
    }

    /**
     * Reaches the only known member of a group through its introducer, and returns whether it does. A peer with hundreds of groups thus
     * has a member in each, although it cannot keep as many direct connections.
     */
    boolean proxyIfOnlyMember(Introduction peer) {
        GroupId group = peer.group();
        boolean needed = peer.listed() && group != null && pingHandler.memberships.lacksMembers(group);
        if (needed) {
            fallBack(peer);
        }
        return needed;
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
        for (Attempt attempt : List.copyOf(attempts.values())) {
            if (attempt.schedule.isOver(context.now())) {
                attempts.remove(attempt.peer.peerId());
            } else {
                advance(attempt);
            }
        }
    }

    private void advance(Attempt attempt) {
        Introduction peer = attempt.peer;
        for (PunchSchedule.Step step : attempt.schedule.due(context.now())) {
            switch (step) {
                case PING -> context.probe(peer.to(), SrpMachine.MAIN, ping(peer));
                case OPEN_PORTS -> openPorts(peer.to().ip());
                case PING_FROM_POOL -> pingFromPool(peer);
                case RELAY -> fallBack(peer);
            }
        }
        nextNs = Math.min(nextNs, attempt.schedule.nextNs());
    }

    private SrpPacket ping(Introduction peer) {
        String pingId = pingHandler.expectPong(peer.to(), SrpMachine.MAIN, false);
        return peer.group() == null
                ? pingHandler.connectionPing(pingId)
                : pingHandler.connectionPing(pingId, peer.group());
    }

    private void pingFromPool(Introduction peer) {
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
        for (Attempt attempt : List.copyOf(attempts.values())) {
            if (attempt.peer.to().equals(from)) {
                context.probe(from, socket, ping(attempt.peer));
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
    private void fallBack(Introduction introduced) {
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
        if (introduced.listed()) {
            pingHandler.memberships.lists.fetch(peer);
        }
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

    /**
     * Returns whether a datagram has arrived on the one socket that this peer uses for its sender. Several sockets can succeed in one
     * traversal, and the first to hear from the remote peer wins. If the others responded too, each side could validate another path.
     */
    boolean isOnPath(int socket, Endpoint from) {
        if (socket == SrpMachine.PROBE) {
            return true;
        }
        KnownPeer sender = context.peers.at(from);
        if (sender != null && sender.direct()) {
            return socket == sender.socket || !(pool.owns(socket) || pool.owns(sender.socket));
        }
        for (Attempt attempt : attempts.values()) {
            if (attempt.peer.to().equals(from)) {
                attempt.socket = attempt.socket == Attempt.UNDECIDED ? socket : attempt.socket;
                return socket == attempt.socket;
            }
        }
        return true;
    }

    /** Ends the attempt because the peer has refused the connection. */
    void refused(Bytes peerId) {
        Attempt attempt = attempts.remove(peerId);
        if (attempt != null) {
            proxyIfOnlyMember(attempt.peer);
        }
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
