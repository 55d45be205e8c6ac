package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.libp2p.GossipMessage;
import dev.starling.libp2p.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The GossipSub router of one host, for all its topics. */
public final class GossipMachine implements Machine<GossipInput, GossipOutput> {
    private static final int SCORES_MAX = 10_000;
    /**
     * The number of heartbeats between attempts to reconnect to explicit peers. The first attempt is made when the peer
     * is added.
     */
    private static final int EXPLICIT_TICKS = 300;

    private final GossipConfig config;
    private final GossipContext context;
    private final PeerScores peerScores;
    private final MeshMaintainer meshes;
    private final GossipControl gossip;
    private final MessagePipeline pipeline;
    private final ExpiringMap<String, Boolean> recentlyLeft;
    private long tick;
    private long nextHeartbeatNs = Env.NEVER;
    private long lastDecayNs;

    /** Creates a router that has not joined any topic. */
    public GossipMachine(Identity identity, GossipConfig config) {
        this(identity, config, ProofVerifier.EACH_TIME);
    }

    /**
     * Creates a router with the given signature verifier. A driver of many machines can share one, so that each message
     * is verified only once.
     */
    public GossipMachine(Identity identity, GossipConfig config, ProofVerifier verifier) {
        this.config = config;
        context = new GossipContext(config);
        peerScores = new PeerScores(config.scoring(), SCORES_MAX);
        recentlyLeft = new ExpiringMap<>(Math.max(1, config.limits().topicsPerPeer()));
        meshes = new MeshMaintainer(context);
        gossip = new GossipControl(context);
        pipeline = new MessagePipeline(context, gossip, identity, verifier);
    }

    @Override
    public long deadlineNs() {
        return nextHeartbeatNs;
    }

    @Override
    public void handle(GossipInput input, Env<? super GossipOutput> env) {
        context.begin(env);
        switch (input) {
            case GossipInput.Received(PeerId from, Bytes rpc) -> onRpc(new PreparedRpc(from, rpc, null));
            case GossipInput.PeerUp up -> onPeerUp(up);
            case GossipInput.PeerDown(PeerId peer) -> onPeerDown(peer);
            case GossipInput.Recorded(PeerId peer, Bytes envelope) -> onPeerRecord(peer, envelope);
            case GossipInput.Tick() -> heartbeatIfDue();
            case GossipInput.Join(String name, TopicRules rules) -> join(topic(name), rules);
            case GossipInput.Leave(String name) -> leave(name);
            case GossipInput.Publish(long token, String name, Bytes data) ->
                pipeline.publish(token, topic(name), pipeline.signer.publish(name, data, context.epochMs()));
            case GossipInput.Judged(Bytes id, Verdict verdict) -> pipeline.onValidated(id, verdict);
            case GossipInput.Explicit(PeerId peer, boolean wanted) -> explicit(peer, wanted);
            case GossipInput.Rate(PeerId peer, double score) -> rate(peer, score);
        }
        schedule();
        context.finish();
    }

    /**
     * Decodes an RPC ahead of its turn, and offers the verifications that it will probably need. The driver must pass each result to
     * {@link #receive}. Together, the two calls have the effect of {@link GossipInput.Received} at the time of the second.
     */
    public PreparedRpc prepare(PeerId from, Bytes encoded, Consumer<Precomputation<?>> precomputer) {
        GossipPeer peer = context.neighbours.get(from);
        if (peer == null || isGraylisted(peer)) {
            return new PreparedRpc(from, encoded, null);
        }
        Rpc rpc = decode(encoded);
        PreparedRpc prepared = new PreparedRpc(from, encoded, rpc);
        if (rpc != null) {
            for (GossipMessage message : rpc.messages()) {
                pipeline.prepare(prepared, message, precomputer);
            }
        }
        return prepared;
    }

    /** Handles an RPC, and verifies the signatures that have no result yet. */
    public void receive(PreparedRpc rpc, Env<? super GossipOutput> env) {
        context.begin(env);
        onRpc(rpc);
        pipeline.release(rpc);
        schedule();
        context.finish();
    }

    /** Numbers a message, and returns the computation that signs it. The driver passes the results to {@link #publish} in the same order. */
    public Precomputation<GossipMessage> number(String topic, Bytes data, long epochMs) {
        return pipeline.signer.prepare(topic, data, epochMs);
    }

    /** Like {@link GossipInput.Publish}, for a result of {@link #number}. */
    public void publish(long token, GossipMessage message, Env<? super GossipOutput> env) {
        context.begin(env);
        pipeline.publish(token, topic(message.topic()), message);
        schedule();
        context.finish();
    }

    /**
     * Handles a new outbound stream that replaces a neighbour's current one. The neighbour keeps its subscriptions, meshes and score,
     * and receives this host's subscriptions and GRAFTs again. For any other peer, this is the same as the input.
     */
    public void replaceStream(GossipInput.PeerUp up, Env<? super GossipOutput> env) {
        GossipPeer peer = context.neighbours.get(up.peer());
        if (peer == null || peer.version != up.version()) {
            handle(up, env);
            return;
        }
        context.begin(env);
        peerScores.onMoved(peer.peerScore, peer.ip, up.ip());
        peer.ip = up.ip();
        peer.outbound = up.outbound();
        greet(peer);
        // The old stream may have lost these. Repeating them changes nothing.
        recentlyLeft.forEach(env.nowNs(), (name, left) -> context.control(peer).subscription(name, /* joins= */ false));
        peer.topics.stream()
                .filter(topic -> topic.mesh.contains(peer))
                .forEach(topic -> context.control(peer).graft(topic.name));
        context.finish();
    }

    /**
     * Adds a subscriber to a topic's mesh even if that is large enough, because it may be the only link to another part of the overlay.
     * The mesh's upper bound, the backoff and the score still apply.
     */
    public void graft(String topic, PeerId subscriber, Env<? super GossipOutput> env) {
        TopicState state = context.topics.get(topic);
        GossipPeer peer = context.neighbours.get(subscriber);
        if (state != null && peer != null && peer.topics.contains(state)) {
            context.begin(env);
            meshes.graftBelow(config.mesh().degreeHigh(), state, peer);
            context.finish();
        }
    }

    /** Returns the sequence number of the last message that this host has published, or 0. */
    public long sequenceNumber() {
        return pipeline.signer.sequenceNumber();
    }

    /** Makes all further sequence numbers exceed one that an earlier run may have used, whatever the clock shows. */
    public void continueAfter(long sequenceNumber) {
        pipeline.signer.continueAfter(sequenceNumber);
    }

    /**
     * Returns and resets the number of messages, by joined topic, that were dropped for a reason. Each message counts once.
     *
     * @param reason {@link GossipCount#TOO_LONG} or {@link GossipCount#UNJUDGED}; for other counters the result is empty
     */
    public Map<String, Integer> takeLosses(GossipCount reason) {
        return pipeline.losses.take(reason);
    }

    private TopicState topic(String name) {
        return context.topics.computeIfAbsent(name, TopicState::new);
    }

    // ---- peers

    private void onPeerUp(GossipInput.PeerUp up) {
        if (context.neighbours.containsKey(up.peer())) {
            onPeerDown(up.peer());
        }
        if (context.neighbours.size() >= config.limits().neighbours()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        GossipPeer peer = new GossipPeer(up, peerScores.onConnected(up.peer(), up.ip(), context.nowNs()));
        context.neighbours.put(peer.id, peer);
        greet(peer);
    }

    /** Queues the first RPC of a stream. */
    private void greet(GossipPeer peer) {
        if (config.testExtension() && peer.version.hasExtensions()) {
            context.control(peer).testExtension();
        }
        for (TopicState topic : context.topics.values()) {
            if (topic.joined) {
                context.control(peer).subscription(topic.name, /* joins= */ true);
            }
        }
    }

    private void onPeerDown(PeerId id) {
        GossipPeer peer = context.neighbours.remove(id);
        if (peer == null) {
            return;
        }
        for (TopicState topic : List.copyOf(peer.topics)) {
            unsubscribe(peer, topic);
        }
        context.promises.removePeer(peer);
        gossip.removePeer(peer);
        peerScores.onDisconnected(peer.peerScore, peer.ip, context.nowNs());
    }

    private void unsubscribe(GossipPeer peer, TopicState topic) {
        meshes.removeFromMesh(topic, peer);
        topic.removePeer(peer);
        peer.topics.remove(topic);
        context.out(new GossipOutput.Present(topic.name, peer.id, false));
        removeIfUnused(topic);
    }

    private void removeIfUnused(TopicState topic) {
        if (topic.isEmpty()) {
            context.topics.remove(topic.name);
        }
    }

    private void onPeerRecord(PeerId id, Bytes envelope) {
        GossipPeer peer = context.neighbours.get(id);
        if (peer != null && envelope.length() <= config.limits().recordBytesMax()) {
            peer.record = envelope;
        }
    }

    private void explicit(PeerId id, boolean wanted) {
        if (!wanted) {
            context.explicit.remove(id);
        } else if (context.explicit.add(id)) {
            GossipPeer peer = context.neighbours.get(id);
            if (peer == null) {
                context.out(new GossipOutput.Seek(id, Bytes.EMPTY, id));
            } else {
                peer.topics.forEach(topic -> meshes.removeFromMesh(topic, peer));
            }
        }
    }

    private void rate(PeerId id, double score) {
        GossipPeer peer = context.neighbours.get(id);
        if (peer != null) {
            peer.peerScore.setApplicationScore(score);
        }
    }

    // ---- topics

    private void join(TopicState topic, TopicRules rules) {
        topic.rules = rules;
        if (!topic.joined) {
            topic.joined = true;
            recentlyLeft.remove(topic.name, context.nowNs());
            meshes.join(topic);
        }
    }

    private void leave(String name) {
        TopicState topic = context.topics.get(name);
        if (topic != null && topic.joined) {
            topic.joined = false;
            recentlyLeft.put(name, true, context.nowNs() + config.gossip().seenTtlNs());
            pipeline.losses.forget(name);
            meshes.leave(topic);
            removeIfUnused(topic);
        }
    }

    // ---- received RPCs

    private void onRpc(PreparedRpc received) {
        GossipPeer peer = context.neighbours.get(received.from);
        if (peer != null) {
            read(peer, received).ifPresent(rpc -> onRpc(peer, rpc));
        } else if (context.neighbours.size() < config.limits().neighbours()) {
            onRpcOfFormerNeighbour(received.from, received);
        }
    }

    /** The last RPCs can follow their sender's departure, and the sender may have seen them read. Only their messages still matter. */
    private void onRpcOfFormerNeighbour(PeerId from, PreparedRpc received) {
        GossipPeer peer = new GossipPeer(
                new GossipInput.PeerUp(
                        from,
                        GossipVersion.FLOODSUB,
                        /* outbound= */ false,
                        Optional.empty(),
                        IdForm.PEER_ID,
                        /* trusted= */ false),
                peerScores.onConnected(from, Optional.empty(), context.nowNs()));
        read(peer, received).ifPresent(rpc -> rpc.messages().forEach(message -> pipeline.receive(peer, message)));
        peerScores.onDisconnected(peer.peerScore, peer.ip, context.nowNs());
    }

    private boolean isGraylisted(GossipPeer peer) {
        return peer.ownScore() < config.scoring().thresholds().graylist() && !context.isExplicit(peer);
    }

    private @Nullable Rpc decode(Bytes encoded) {
        try {
            return RpcReader.read(encoded, config.limits());
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private Optional<Rpc> read(GossipPeer peer, PreparedRpc received) {
        if (isGraylisted(peer)) {
            context.count(GossipCount.GRAYLISTED);
            return Optional.empty();
        }
        Rpc rpc = received.decoded == null ? decode(received.encoded) : received.decoded;
        if (rpc == null) {
            context.count(GossipCount.MALFORMED);
            peer.peerScore.penalize(1);
            return Optional.empty();
        }
        if (rpc.dropped() > 0) {
            context.count(GossipCount.TOO_MANY, rpc.dropped());
        }
        return Optional.of(rpc);
    }

    private void onRpc(GossipPeer peer, Rpc rpc) {
        if (!peer.rpcReceived) {
            peer.rpcReceived = true;
            if (rpc.testExtension() && config.testExtension()) {
                context.count(GossipCount.TEST_EXTENSION);
                context.send(List.of(peer), PendingControl.testMessage(), GossipOutput.Weight.FIRM);
            }
        }
        rpc.subscriptions().forEach(entry -> onSubscription(peer, entry));
        rpc.messages().forEach(message -> pipeline.receive(peer, message));
        gossip.onIDontWant(peer, rpc.idontwantIds(), tick);
        gossip.onIHave(peer, rpc.ihaves());
        gossip.onIWant(peer, rpc.iwantIds());
        for (String name : rpc.grafts()) {
            TopicState topic = context.topics.get(name);
            if (topic != null && peer.version.hasMesh()) {
                onGraft(peer, topic);
            }
        }
        for (Rpc.Prune entry : rpc.prunes()) {
            TopicState topic = context.topics.get(entry.topic());
            if (topic != null) {
                meshes.onPrune(peer, topic, entry);
            }
        }
    }

    /**
     * Handles a GRAFT. It implies a subscription, even if the peer has not announced one; otherwise the peer would not
     * be removed from the mesh when it disconnects.
     */
    private void onGraft(GossipPeer peer, TopicState topic) {
        if (topic.joined) {
            onSubscription(peer, new Rpc.Subscription(topic.name, /* joins= */ true));
        }
        if (!topic.joined || peer.topics.contains(topic)) {
            meshes.onGraft(peer, topic);
        }
    }

    private void onSubscription(GossipPeer peer, Rpc.Subscription subscription) {
        TopicState known = context.topics.get(subscription.topic());
        if (!subscription.joins()) {
            if (known != null && peer.topics.contains(known)) {
                unsubscribe(peer, known);
            }
        } else if (known == null || !peer.topics.contains(known)) {
            boolean shared = known != null && known.joined;
            if (!shared && peer.topics.size() >= config.limits().topicsPerPeer()) {
                context.count(GossipCount.SUBSCRIPTIONS_FULL);
                return;
            }
            if (shared && context.topics.size() > config.limits().topicsPerPeer()) {
                // The peer may have applied the same limit to our subscription before it joined the topic.
                context.control(peer).subscription(subscription.topic(), /* joins= */ true);
            }
            TopicState topic = topic(subscription.topic());
            peer.topics.add(topic);
            topic.subscribers.add(peer);
            context.out(new GossipOutput.Present(topic.name, peer.id, true));
            meshes.onSubscribed(topic, peer);
            pipeline.onSubscribed(topic, peer);
        }
    }

    // ---- heartbeat

    /** Schedules the heartbeat, which runs as long as there are neighbours, explicit peers or cache entries. */
    private void schedule() {
        boolean busy = !context.neighbours.isEmpty()
                || !context.explicit.isEmpty()
                || !context.cache.isEmpty()
                || context.seen.size() > 0;
        if (!busy) {
            nextHeartbeatNs = Env.NEVER;
        } else if (nextHeartbeatNs == Env.NEVER) {
            nextHeartbeatNs = context.nowNs() + config.mesh().firstHeartbeatNs();
        }
    }

    private void heartbeatIfDue() {
        long nowNs = context.nowNs();
        if (nowNs < nextHeartbeatNs) {
            return;
        }
        nextHeartbeatNs = nowNs + config.mesh().heartbeatNs();
        tick++;
        gossip.heartbeat(tick);
        if (nowNs - lastDecayNs >= config.scoring().decayIntervalNs()) {
            lastDecayNs = nowNs;
            context.neighbours.values().forEach(peer -> peer.peerScore.decay(nowNs));
            peerScores.expire(nowNs);
        }
        Map<String, List<MessageCache.CachedMessage>> recent = context.cache.recentByTopic();
        for (TopicState topic : new ArrayList<>(context.topics.values())) {
            if (topic.joined) {
                meshes.heartbeat(topic, tick);
            } else if (!topic.fanout.isEmpty() && topic.fanoutUntilNs <= nowNs) {
                topic.fanout.clear();
                removeIfUnused(topic);
            }
            if (topic.joined || !topic.fanout.isEmpty()) {
                gossip.emitGossip(topic, recent.getOrDefault(topic.name, List.of()));
            }
        }
        context.cache.shift();
        pipeline.expire(nowNs);
        meshes.expire(nowNs);
        recentlyLeft.expire(nowNs);
        if (tick % EXPLICIT_TICKS == 0) {
            context.explicit.stream()
                    .filter(peer -> !context.neighbours.containsKey(peer))
                    .forEach(peer -> context.out(new GossipOutput.Seek(peer, Bytes.EMPTY, peer)));
        }
    }

    // ---- inspection

    /** Returns the value of one counter. */
    public long counted(GossipCount counter) {
        return context.counted(counter);
    }

    /** Returns all non-zero counters, keyed by {@link GossipCount#code}. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        Arrays.stream(GossipCount.values())
                .filter(counter -> context.counted(counter) > 0)
                .forEach(counter -> all.put(counter.code(), context.counted(counter)));
        return all;
    }

    /** Returns whether a message is in the message cache, from which a topic's first neighbour receives unsent messages. */
    public boolean isCached(Bytes id) {
        return context.cache.get(id) != null;
    }

    /** Returns the neighbours that have subscribed to a topic. */
    public List<PeerId> present(String topic) {
        TopicState known = context.topics.get(topic);
        return known == null
                ? List.of()
                : known.subscribers.stream().map(peer -> peer.id).toList();
    }

    /** Returns an RPC with a neighbour's current subscriptions, which restores them after it has gone down and come up again. */
    public Bytes subscriptionsOf(PeerId id) {
        GossipPeer peer = context.neighbours.get(id);
        ProtoWriter rpc = new ProtoWriter();
        if (peer != null) {
            peer.topics.forEach(topic -> rpc.bytes(
                    1,
                    new ProtoWriter()
                            .varint(1, 1)
                            .bytes(2, Bytes.utf8(topic.name))
                            .toBytes()));
        }
        return rpc.toBytes();
    }

    /** Returns the neighbours in the mesh of a topic. */
    public List<PeerId> mesh(String topic) {
        TopicState known = context.topics.get(topic);
        return known == null
                ? List.of()
                : known.mesh.stream().map(peer -> peer.id).toList();
    }

    /** Returns the score of each neighbour. */
    public Map<PeerId, Double> scores() {
        Map<PeerId, Double> all = new TreeMap<>();
        context.neighbours.values().forEach(peer -> all.put(peer.id, peer.score()));
        return all;
    }
}
