package dev.starling.gossipsub;

import dev.starling.encoding.PeerId;
import dev.starling.identify.PeerRecord;
import dev.starling.identity.SignedEnvelope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Maintains the mesh of each topic. It sends and handles GRAFT and PRUNE, and rebalances the mesh at each heartbeat.
 */
final class MeshKeeper {
    private static final long SECOND = 1_000_000_000L;

    private final GossipContext context;
    private final GossipConfig.Mesh config;
    private final BackOffs backOffs;

    MeshKeeper(GossipContext context) {
        this.context = context;
        config = context.config.mesh();
        backOffs = new BackOffs(config.heartbeatNs());
    }

    // ---- joining and leaving

    void join(TopicState topic) {
        for (Neighbour peer : context.neighbours.values()) {
            context.tell(peer).subscription(topic.name, /* joins= */ true);
        }
        // Prefer the fanout peers, which are known to be subscribed.
        context.choose(topic.fanout, config.wanted(), peer -> fits(topic, peer)).forEach(peer -> graft(topic, peer));
        topic.fanout.clear();
        fill(topic, config.wanted());
    }

    void leave(TopicState topic) {
        for (Neighbour peer : List.copyOf(topic.mesh)) {
            prune(topic, peer, context.config.backOff().leaveNs(), context.config.exchange());
        }
        for (Neighbour peer : context.neighbours.values()) {
            context.tell(peer).subscription(topic.name, /* joins= */ false);
        }
    }

    private boolean fits(TopicState topic, Neighbour peer) {
        return peer.version.hasMesh()
                && !topic.mesh.contains(peer)
                && !context.isExplicit(peer)
                && peer.score() >= 0
                && backOffs.of(topic, peer, context.nowNs()) == null;
    }

    private void fill(TopicState topic, int wanted) {
        context.choose(topic.subscribers, wanted - topic.mesh.size(), peer -> fits(topic, peer))
                .forEach(peer -> graft(topic, peer));
    }

    /** Grafts a new subscriber immediately if the mesh is too small. */
    void subscribed(TopicState topic, Neighbour peer) {
        if (topic.joined && topic.mesh.size() < config.low() && fits(topic, peer)) {
            graft(topic, peer);
        }
    }

    private void graft(TopicState topic, Neighbour peer) {
        enter(topic, peer);
        context.count(GossipCount.GRAFT_SENT);
        context.tell(peer).graft(topic.name);
    }

    private void enter(TopicState topic, Neighbour peer) {
        topic.mesh.add(peer);
        peer.standing.grafted(topic, context.nowNs());
        if (peer.meshes++ == 0) {
            context.out(new GossipOutput.Meshed(peer.id, true));
        }
    }

    void gone(TopicState topic, Neighbour peer) {
        if (topic.mesh.remove(peer)) {
            peer.standing.pruned(topic);
            if (--peer.meshes == 0) {
                context.out(new GossipOutput.Meshed(peer.id, false));
            }
        }
    }

    private void prune(TopicState topic, Neighbour peer, long backOffNs, boolean exchange) {
        gone(topic, peer);
        backOffs.begin(topic, peer, backOffNs, context.nowNs());
        context.count(GossipCount.PRUNE_SENT);
        boolean old = !peer.version.hasBackOff();
        context.tell(peer)
                .prune(topic.name, old || !exchange ? List.of() : others(topic, peer), old ? 0 : backOffNs / SECOND);
    }

    /** Selects the peers for peer exchange: other subscribers for which we have a signed peer record. */
    private List<Rpc.Exchanged> others(TopicState topic, Neighbour except) {
        return context
                .choose(
                        topic.subscribers,
                        context.config.limits().exchangedMax(),
                        peer -> peer != except && peer.score() >= 0 && !peer.record.isEmpty())
                .stream()
                .map(peer -> new Rpc.Exchanged(peer.id.bytes(), peer.record))
                .toList();
    }

    // ---- received control messages

    void onGraft(Neighbour peer, TopicState topic) {
        context.count(GossipCount.GRAFT_RECEIVED);
        if (!topic.joined || topic.mesh.contains(peer)) {
            // A GRAFT for an unknown topic gets no response, because a peer could otherwise probe for topics.
            return;
        }
        long nowNs = context.nowNs();
        BackOffs.BackOff waiting = backOffs.of(topic, peer, nowNs);
        long pruneNs = context.config.backOff().pruneNs();
        if (context.isExplicit(peer)) {
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (waiting != null && nowNs < waiting.untilNs()) {
            context.count(GossipCount.GRAFT_TOO_EARLY);
            boolean flood = nowNs - waiting.sinceNs() < context.config.backOff().floodNs();
            peer.standing.misdeed(flood ? 2 : 1);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (peer.score() < 0) {
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, /* exchange= */ false);
        } else if (topic.mesh.size() >= config.high() && !peer.outbound) {
            // A full mesh accepts only outbound peers. Otherwise an attacker could fill it with Sybil peers that dial
            // us.
            context.count(GossipCount.GRAFT_REFUSED);
            prune(topic, peer, pruneNs, context.config.exchange());
        } else {
            enter(topic, peer);
        }
    }

    void onPrune(Neighbour peer, TopicState topic, Rpc.Pruning said) {
        context.count(GossipCount.PRUNE_RECEIVED);
        gone(topic, peer);
        GossipConfig.BackOff limits = context.config.backOff();
        long seconds = said.backOffSeconds();
        // The value is unsigned on the wire and untrusted, so it is range-checked before the multiplication.
        long backOffNs = seconds == 0
                ? limits.pruneNs()
                : seconds < 0 || seconds > limits.maxNs() / SECOND ? limits.maxNs() : seconds * SECOND;
        backOffs.begin(topic, peer, backOffNs, context.nowNs());
        if (said.peers().isEmpty() || !topic.joined) {
            return;
        }
        if (!peer.trusted
                && peer.score() < context.config.scoring().thresholds().exchange()) {
            context.count(GossipCount.EXCHANGE_UNTRUSTED);
            return;
        }
        said.peers().forEach(named -> seek(named, peer));
    }

    private void seek(Rpc.Exchanged named, Neighbour teller) {
        try {
            PeerId peer = PeerId.of(named.peer());
            if (!context.neighbours.containsKey(peer)) {
                PeerRecord record = PeerRecord.open(SignedEnvelope.of(named.record()));
                if (!record.peerId().equals(peer)) {
                    throw new IllegalArgumentException("the signed peer record belongs to another peer");
                }
                context.out(new GossipOutput.Seek(peer, named.record(), teller.id));
            }
        } catch (IllegalArgumentException unproven) {
            context.count(GossipCount.EXCHANGE_UNPROVEN);
        }
    }

    // ---- heartbeat

    void beat(TopicState topic, long tick) {
        for (Neighbour peer : List.copyOf(topic.mesh)) {
            if (peer.score() < 0) {
                prune(topic, peer, context.config.backOff().pruneNs(), /* exchange= */ false);
            }
        }
        if (topic.mesh.size() < config.low()) {
            fill(topic, config.wanted());
        }
        if (topic.mesh.size() > config.high()) {
            letGo(topic);
        }
        if (topic.mesh.size() >= config.low()) {
            long outbound = topic.mesh.stream().filter(peer -> peer.outbound).count();
            context.choose(
                            topic.subscribers,
                            (int) (config.outbound() - outbound),
                            peer -> peer.outbound && fits(topic, peer))
                    .forEach(peer -> graft(topic, peer));
        }
        if (tick % config.improveTicks() == 0 && topic.mesh.size() > 1) {
            improve(topic);
        }
    }

    /**
     * Prunes an oversized mesh. It retains the best-scoring peers, enough outbound peers, and some random ones so that
     * a high score alone cannot capture the mesh.
     */
    private void letGo(TopicState topic) {
        List<Neighbour> ranked = new ArrayList<>(topic.mesh);
        context.first(ranked, ranked.size());
        ranked.sort(Comparator.comparingDouble(Neighbour::score).reversed());
        List<Neighbour> rest = ranked.subList(config.best(), ranked.size());
        context.first(rest, rest.size());
        long outbound = ranked.subList(0, config.wanted()).stream()
                .filter(peer -> peer.outbound)
                .count();
        int to = config.wanted() - 1;
        for (int from = config.wanted(); from < ranked.size() && outbound < config.outbound(); from++) {
            if (ranked.get(from).outbound) {
                while (ranked.get(to).outbound) {
                    to--;
                }
                Neighbour out = ranked.get(from);
                ranked.set(from, ranked.get(to));
                ranked.set(to, out);
                outbound++;
            }
        }
        for (Neighbour peer : List.copyOf(ranked.subList(config.wanted(), ranked.size()))) {
            prune(topic, peer, context.config.backOff().pruneNs(), context.config.exchange());
        }
    }

    private void improve(TopicState topic) {
        List<Neighbour> byScore = new ArrayList<>(topic.mesh);
        byScore.sort(Comparator.comparingDouble(Neighbour::score));
        double median = byScore.get(byScore.size() / 2).score();
        if (median < context.config.scoring().thresholds().improve()) {
            context.choose(topic.subscribers, config.improvePeers(), peer -> peer.score() > median && fits(topic, peer))
                    .forEach(peer -> graft(topic, peer));
        }
    }

    void expire(long nowNs) {
        backOffs.expire(nowNs);
    }
}
