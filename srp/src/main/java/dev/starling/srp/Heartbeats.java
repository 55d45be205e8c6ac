package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.srp.body.PingBuilder;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.group.GroupMarks;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.peers.Moves;
import dev.starling.srp.sending.Paces;
import dev.starling.srp.sending.SendClass;
import java.util.List;

/** Signs of life of connected peers: when one is asked for, when a peer counts as gone, and the farewell (§4, §6). */
final class Heartbeats {
    /** In usr2 of a PING between Starling peers: the sender is about to stop. */
    static final Bytes BYE = Bytes.utf8("bye");

    private static final long SECOND = 1_000_000_000L;
    private static final int LOOKS_A_TICK = 30;
    /** Unanswered heartbeats after which a peer is gone. */
    private static final int GONE_AFTER = 5;

    private static final long RETRY_NS = 1_500_000_000L;

    /** Packets that go to a silent peer before it is asked, and how long they go on without an answer. */
    private static final int ASKED_AFTER = 128;

    private static final long PATIENCE_NS = 2 * SECOND;
    private static final long ASKED_AGAIN_NS = 40_000_000L;

    private final SrpContext context;
    private final Contacts contacts;
    private final Moves moves;
    private long nextNs = Env.NEVER;

    Heartbeats(SrpContext context, Contacts contacts, Moves moves) {
        this.context = context;
        this.contacts = contacts;
        this.moves = moves;
    }

    void start() {
        nextNs = context.now() + SECOND;
    }

    long deadlineNs() {
        return nextNs;
    }

    /** Tells the peers that understand it which groups we are in now. */
    void tellGroups() {
        if (context.ready()) {
            context.peers.where(peer -> peer.direct() && peer.starling).forEach(this::ask);
        }
    }

    /** Shows all peers from where we speak now: those that see us elsewhere send there as well from then on. */
    void tellWhere() {
        if (context.ready()) {
            context.peers.where(KnownPeer::direct).forEach(this::ask);
        }
    }

    /** Returns whether the peers were looked at. */
    boolean tick() {
        long now = context.now();
        if (now < nextNs) {
            return false;
        }
        nextNs = now + Math.max(SECOND, context.config.timers().keepalive() / LOOKS_A_TICK);
        context.expire();
        contacts.expire();
        for (KnownPeer peer : context.peers.where(KnownPeer::connected)) {
            if (peer.direct()) {
                beat(peer, now);
            } else if (!peer.heardSince(now - context.config.timers().peerExpiry())) {
                contacts.drop(peer);
            }
        }
        return true;
    }

    private void beat(KnownPeer peer, long now) {
        Endpoint before = peer.endpoint;
        if (moves.isDone(peer, now)) {
            abandon(before);
            contacts.alive(peer, peer.provenNs);
            context.emit(
                    new SrpEvent.Connected(peer.id, peer.endpoint, NatType.of(peer.natBits), SrpEvent.Path.DIRECT));
        }
        int missed = peer.unanswered;
        long expiry = context.config.timers().peerExpiry();
        if (missed >= GONE_AFTER || !peer.heardSince(now - expiry) || now - peer.provenNs >= expiry) {
            contacts.drop(peer);
            abandon(peer.endpoint);
            return;
        }
        // Where the other side has lost the answer that proved us, it learns of the connection by our first heartbeats.
        boolean young = now - peer.directNs < 3 * context.config.timers().heartbeat();
        // One that chooses its feeders is sent packets only while it asks for them.
        boolean calm = peer.starling && peer.heartbeatNs == 0 && !young && (peer.choosesFeeders || context.isCalm());
        long period = peer.period(context.config.timers().heartbeat(), calm, context.selfId);
        boolean silent = now - peer.heardNs >= period || now - peer.sentNs >= period;
        // Datagrams from its address may be forged: even the busiest peer has to show now and then that it is there.
        boolean unproven = now - peer.provenNs >= expiry / (calm ? 2 : 4);
        if (missed > 0 ? now - peer.beatNs >= RETRY_NS : silent || unproven) {
            ask(peer);
        }
    }

    /** Unless another peer has come to be there. */
    private void abandon(Endpoint at) {
        KnownPeer there = context.peers.at(at);
        if (there == null || !there.direct()) {
            context.abandon(at);
        }
    }

    /** Asks a peer for a sign of life; it is asked again until it answers or counts as gone. */
    void ask(KnownPeer peer) {
        peer.beatNs = context.now();
        contacts.memberships.forgetUntold(peer);
        if (context.natBits == 0 || peer.natBits == 0) {
            // A plain ping to a reference peer without NAT type makes it answer with a pong that it refuses itself
            // (§16).
            context.send(
                    peer,
                    contacts.connectionPing(contacts.expectPong(peer.endpoint, peer.socket, false)),
                    SendClass.CONTROL);
        } else {
            ping(peer, contacts.expectPong(peer.endpoint, peer.socket, false), contacts.greetings.again(peer));
        }
        peer.unanswered++;
    }

    /** Sends the pings that measure paths on which much goes (§20). One that is not answered says nothing about the peer's life. */
    void measure() {
        for (Paces.Due due; (due = context.paces.nextPing(context.now())) != null; ) {
            KnownPeer peer = context.peers.at(due.to());
            if (peer == null || !peer.direct()) {
                continue;
            }
            String pingId = contacts.expectPong(peer, due.mark());
            if (context.natBits == 0 || peer.natBits == 0) {
                context.send(peer, contacts.connectionPing(pingId), SendClass.CONTROL);
            } else {
                ping(peer, pingId, contacts.greetings.counting());
            }
        }
    }

    private void ping(KnownPeer peer, String pingId, Bytes greeting) {
        SrpBody.Ping body = new PingBuilder(context.selfId)
                .natType(context.natBits)
                .pingId(pingId)
                .uptime(context.uptimeMs())
                .timestamp(context.epochMs())
                .build();
        SrpPacket packet = context.control(SrpType.PING, body)
                .clusterId(context.setup.clusterId())
                .usr1(greeting)
                .usr2(contacts.memberships.need(null))
                .usr3(context.groupMarks())
                .usr4(context.mark())
                .build();
        context.send(peer, packet, SendClass.CONTROL);
    }

    /** Tells the peers that understand it that we stop, so that they neither send to us nor introduce others to us. */
    void farewell() {
        for (KnownPeer peer : context.peers.where(peer -> peer.direct() && peer.starling)) {
            SrpBody.Ping body = new PingBuilder(context.selfId)
                    .uptime(context.uptimeMs())
                    .timestamp(context.epochMs())
                    .build();
            SrpPacket packet = context.control(SrpType.PING, body)
                    .usr2(BYE)
                    .usr3(GroupMarks.of(List.of()))
                    .usr4(context.mark())
                    .build();
            context.send(peer, packet, SendClass.CONTROL);
        }
    }

    /** A farewell may be forged: the peer is spared at once, but gone only when it does not answer. */
    void leaving(KnownPeer peer) {
        if (peer.direct()) {
            ask(peer);
            peer.unanswered = GONE_AFTER - 1;
        }
    }

    /**
     * Counts a packet that has gone to a peer. Version 6 acknowledges nothing, so a peer is pinged now and then while packets flow to it; one that
     * owes the answer is spared until it is heard again.
     */
    void sent(KnownPeer peer) {
        if (peer.heardNs > peer.unheardFromNs) {
            peer.unheardFromNs = peer.heardNs;
            peer.unheard = 0;
        }
        if (peer.unheard < ASKED_AFTER) {
            peer.unheard++;
            peer.wordAskedNs = context.now();
        }
        if (peer.unheard == ASKED_AFTER && peer.beatNs <= context.now() - ASKED_AGAIN_NS) {
            // Its answers may be lost in the very flood that we pass on: it is asked often, and that counts as once.
            int unanswered = Math.max(1, peer.unanswered);
            ask(peer);
            peer.unanswered = unanswered;
        }
    }

    /** Whether packets may go to the peer: it is alive and owes no answer. */
    boolean hears(KnownPeer peer) {
        boolean owes = peer.elsewhere == null
                && peer.unheard >= ASKED_AFTER
                && peer.heardNs <= peer.unheardFromNs
                && context.now() - peer.wordAskedNs >= PATIENCE_NS;
        return !owes && contacts.alive(peer);
    }
}
