package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.body.PingBuilder;
import dev.starling.internal.srp.body.PongBuilder;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.AddressMigrations;
import dev.starling.internal.srp.peers.FeederSelector;
import dev.starling.internal.srp.peers.IdentityProof;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PingExtension;
import dev.starling.internal.srp.sending.CongestionController;
import dev.starling.internal.srp.sending.DestinationFilter;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles PING and PONG: first contact, address validation by return routability, and the end of connections (§5, §6
 * onConnection).
 *
 * <p>A peer becomes DIRECT only after it has echoed an unpredictable ping id that was sent to its endpoint. A validated
 * endpoint is used until it falls silent, so a single forged ping cannot redirect a peer's traffic (§16).
 */
final class PingHandler {
    private static final int PENDING_MAX = 4096;
    private static final int CHALLENGED_MAX = 1024;
    /** The number of unanswered heartbeats after which a peer gets no more packets. */
    private static final int SUSPECT_AFTER = 2;

    /** The divisor of the connection limit that gives the share of one network; it may hold at most half. */
    private static final int NETWORK_SHARE = 2;

    /** The reason for which a ping was sent. */
    private enum Purpose {
        USUAL,
        /** A ping to a bootstrap peer, which counts as indexed unless it states otherwise. */
        BOOTSTRAP,
        /** An address challenge, which is too small to carry the local groups. */
        CHALLENGE,
        /** A reachability probe, whose response does not create a connection. */
        LOOK
    }

    /**
     * A ping that awaits its pong.
     *
     * @param mark the congestion controller's mark if the ping measures the path, otherwise null
     */
    private record PendingPing(
            Endpoint to, int socket, Purpose purpose, long atNs, CongestionController.@Nullable Mark mark) {
        boolean bootstrap() {
            return purpose == Purpose.BOOTSTRAP;
        }
    }

    /** The callbacks for connection events. */
    interface Listener {
        /** Reports that a new or proxied peer is now directly connected. */
        void connected(KnownPeer peer);

        /** Reports a connection that is about to end, while the peer's groups are still known. */
        void disconnecting(KnownPeer peer);

        void disconnected(KnownPeer peer);

        /** Reports that a validated peer has no slot in the table and should be introduced to others. */
        void displaced(KnownPeer peer);

        /** Reports that a peer has refused a connection because it has enough. */
        void refused(Bytes peerId);

        /** Reports that a peer has responded to a reachability probe. */
        void probeAnswered(Bytes peerId, Endpoint at, boolean sameCache);

        /** Reports that a peer observes this peer at a different address than before. */
        void observedAddressChanged();

        /** Reports the hash of a peer's whole cache. */
        void summaryHash(KnownPeer peer, Bytes hash);
    }

    private final SrpContext context;
    private final Listener listener;
    final GroupMembership memberships;
    private final ExpiringMap<String, PendingPing> pending;
    private final AddressMigrations migrations;
    private final ExpiringMap<Endpoint, Boolean> challenged;
    final PingExtensionHandler extensions;
    final Heartbeats heartbeats;
    private @Nullable NatTypeDetector natDetector;

    PingHandler(SrpContext context, FeederSelector feeds, Listener listener) {
        this.context = context;
        this.listener = listener;
        memberships = new GroupMembership(context);
        migrations = new AddressMigrations(context.peers, Heartbeats.checkIntervalNs(context.config));
        extensions = new PingExtensionHandler(context, feeds);
        heartbeats = new Heartbeats(context, this, migrations);
        int peers = context.config.limits().peers();
        pending = new ExpiringMap<>(Math.max(PENDING_MAX, peers));
        challenged = new ExpiringMap<>(Math.max(CHALLENGED_MAX, peers));
    }

    void reflection(NatTypeDetector value) {
        natDetector = value;
    }

    /** Returns whether packets may be relayed to the peer, because it is validated and responsive. */
    boolean alive(KnownPeer peer) {
        return peer.direct()
                && peer.heardSince(context.now() - 4 * context.config.timers().keepalive())
                && (peer.unanswered < SUSPECT_AFTER || peer.newEndpoint != null);
    }

    /** Builds a connection request. The pong echoes {@code pingId}. */
    SrpPacket connectionPing(String pingId) {
        return connectionPing(pingId, context.groups.ids().stream().findFirst().orElse(null), memberships.need(null));
    }

    /** Builds a connection request that names the group for which the connection is wanted. */
    SrpPacket connectionPing(String pingId, GroupId group) {
        return connectionPing(pingId, group, memberships.need(group));
    }

    private SrpPacket connectionPing(String pingId, @Nullable GroupId group, Bytes need) {
        return pingBuilder(pingId)
                .clusterId(group == null ? context.setup.clusterId() : group.clusterId())
                .subclusterId(group == null ? SrpPacket.UNSET : group.subclusterId())
                .usr2(need)
                .usr3(context.groupFilter())
                .build();
    }

    private SrpPacket.Builder pingBuilder(String pingId) {
        PingBuilder body = new PingBuilder(context.selfId)
                .isConnection(true)
                .pingId(pingId)
                .cacheSummaryHash(context.cache.hash())
                .uptime(context.uptimeMs())
                .timestamp(context.epochMs());
        if (context.natBits != 0) {
            body.natType(context.natBits).cacheSize((long) context.cache.packets());
        }
        return context.control(SrpType.PING, body.build())
                .clusterId(context.setup.clusterId())
                .usr1(extensions.forFirstContact())
                .usr4(context.mark());
    }

    /**
     * Builds a reachability probe. It has no NAT type, so neither Starling nor reference peers treat it as a connection
     * request.
     */
    SrpPacket probePing(Endpoint to) {
        SrpBody.Ping body = new PingBuilder(context.selfId)
                .isConnection(true)
                .pingId(expectPong(new PendingPing(to, SrpMachine.MAIN, Purpose.LOOK, context.now(), null)))
                .cacheSummaryHash(context.cache.hash())
                .uptime(context.uptimeMs())
                .timestamp(context.epochMs())
                .build();
        return context.control(SrpType.PING, body)
                .clusterId(context.setup.clusterId())
                .usr4(context.mark())
                .build();
    }

    /** Registers an outgoing ping, so that its pong validates the address, and returns the ping id to send. */
    String expectPong(Endpoint to, int socket, boolean bootstrap) {
        return expectPong(
                new PendingPing(to, socket, bootstrap ? Purpose.BOOTSTRAP : Purpose.USUAL, context.now(), null));
    }

    /** Registers an outgoing ping that measures the path, and returns the ping id to send. */
    String expectPong(KnownPeer peer, CongestionController.Mark mark) {
        return expectPong(new PendingPing(peer.endpoint, peer.socket, Purpose.USUAL, context.now(), mark));
    }

    private String expectPong(PendingPing ping) {
        String id = context.nonce();
        pending.put(id, ping, context.now() + SrpTiming.PONG_TIMEOUT_NS);
        return id;
    }

    /** Sends a connection request to all directly connected peers, for example after the NAT type was detected. */
    void announce() {
        for (KnownPeer peer : context.peers.where(KnownPeer::direct)) {
            context.send(peer, connectionPing(expectPong(peer.endpoint, peer.socket, false)), SendClass.CONTROL);
        }
    }

    void onPing(int socket, Endpoint from, SrpPacket packet, SrpBody.Ping ping) {
        if (ping.requesterPeerId().equals(context.selfId)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        context.learnClock(from, ping.timestamp());
        boolean isReflection = Boolean.TRUE.equals(ping.isReflection());
        boolean isConnection = Boolean.TRUE.equals(ping.isConnection());
        KnownPeer known = context.peers.get(ping.requesterPeerId());
        if (known != null && known.endpoint.equals(from)) {
            onOwnPacket(known, packet);
            if (packet.usr2().equals(Heartbeats.BYE)) {
                heartbeats.onBye(known);
                return;
            }
            known.hasFewConnections = GroupMembership.hasFewConnections(packet);
            Long timestamp = ping.timestamp();
            if (timestamp != null && timestamp >= 0) {
                known.clockLagMs = Math.max(0, context.epochMs() - timestamp);
                known.clockMs = timestamp - context.now() / MS;
            }
            if (known.choosesFeeders) {
                // The pong counts as this peer's keep-alive.
                known.sentNs = context.now();
            }
            if (!isReflection && !isConnection && !known.starling) {
                known.learnInterval(context.now(), context.config.timers().heartbeat());
            }
        }
        boolean newcomer = known == null || !known.direct() || !known.endpoint.equals(from);
        Integer nat = ping.natType();
        boolean rejected = newcomer
                && isConnection
                && nat != null
                && SrpContext.isFromStarling(packet)
                && isAtConnectionLimit(from, packet, nat);
        sendPong(socket, from, packet, ping, rejected, newcomer);
        if (rejected) {
            context.reject(SrpRejection.ENOUGH_PEERS, "connections");
            return;
        }
        // A plain ping from an unconnected peer shows that it considers itself connected, so challenge it too.
        if (!isReflection && nat != null && NatType.valid(nat)) {
            if (newcomer) {
                challenge(from, socket);
            } else if (known != null) {
                known.natBits = nat;
            }
        }
    }

    /**
     * Returns whether to refuse a connection from a peer that understands refusals. The limit is higher for peers
     * behind hard NATs, which can reach few others, for peers with few connections, and for the first members of a
     * joined group. Peers with a pending challenge count as connected, and configured peers are never refused.
     */
    private boolean isAtConnectionLimit(Endpoint from, SrpPacket ping, int natOfNewcomer) {
        if (context.setup.indexed() || context.budget.isTrusted(from)) {
            return false;
        }
        challenged.expire(context.now());
        int max = context.config.limits().degreeMax();
        if (memberships.needed(ping)) {
            max *= 2;
        } else if (NatType.hard(natOfNewcomer)) {
            max += max / 2;
        }
        if (memberships.seeks(JoinedGroups.idOf(ping))) {
            max += GroupMembership.MEMBERS_WANTED;
        }
        return context.peers.neighbours() + challenged.size() >= max || isNetworkFull(from, max / NETWORK_SHARE);
    }

    /** Returns whether the endpoint's network already has the given number of connections. The local network is exempt. */
    private boolean isNetworkFull(Endpoint at, int slots) {
        return context.peers.inNetworkOf(at.ip()) >= slots && !isOwn(at.ip().prefix());
    }

    private boolean isOwn(IpAddress prefix) {
        Endpoint local = context.mainLocal;
        Endpoint seen = context.publicEndpoint;
        return (local != null && local.ip().prefix().equals(prefix))
                || (seen != null && seen.ip().prefix().equals(prefix));
    }

    private void sendPong(
            int socket, Endpoint from, SrpPacket packet, SrpBody.Ping ping, boolean rejected, boolean newcomer) {
        boolean isReflection = Boolean.TRUE.equals(ping.isReflection());
        boolean meeting = Boolean.TRUE.equals(ping.isConnection()) && ping.natType() != null;
        PongBuilder body = new PongBuilder(context.selfId, ping.requesterPeerId())
                .cacheSize((long) context.cache.packets())
                .uptime(context.uptimeMs())
                .reflectionId(ping.reflectionId())
                .pingId(ping.pingId())
                .cacheSummaryHash(PingExtensionHandler.isMeasurement(packet) ? null : context.cache.hash());
        if (rejected) {
            body.rejected(true);
        }
        if (isReflection) {
            body.isReflection(true);
        } else if (context.natBits != 0) {
            // Never send null, which reference peers reject (§4 S).
            body.natType(context.natBits);
        }
        if (meeting) {
            body.isConnection(true);
        } else {
            body.port(from.port()).address(from.ip()).isProbe(ping.isProbe());
        }
        SrpPacket.Builder pong = pong(body.build(), newcomer || isReflection);
        if (!rejected) {
            extensions.fillPong(pong, from, packet, ping);
        }
        context.send(from, socket, pong.build(), SendClass.CONTROL);
        Integer probePort = ping.probeExternalPort();
        if (isReflection && probePort != null && mayProbe(probePort)) {
            context.send(
                    new Endpoint(from.ip(), probePort),
                    SrpMachine.PROBE,
                    pong(body.port(probePort).build(), true).build(),
                    SendClass.CONTROL);
        }
    }

    private boolean mayProbe(int port) {
        if (DestinationFilter.dialable(port)) {
            return true;
        }
        context.reject(SrpRejection.BAD_ADDRESS, "probe port " + port);
        return false;
    }

    /**
     * Builds a pong. It is made as small as possible for an unvalidated address and for a reflection, which gets two
     * responses.
     */
    private SrpPacket.Builder pong(SrpBody.Pong body, boolean small) {
        return context.control(SrpType.PONG, body)
                .clusterId(context.setup.clusterId())
                .usr3(small ? SrpPacket.UNSET : context.groupFilter())
                .usr4(context.mark());
    }

    /** Sends an address challenge to an endpoint, at most twice per second and within the amplification limit. */
    void challenge(Endpoint from, int socket) {
        if (challenged.get(from, context.now()) != null) {
            return;
        }
        challenged.put(from, Boolean.TRUE, context.now() + SrpTiming.CHALLENGE_INTERVAL_NS);
        SrpPacket.Builder ping =
                pingBuilder(expectPong(new PendingPing(from, socket, Purpose.CHALLENGE, context.now(), null)));
        for (GroupId group : context.groups.ids()) {
            ping.subclusterId(group.subclusterId()).usr3(GroupBloomFilter.LATER);
            break;
        }
        context.send(from, socket, ping.build(), SendClass.CONTROL);
    }

    void onPong(int socket, Endpoint from, SrpPacket packet, SrpBody.Pong pong) {
        if (pong.responderPeerId().equals(context.selfId)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        NatTypeDetector current = natDetector;
        if (pong.reflectionId() != null && current != null) {
            if (current.onPong(socket, from, pong)) {
                context.budget.validated(from, context.now());
            } else {
                context.reject(SrpRejection.UNSOLICITED, "reflection");
            }
            return;
        }
        String pingId = pong.pingId();
        PendingPing ping = pingId == null ? null : pending.get(pingId, context.now());
        if (pingId != null && ping != null && from.equals(ping.to())) {
            context.budget.validated(from, context.now());
            if (ping.purpose() == Purpose.LOOK) {
                pending.remove(pingId, context.now());
                Bytes theirs = pong.cacheSummaryHash();
                listener.probeAnswered(
                        pong.responderPeerId(), from, theirs == null || theirs.equals(context.cache.hash()));
                return;
            }
            if (Boolean.TRUE.equals(pong.rejected()) && SrpContext.isFromStarling(packet) && !ping.bootstrap()) {
                context.reject(SrpRejection.ENOUGH_PEERS, "refused by the peer");
                listener.refused(pong.responderPeerId());
                return;
            }
            CongestionController.Mark mark = ping.mark();
            if (mark != null) {
                long count = SrpContext.isFromStarling(packet)
                        ? PingExtension.countOf(packet.usr1()).orElse(CongestionController.UNCOUNTED)
                        : CongestionController.UNCOUNTED;
                context.queue.onPong(from, mark, count, context.now());
            }
            if (ping.socket() == SrpMachine.MAIN && isElsewhere(pong)) {
                listener.observedAddressChanged();
            }
            IdentityProof proof = extensions.proofOf(from, packet, pong, pingId);
            if (proof != null) {
                dropSupersededHolder(pong, from, proof);
                onValidated(socket, from, packet, pong, ping, proof);
            }
            return;
        }
        if (ping != null) {
            // The peer received the ping but responds from another endpoint, which must be validated too.
            challenge(from, socket);
            return;
        }
        KnownPeer known = context.peers.get(pong.responderPeerId());
        if (known == null || !known.endpoint.equals(from)) {
            context.reject(SrpRejection.UNSOLICITED, "pong");
            return;
        }
        onOwnPacket(known, packet);
        reportCacheHash(known, pong);
    }

    private boolean isElsewhere(SrpBody.Pong pong) {
        NatTypeDetector current = natDetector;
        IpAddress address = pong.address();
        Integer port = pong.port();
        return current != null
                && address != null
                && port != null
                && port > 0
                && current.isElsewhere(new Endpoint(address, port));
    }

    /** Drops the peer that holds the responder's id at another endpoint, if its proof is weaker or if it is an earlier process. */
    private void dropSupersededHolder(SrpBody.Pong pong, Endpoint at, IdentityProof proof) {
        KnownPeer holder = context.peers.get(pong.responderPeerId());
        if (holder == null || !holder.direct() || holder.endpoint.equals(at)) {
            return;
        }
        Long uptimeMs = pong.uptime();
        boolean restarted =
                uptimeMs != null && !holder.heardSince(context.now() - Math.clamp(uptimeMs, 0, Integer.MAX_VALUE) * MS);
        // The uptime is not signed. It is believed if nobody can have relayed the proof, or if the holder has said
        // `bye` or is silent.
        boolean credible = proof == IdentityProof.PLACED
                || (proof == IdentityProof.SIGNED && holder.proof == proof && holder.unanswered >= SUSPECT_AFTER);
        if (holder.proof.compareTo(proof) < 0 || (restarted && credible)) {
            drop(holder);
        }
    }

    private void onValidated(
            int socket, Endpoint from, SrpPacket packet, SrpBody.Pong pong, PendingPing ping, IdentityProof proof) {
        KnownPeer peer = admit(pong.responderPeerId(), from, true);
        if (peer == null) {
            context.reject(SrpRejection.ENOUGH_PEERS, "peer table");
            KnownPeer newcomer = new KnownPeer(pong.responderPeerId(), from);
            newcomer.socket = socket;
            newcomer.natBits = pong.natType() == null ? 0 : pong.natType();
            listener.displaced(newcomer);
            return;
        }
        Integer nat = pong.natType();
        int natBits = nat != null && NatType.valid(nat) ? nat : peer.natBits;
        if (peer.direct() && !peer.endpoint.equals(from)) {
            migrations.start(peer, from, socket, natBits, proof, context.now());
            heartbeats.sendHeartbeat(peer);
            return;
        }
        boolean first = !peer.direct();
        peer.natBits = ping.bootstrap() && natBits == 0 ? NatType.UNRESTRICTED.bits() : natBits;
        if (ping.bootstrap()) {
            context.peers.indexed(peer, true);
        }
        if (!peer.endpoint.equals(from) || peer.socket != socket) {
            context.peers.move(peer, from, socket);
        }
        context.peers.state(peer, KnownPeer.State.DIRECT);
        peer.validatedNs = context.now();
        peer.proxyId = null;
        if (ping.mark() == null) {
            peer.roundTripNs = context.now() - ping.atNs();
        }
        peer.packets = Objects.requireNonNullElse(pong.cacheSize(), 0L);
        extensions.onPong(peer, packet, proof);
        onOwnPacket(peer, packet);
        if (first) {
            peer.directNs = peer.validatedNs;
            context.emit(new SrpEvent.Connected(peer.id, from, NatType.of(peer.natBits), SrpEvent.Path.DIRECT));
            listener.connected(peer);
            if (context.natBits != 0 && !Boolean.TRUE.equals(pong.isConnection())) {
                // The ping was sent before the local NAT type was known, so the peer did not treat it as a connection
                // request.
                context.send(peer, connectionPing(expectPong(from, socket, false)), SendClass.CONTROL);
            } else if (ping.purpose() == Purpose.CHALLENGE
                    && peer.starling
                    && !context.groups.ids().isEmpty()) {
                heartbeats.sendHeartbeat(peer);
            }
        }
        if (ping.mark() == null) {
            reportCacheHash(peer, pong);
        }
    }

    /**
     * Returns the table entry for a peer, adding it if necessary. A peer that is evicted for it is introduced to others, and is
     * admitted again on its next request.
     *
     * @param proven whether the peer's address is validated; an unvalidated peer never displaces a validated one
     * @return the entry, or null if no slot is available
     */
    @Nullable
    KnownPeer admit(Bytes id, Endpoint at, boolean proven) {
        KnownPeer peer = context.peers.add(id, at);
        if (peer != null) {
            return peer;
        }
        context.reached(SrpLimit.PEERS, context.config.limits().peers());
        KnownPeer leaving = context.peers.evictionFor(at, proven, context.setup.indexed(), context.budget::isTrusted);
        if (leaving == null) {
            return null;
        }
        if (leaving.direct()) {
            context.abandon(leaving.endpoint);
            context.reject(SrpRejection.ENOUGH_PEERS, "evicted for another peer");
            listener.displaced(leaving);
        }
        drop(leaving);
        context.peers.remove(leaving);
        return context.peers.add(id, at);
    }

    private void reportCacheHash(KnownPeer peer, SrpBody.Pong pong) {
        Bytes hash = pong.cacheSummaryHash();
        if (hash != null) {
            listener.summaryHash(peer, hash);
        }
    }

    /** Records that a datagram has arrived from the peer's endpoint, which counts as a keep-alive. */
    void alive(KnownPeer peer, long nowNs) {
        peer.lastReceivedNs = nowNs;
        peer.unanswered = 0;
    }

    /**
     * Handles a packet that the peer itself created. Unlike a relayed packet, it also shows the peer's groups and
     * whether it is a Starling peer.
     */
    private void onOwnPacket(KnownPeer peer, SrpPacket packet) {
        alive(peer, context.now());
        memberships.update(peer, packet);
        if (SrpContext.isFromStarling(packet)) {
            peer.starling = true;
            // A bootstrap peer counts as indexed unless it states otherwise.
            context.peers.indexed(peer, packet.usr4().equals(SrpContext.MARK_INDEXED));
        }
    }

    /** Removes the expired pings and challenges. */
    void expire() {
        pending.expire(context.now());
        challenged.expire(context.now());
    }

    /** Ends the connection to a peer. */
    void drop(KnownPeer peer) {
        peer.unanswered = 0;
        extensions.onDisconnect(peer);
        boolean connected = peer.connected();
        if (connected) {
            listener.disconnecting(peer);
        }
        memberships.lists.forget(peer);
        if (peer.indexed) {
            context.peers.state(peer, KnownPeer.State.KNOWN);
        } else {
            context.peers.remove(peer);
        }
        if (connected) {
            context.emit(new SrpEvent.Disconnected(peer.id));
            listener.disconnected(peer);
        }
    }

    /** Drops all connections, for example after a network change. */
    void reset() {
        for (KnownPeer peer : context.peers.where(KnownPeer::connected)) {
            drop(peer);
        }
        pending.clear();
        migrations.clear();
        challenged.clear();
    }
}
