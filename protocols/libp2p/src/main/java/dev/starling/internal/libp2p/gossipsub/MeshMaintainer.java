package dev.starling.internal.libp2p.gossipsub;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.GossipConfig;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.libp2p.PeerRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Maintains the mesh of each topic. It sends and handles GRAFT and PRUNE, and rebalances the mesh at each heartbeat.
 */
final class MeshMaintainer {
    private final GossipContext context;
    private final GossipConfig.Mesh config;
    private final PruneBackoffs backOffs;

    MeshMaintainer(GossipContext context) {
        this.context = context;
        config = context.config.mesh();
        backOffs = new PruneBackoffs(config.heartbeatNs());
    }

    // ---- joining and leaving

    void join(TopicState topic) {
        for (GossipPeer peer : context.neighbours.values()) {
            context.control(peer).subscription(topic.name, /* joins= */ true);
        }
        // Prefer the fanout peers, which are known to be subscribed.
        context.choose(topic.fanout, config.degree(), peer -> canGraft(topic, peer))
                .forEach(peer -> graft(topic, peer));
        topic.fanout.clear();
        fill(topic, config.degree());
    }

    void leave(TopicState topic) {
        for (GossipPeer peer : List.copyOf(topic.mesh)) {
            prune(topic, peer, context.config.backOff().unsubscribeNs(), context.config.peerExchange());
        }
        for (GossipPeer peer : context.neighbours.values()) {
            context.control(peer).subscription(topic.name, /* joins= */ false);
        }
    }

    private boolean canGraft(TopicState topic, GossipPeer peer) {
        return peer.version.hasMesh()
                && !topic.mesh.contains(peer)
                && !context.isExplicit(peer)
                && peer.score() >= 0
                && backOffs.of(topic, peer, context.nowNs()) == null;
    }

    private void fill(TopicState topic, int wanted) {
        context.choose(topic.subscribers, wanted - topic.mesh.size(), peer -> canGraft(topic, peer))
                .forEach(peer -> graft(topic, peer));
    }

    /** Grafts a new subscriber immediately if the mesh is too small. */
    void onSubscribed(TopicState topic, GossipPeer peer) {
        graftBelow(config.degreeLow(), topic, peer);
    }

    /** Grafts a subscriber if the mesh has fewer peers than {@code size}. */
    void graftBelow(int size, TopicState topic, GossipPeer peer) {
        if (topic.joined && topic.mesh.size() < size && canGraft(topic, peer)) {
            graft(topic, peer);
        }
    }

    private void graft(TopicState topic, GossipPeer peer) {
        addToMesh(topic, peer);
        context.count(GossipCount.GRAFT_SENT);
        context.control(peer).graft(topic.name);
    }

    private void addToMesh(TopicState topic, GossipPeer peer) {
        topic.mesh.add(peer);
        peer.peerScore.grafted(topic, context.nowNs());
        if (peer.meshes++ == 0) {
            context.out(new GossipOutput.Meshed(peer.id, true));
        }
    }

    void removeFromMesh(TopicState topic, GossipPeer peer) {
        if (topic.mesh.remove(peer)) {
            peer.peerScore.pruned(topic);
            if (--peer.meshes == 0) {
                context.out(new GossipOutput.Meshed(peer.id, false));
            }
        }
    }

    private void prune(TopicState topic, GossipPeer peer, long backOffNs, boolean exchange) {
        removeFromMesh(topic, peer);
        backOffs.begin(topic, peer, backOffNs, context.nowNs());
        context.count(GossipCount.PRUNE_SENT);
        boolean old = !peer.version.hasBackOff();
        context.control(peer)
                .prune(
                        topic.name,
                        old || !exchange ? List.of() : peersToExchange(topic, peer),
                        old ? 0 : backOffNs / SECOND);
    }

    /** Selects the peers for peer exchange: other subscribers for which we have a signed peer record. */
    private List<Rpc.PeerInfo> peersToExchange(TopicState topic, GossipPeer except) {
        return context
                .choose(
                        topic.subscribers,
                        context.config.limits().prunePeersMax(),
                        peer -> peer != except && peer.score() >= 0 && !peer.record.isEmpty())
                .stream()
                .map(peer -> new Rpc.PeerInfo(peer.id.bytes(), peer.record))
                .toList();
    }

    // ---- received control messages

    void onGraft(GossipPeer peer, TopicState topic) {
        context.count(GossipCount.GRAFT_RECEIVED);
        if (!topic.joined || topic.mesh.contains(peer)) {
            // A GRAFT for an unknown topic gets no response, because a peer could otherwise probe for topics.
            return;
        }
        long nowNs = context.nowNs();
        PruneBackoffs.Backoff backoff = backOffs.of(topic, peer, nowNs);
        long pruneNs = context.config.backOff().pruneNs();
        if (context.isExplicit(peer)) {
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (backoff != null && nowNs < backoff.untilNs()) {
            context.count(GossipCount.GRAFT_TOO_EARLY);
            boolean flood = nowNs - backoff.sinceNs() < context.config.backOff().graftFloodNs();
            peer.peerScore.penalize(flood ? 2 : 1);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (peer.score() < 0) {
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (topic.mesh.size() >= config.degreeHigh() && !peer.outbound) {
            // A full mesh accepts only outbound peers. Otherwise an attacker could fill it with Sybil peers that dial
            // us.
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, context.config.peerExchange());
        } else {
            addToMesh(topic, peer);
        }
    }

    void onPrune(GossipPeer peer, TopicState topic, Rpc.Prune received) {
        context.count(GossipCount.PRUNE_RECEIVED);
        removeFromMesh(topic, peer);
        GossipConfig.BackOff limits = context.config.backOff();
        long seconds = received.backOffSeconds();
        // The value is unsigned on the wire and untrusted, so it is range-checked before the multiplication.
        long backOffNs = seconds == 0
                ? limits.pruneNs()
                : seconds < 0 || seconds > limits.maxNs() / SECOND ? limits.maxNs() : seconds * SECOND;
        backOffs.begin(topic, peer, backOffNs, context.nowNs());
        if (received.peers().isEmpty() || !topic.joined) {
            return;
        }
        if (!peer.trusted
                && peer.score() < context.config.scoring().thresholds().peerExchange()) {
            context.count(GossipCount.EXCHANGE_UNTRUSTED);
            return;
        }
        received.peers().forEach(listed -> connectTo(listed, peer));
    }

    private void connectTo(Rpc.PeerInfo listed, GossipPeer sender) {
        try {
            PeerId peer = PeerId.of(listed.peer());
            if (!context.neighbours.containsKey(peer)) {
                PeerRecord record = PeerRecord.open(SignedEnvelope.of(listed.record()));
                if (!record.peerId().equals(peer)) {
                    throw new IllegalArgumentException("the signed peer record belongs to another peer");
                }
                context.out(new GossipOutput.Seek(peer, listed.record(), sender.id));
            }
        } catch (IllegalArgumentException invalidRecord) {
            context.count(GossipCount.EXCHANGE_UNPROVEN);
        }
    }

    // ---- heartbeat

    void heartbeat(TopicState topic, long tick) {
        for (GossipPeer peer : List.copyOf(topic.mesh)) {
            if (peer.score() < 0) {
                prune(topic, peer, context.config.backOff().pruneNs(), /* exchange= */ false);
            }
        }
        if (topic.mesh.size() < config.degreeLow()) {
            fill(topic, config.degree());
        }
        if (topic.mesh.size() > config.degreeHigh()) {
            pruneExcess(topic);
        }
        if (topic.mesh.size() >= config.degreeLow()) {
            int outbound = 0;
            for (GossipPeer peer : topic.mesh) {
                outbound += peer.outbound ? 1 : 0;
            }
            context.choose(
                            topic.subscribers,
                            config.degreeOut() - outbound,
                            peer -> peer.outbound && canGraft(topic, peer))
                    .forEach(peer -> graft(topic, peer));
        }
        if (tick % config.opportunisticGraftTicks() == 0 && topic.mesh.size() > 1) {
            graftOpportunistically(topic);
        }
    }

    /**
     * Prunes an oversized mesh. It retains the best-scoring peers, enough outbound peers, and some random ones so that
     * a high score alone cannot capture the mesh.
     */
    private void pruneExcess(TopicState topic) {
        List<GossipPeer> ranked = new ArrayList<>(topic.mesh);
        context.sample(ranked, ranked.size());
        ranked.sort(Comparator.comparingDouble(GossipPeer::score).reversed());
        List<GossipPeer> rest = ranked.subList(config.degreeScore(), ranked.size());
        context.sample(rest, rest.size());
        long outbound = ranked.subList(0, config.degree()).stream()
                .filter(peer -> peer.outbound)
                .count();
        int to = config.degree() - 1;
        for (int from = config.degree(); from < ranked.size() && outbound < config.degreeOut(); from++) {
            if (ranked.get(from).outbound) {
                while (ranked.get(to).outbound) {
                    to--;
                }
                GossipPeer out = ranked.get(from);
                ranked.set(from, ranked.get(to));
                ranked.set(to, out);
                outbound++;
            }
        }
        for (GossipPeer peer : List.copyOf(ranked.subList(config.degree(), ranked.size()))) {
            prune(topic, peer, context.config.backOff().pruneNs(), context.config.peerExchange());
        }
    }

    private void graftOpportunistically(TopicState topic) {
        List<GossipPeer> byScore = new ArrayList<>(topic.mesh);
        byScore.sort(Comparator.comparingDouble(GossipPeer::score));
        double median = byScore.get(byScore.size() / 2).score();
        if (median < context.config.scoring().thresholds().opportunisticGraft()) {
            context.choose(
                            topic.subscribers,
                            config.opportunisticGraftPeers(),
                            peer -> peer.score() > median && canGraft(topic, peer))
                    .forEach(peer -> graft(topic, peer));
        }
    }

    void expire(long nowNs) {
        backOffs.expire(nowNs);
    }
}
