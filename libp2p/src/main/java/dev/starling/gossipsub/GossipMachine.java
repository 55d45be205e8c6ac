package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.ProofVerifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The GossipSub router of one host, for all its topics. */
public final class GossipMachine implements Machine<GossipInput, GossipOutput> {
    private static final int STANDINGS_MAX = 10_000;
    /**
     * The number of heartbeats between attempts to reconnect to explicit peers. The first attempt is made when the peer
     * is added.
     */
    private static final int EXPLICIT_TICKS = 300;

    private final GossipConfig config;
    private final GossipContext context;
    private final Standings standings;
    private final MeshKeeper meshes;
    private final GossipTalk talk;
    private final MessagePath path;
    private long tick;
    private long beatNs = Env.NEVER;
    private long fadedNs;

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
        standings = new Standings(config.scoring(), STANDINGS_MAX);
        meshes = new MeshKeeper(context);
        talk = new GossipTalk(context);
        path = new MessagePath(context, talk, identity, verifier);
    }

    @Override
    public long deadlineNs() {
        return beatNs;
    }

    @Override
    public void handle(GossipInput input, Env<? super GossipOutput> env) {
        context.begin(env);
        switch (input) {
            case GossipInput.Received(PeerId from, Bytes rpc) -> received(from, rpc);
            case GossipInput.PeerUp up -> up(up);
            case GossipInput.PeerDown(PeerId peer) -> down(peer);
            case GossipInput.Recorded(PeerId peer, Bytes envelope) -> recorded(peer, envelope);
            case GossipInput.Tick() -> beatIfDue();
            case GossipInput.Join(String name, TopicRules rules) -> join(topic(name), rules);
            case GossipInput.Leave(String name) -> leave(name);
            case GossipInput.Publish(long token, String name, Bytes data) -> path.publish(token, topic(name), data);
            case GossipInput.Judged(Bytes id, Verdict verdict) -> path.judged(id, verdict);
            case GossipInput.Explicit(PeerId peer, boolean wanted) -> explicit(peer, wanted);
            case GossipInput.Rate(PeerId peer, double score) -> rate(peer, score);
        }
        schedule();
        context.finish();
    }

    private TopicState topic(String name) {
        return context.topics.computeIfAbsent(name, TopicState::new);
    }

    // ---- peers

    private void up(GossipInput.PeerUp up) {
        if (context.neighbours.containsKey(up.peer())) {
            down(up.peer());
        }
        if (context.neighbours.size() >= config.limits().neighbours()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        Neighbour peer = new Neighbour(up, standings.enter(up.peer(), up.ip(), context.nowNs()));
        context.neighbours.put(peer.id, peer);
        if (config.testExtension() && peer.version.hasExtensions()) {
            context.tell(peer).testExtension();
        }
        for (TopicState topic : context.topics.values()) {
            if (topic.joined) {
                context.tell(peer).subscription(topic.name, /* joins= */ true);
            }
        }
    }

    private void down(PeerId id) {
        Neighbour peer = context.neighbours.remove(id);
        if (peer == null) {
            return;
        }
        for (TopicState topic : List.copyOf(peer.topics)) {
            absent(peer, topic);
        }
        context.promises.gone(peer);
        talk.gone(peer);
        standings.leave(peer.standing, peer.ip, context.nowNs());
    }

    private void absent(Neighbour peer, TopicState topic) {
        meshes.gone(topic, peer);
        topic.without(peer);
        peer.topics.remove(topic);
        context.out(new GossipOutput.Present(topic.name, peer.id, false));
        forget(topic);
    }

    private void forget(TopicState topic) {
        if (topic.isEmpty()) {
            context.topics.remove(topic.name);
        }
    }

    private void recorded(PeerId id, Bytes envelope) {
        Neighbour peer = context.neighbours.get(id);
        if (peer != null && envelope.length() <= config.limits().recordBytesMax()) {
            peer.record = envelope;
        }
    }

    private void explicit(PeerId id, boolean wanted) {
        if (!wanted) {
            context.explicit.remove(id);
        } else if (context.explicit.add(id)) {
            Neighbour peer = context.neighbours.get(id);
            if (peer == null) {
                context.out(new GossipOutput.Seek(id, Bytes.EMPTY, id));
            } else {
                peer.topics.forEach(topic -> meshes.gone(topic, peer));
            }
        }
    }

    private void rate(PeerId id, double score) {
        Neighbour peer = context.neighbours.get(id);
        if (peer != null) {
            peer.standing.application(score);
        }
    }

    // ---- topics

    private void join(TopicState topic, TopicRules rules) {
        topic.rules = rules;
        if (!topic.joined) {
            topic.joined = true;
            meshes.join(topic);
        }
    }

    private void leave(String name) {
        TopicState topic = context.topics.get(name);
        if (topic != null && topic.joined) {
            topic.joined = false;
            meshes.leave(topic);
            forget(topic);
        }
    }

    // ---- received RPCs

    private void received(PeerId from, Bytes encoded) {
        Neighbour peer = context.neighbours.get(from);
        if (peer == null) {
            return;
        }
        if (peer.score() < config.scoring().thresholds().graylist() && !context.isExplicit(peer)) {
            context.count(GossipCount.GRAYLISTED);
            return;
        }
        Rpc rpc;
        try {
            rpc = RpcReader.read(encoded, config.limits());
        } catch (IllegalArgumentException malformed) {
            context.count(GossipCount.MALFORMED);
            peer.standing.misdeed(1);
            return;
        }
        if (rpc.leftOut() > 0) {
            context.count(GossipCount.TOO_MANY, rpc.leftOut());
        }
        if (!peer.heard) {
            peer.heard = true;
            if (rpc.testExtension() && config.testExtension()) {
                context.count(GossipCount.TEST_EXTENSION);
                context.send(List.of(peer), Unsaid.testMessage(), GossipOutput.Weight.FIRM);
            }
        }
        rpc.subscriptions().forEach(said -> subscribing(peer, said));
        rpc.messages().forEach(message -> path.receive(peer, message));
        talk.onUnwanted(peer, rpc.unwanted(), tick);
        talk.onHaving(peer, rpc.having());
        talk.onAsked(peer, rpc.asked());
        for (String name : rpc.grafts()) {
            TopicState topic = context.topics.get(name);
            if (topic != null && peer.version.hasMesh()) {
                grafting(peer, topic);
            }
        }
        for (Rpc.Pruning said : rpc.prunes()) {
            TopicState topic = context.topics.get(said.topic());
            if (topic != null) {
                meshes.onPrune(peer, topic, said);
            }
        }
    }

    /**
     * Handles a GRAFT. It implies a subscription, even if the peer has not announced one; otherwise the peer would not
     * be removed from the mesh when it disconnects.
     */
    private void grafting(Neighbour peer, TopicState topic) {
        if (topic.joined) {
            subscribing(peer, new Rpc.Subscribing(topic.name, /* joins= */ true));
        }
        if (!topic.joined || peer.topics.contains(topic)) {
            meshes.onGraft(peer, topic);
        }
    }

    private void subscribing(Neighbour peer, Rpc.Subscribing said) {
        TopicState known = context.topics.get(said.topic());
        if (!said.joins()) {
            if (known != null && peer.topics.contains(known)) {
                absent(peer, known);
            }
        } else if (known == null || !peer.topics.contains(known)) {
            if (peer.topics.size() >= config.limits().topicsOfPeer()) {
                context.count(GossipCount.SUBSCRIPTIONS_FULL);
                return;
            }
            TopicState topic = topic(said.topic());
            peer.topics.add(topic);
            topic.subscribers.add(peer);
            context.out(new GossipOutput.Present(topic.name, peer.id, true));
            meshes.subscribed(topic, peer);
            path.subscribed(topic, peer);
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
            beatNs = Env.NEVER;
        } else if (beatNs == Env.NEVER) {
            beatNs = context.nowNs() + config.mesh().firstHeartbeatNs();
        }
    }

    private void beatIfDue() {
        long nowNs = context.nowNs();
        if (nowNs < beatNs) {
            return;
        }
        beatNs = nowNs + config.mesh().heartbeatNs();
        tick++;
        talk.beat(tick);
        if (nowNs - fadedNs >= config.scoring().decayNs()) {
            fadedNs = nowNs;
            context.neighbours.values().forEach(peer -> peer.standing.fade(nowNs));
            standings.expire(nowNs);
        }
        for (TopicState topic : new ArrayList<>(context.topics.values())) {
            if (topic.joined) {
                meshes.beat(topic, tick);
            } else if (!topic.fanout.isEmpty() && topic.fanoutUntilNs <= nowNs) {
                topic.fanout.clear();
                forget(topic);
            }
            if (topic.joined || !topic.fanout.isEmpty()) {
                talk.gossip(topic);
            }
        }
        context.cache.shift();
        path.expire(nowNs);
        meshes.expire(nowNs);
        if (tick % EXPLICIT_TICKS == 0) {
            context.explicit.stream()
                    .filter(peer -> !context.neighbours.containsKey(peer))
                    .forEach(peer -> context.out(new GossipOutput.Seek(peer, Bytes.EMPTY, peer)));
        }
    }

    // ---- inspection

    /** Returns the value of one counter. */
    public long counted(GossipCount what) {
        return context.counted(what);
    }

    /** Returns all non-zero counters, keyed by {@link GossipCount#code}. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        Arrays.stream(GossipCount.values())
                .filter(what -> context.counted(what) > 0)
                .forEach(what -> all.put(what.code(), context.counted(what)));
        return all;
    }

    /** Returns the neighbours that have subscribed to a topic. */
    public List<PeerId> present(String topic) {
        TopicState known = context.topics.get(topic);
        return known == null
                ? List.of()
                : known.subscribers.stream().map(peer -> peer.id).toList();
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
