package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.srp.body.PingBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.peers.AddressMigrations;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.CongestionControllers;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.List;

/** Sends keep-alives to connected peers, detects their failure, and announces this peer's shutdown (§4, §6). */
final class Heartbeats {
    /** In usr2 of a PING between Starling peers, announces that the sender is about to stop. */
    static final Bytes BYE = Bytes.utf8("bye");

    private static final int CHECKS_PER_TICK = 30;
    /** The number of unanswered heartbeats after which a peer is dropped. */
    private static final int UNANSWERED_MAX = 5;

    /** The number of packets sent to a silent peer before it is pinged. Sending pauses when that pong is overdue. */
    private static final int PING_AFTER_PACKETS = 128;

    /** The shortest interval between two such pings. */
    private static final long PING_INTERVAL_NS = 40 * MS;

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final AddressMigrations migrations;
    private long nextNs = Env.NEVER;
    private boolean groupsChanged;

    Heartbeats(SrpContext context, PingHandler pingHandler, AddressMigrations migrations) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.migrations = migrations;
    }

    static long checkIntervalNs(SrpConfig config) {
        return Math.max(SrpTiming.PEER_CHECK_NS, config.timers().keepalive() / CHECKS_PER_TICK);
    }

    void start() {
        nextNs = context.now() + SrpTiming.PEER_CHECK_NS;
    }

    long deadlineNs() {
        return nextNs;
    }

    /**
     * Sends a heartbeat with the current groups to the connected Starling peers. Each of them then fetches a changed list, so the changes
     * of a list are announced together at the next check.
     */
    void announceGroups() {
        groupsChanged = true;
        if (!context.groups.isListed()) {
            sendGroups();
        }
    }

    private void sendGroups() {
        groupsChanged = false;
        if (context.ready()) {
            context.peers.where(peer -> peer.direct() && peer.starling).forEach(this::sendHeartbeat);
        }
    }

    /**
     * Sends a heartbeat to all connected peers from the current address. Peers that observe a new address then also
     * send there.
     */
    void announceAddress() {
        if (context.ready()) {
            context.peers.where(KnownPeer::direct).forEach(this::sendHeartbeat);
        }
    }

    /** Checks all connected peers if that is due, and returns whether it was. */
    boolean tick() {
        long now = context.now();
        if (now < nextNs) {
            return false;
        }
        nextNs = now + checkIntervalNs(context.config);
        context.expire();
        pingHandler.expire();
        pingHandler.memberships.lists.tick();
        if (groupsChanged) {
            sendGroups();
        }
        for (KnownPeer peer : context.peers.where(KnownPeer::connected)) {
            if (peer.direct()) {
                checkPeer(peer, now);
            } else if (!peer.heardSince(now - context.config.timers().peerExpiry())) {
                pingHandler.drop(peer);
            }
        }
        return true;
    }

    private void checkPeer(KnownPeer peer, long now) {
        Endpoint before = peer.endpoint;
        if (migrations.completeIfSilent(peer, now)) {
            abandon(before);
            pingHandler.alive(peer, peer.validatedNs);
            context.emit(
                    new SrpEvent.Connected(peer.id, peer.endpoint, NatType.of(peer.natBits), SrpEvent.Path.DIRECT));
        }
        int missed = peer.unanswered;
        long expiry = context.config.timers().peerExpiry();
        // A peer with a new endpoint is kept until it has moved there.
        boolean failed = missed >= UNANSWERED_MAX && peer.newEndpoint == null;
        if (failed || !peer.heardSince(now - expiry) || now - peer.validatedNs >= expiry) {
            pingHandler.drop(peer);
            abandon(peer.endpoint);
            return;
        }
        // If the pong that validated this peer was lost, the remote peer learns of the connection from the first
        // heartbeats.
        boolean young = now - peer.directNs < 3 * context.config.timers().heartbeat();
        // A peer that chooses its feeders receives only packets that it has asked for, so it can always use the idle
        // period.
        boolean idle = peer.starling && peer.heartbeatNs == 0 && !young && (peer.choosesFeeders || context.isIdle());
        long period = peer.period(context.config.timers().heartbeat(), idle, context.selfId);
        boolean silent = now - peer.lastReceivedNs >= period || now - peer.sentNs >= period;
        // Datagrams can be spoofed, so even a busy peer must revalidate its address periodically.
        boolean unproven = now - peer.validatedNs >= expiry / (idle ? 2 : 4);
        if (missed > 0 ? now - peer.lastHeartbeatNs >= SrpTiming.HEARTBEAT_RETRY_NS : silent || unproven) {
            sendHeartbeat(peer);
        }
    }

    /** Drops the datagrams queued for an endpoint, unless another peer is now connected there. */
    private void abandon(Endpoint at) {
        KnownPeer there = context.peers.at(at);
        if (there == null || !there.direct()) {
            context.abandon(at);
        }
    }

    /** Sends a heartbeat to a peer. It is repeated until the peer responds or is dropped. */
    void sendHeartbeat(KnownPeer peer) {
        peer.lastHeartbeatNs = context.now();
        pingHandler.memberships.expireMemberships(peer);
        if (context.natBits == 0 || peer.natBits == 0) {
            // A reference peer without a NAT type would answer a plain ping with a pong that reference peers reject
            // (§16).
            context.send(
                    peer,
                    pingHandler.connectionPing(pingHandler.expectPong(peer.endpoint, peer.socket, false)),
                    SendClass.CONTROL);
        } else {
            ping(
                    peer,
                    pingHandler.expectPong(peer.endpoint, peer.socket, false),
                    pingHandler.extensions.forHeartbeat(peer));
        }
        peer.unanswered++;
    }

    /** Sends the pings that measure busy paths (§20). They do not count as heartbeats if they go unanswered. */
    void measure() {
        for (CongestionControllers.DuePing due; (due = context.congestion.nextPing(context.now())) != null; ) {
            KnownPeer peer = context.peers.at(due.to());
            if (peer == null || !peer.direct()) {
                continue;
            }
            String pingId = pingHandler.expectPong(peer, due.mark());
            if (context.natBits == 0 || peer.natBits == 0) {
                context.send(peer, pingHandler.connectionPing(pingId), SendClass.CONTROL);
            } else {
                ping(peer, pingId, pingHandler.extensions.forMeasurement());
            }
        }
    }

    private void ping(KnownPeer peer, String pingId, Bytes extension) {
        SrpBody.Ping body = new PingBuilder(context.selfId)
                .natType(context.natBits)
                .pingId(pingId)
                .uptime(context.uptimeMs())
                .timestamp(context.epochMs())
                .build();
        SrpPacket packet = context.control(SrpType.PING, body)
                .clusterId(context.setup.clusterId())
                .usr1(extension)
                .usr2(pingHandler.memberships.need(null))
                .usr3(context.groupFilter())
                .usr4(context.mark())
                .build();
        context.send(peer, packet, SendClass.CONTROL);
    }

    /**
     * Announces the shutdown to the connected Starling peers, so that they stop sending to this peer and introducing
     * others to it.
     */
    void announceShutdown() {
        for (KnownPeer peer : context.peers.where(peer -> peer.direct() && peer.starling)) {
            SrpBody.Ping body = new PingBuilder(context.selfId)
                    .uptime(context.uptimeMs())
                    .timestamp(context.epochMs())
                    .build();
            SrpPacket packet = context.control(SrpType.PING, body)
                    .usr2(BYE)
                    .usr3(GroupBloomFilter.of(List.of()))
                    .usr4(context.mark())
                    .build();
            context.send(peer, packet, SendClass.CONTROL);
        }
    }

    /**
     * Handles a peer's shutdown announcement. Because it may be forged, traffic to the peer stops at once, but the peer
     * is dropped only if it misses a heartbeat.
     */
    void onBye(KnownPeer peer) {
        if (peer.direct()) {
            sendHeartbeat(peer);
            peer.unanswered = UNANSWERED_MAX - 1;
        }
    }

    /**
     * Counts a packet sent to a peer. Version 6 has no acknowledgements, so a peer is pinged periodically while packets
     * flow to it. Sending to a peer that does not respond is suspended until a datagram arrives from it.
     */
    void sent(KnownPeer peer) {
        if (peer.lastReceivedNs > peer.unheardFromNs) {
            peer.unheardFromNs = peer.lastReceivedNs;
            peer.sentSinceHeard = 0;
        }
        if (peer.sentSinceHeard < PING_AFTER_PACKETS) {
            peer.sentSinceHeard++;
            peer.responseRequestedNs = context.now();
        }
        if (peer.sentSinceHeard == PING_AFTER_PACKETS && peer.lastHeartbeatNs <= context.now() - PING_INTERVAL_NS) {
            // Responses may be lost in the relayed traffic itself, so ping often but count it as one unanswered
            // heartbeat.
            int unanswered = Math.max(1, peer.unanswered);
            sendHeartbeat(peer);
            peer.unanswered = unanswered;
        }
    }

    /** Returns whether packets may be sent to the peer, because it is alive and no response is overdue. */
    boolean isResponsive(KnownPeer peer) {
        boolean overdue = peer.newEndpoint == null
                && peer.sentSinceHeard >= PING_AFTER_PACKETS
                && peer.lastReceivedNs <= peer.unheardFromNs
                && context.now() - peer.responseRequestedNs >= SrpTiming.PONG_OVERDUE_NS;
        return !overdue && pingHandler.alive(peer);
    }
}
