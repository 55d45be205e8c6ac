package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.ProofVerifier;
import dev.starling.tables.ExpiringMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Processes pubsub messages: deduplication, signature verification, validation, delivery and forwarding. It also
 * publishes the host's own messages.
 */
final class MessagePath {
    /** The validation timeout. A message that has no result after this time is dropped. */
    private static final long JUDGED_WITHIN_NS = 30_000_000_000L;

    private record Waiting(TopicState topic, GossipMessage message, Neighbour via, SeenMessages.Entry entry) {}

    private final GossipContext context;
    private final GossipTalk talk;
    private final Authorship authorship;
    private final Bytes self;
    private final ExpiringMap<Bytes, Waiting> waiting;

    MessagePath(GossipContext context, GossipTalk talk, Identity identity, ProofVerifier verifier) {
        this.context = context;
        this.talk = talk;
        authorship = new Authorship(context.config.signing(), identity, verifier);
        self = identity.peerId().bytes();
        waiting = new ExpiringMap<>(context.config.limits().judgedMax());
    }

    // ---- received messages

    void receive(Neighbour via, GossipMessage message) {
        TopicState topic = context.topics.get(message.topic());
        if (topic == null || !topic.joined) {
            context.count(GossipCount.FOREIGN_TOPIC);
            return;
        }
        Optional<GossipCount> misfit = authorship.misfit(message);
        if (misfit.isPresent()) {
            context.count(misfit.get());
            via.standing.invalid(topic);
            return;
        }
        Bytes id = topic.rules.ids().of(message);
        SeenMessages.Entry known = context.seen.get(id);
        if (known != null) {
            context.promises.kept(id);
            again(via, topic, known);
            return;
        }
        boolean numbered = message.from() != null && topic.rules.hasDefaultIds();
        long nowNs = context.nowNs();
        if (tooLong(topic, message)) {
            passOver(id, message, GossipCount.TOO_LONG);
        } else if (numbered && context.seen.isOld(id, nowNs, context.epochMs())) {
            passOver(id, message, GossipCount.REPLAYED);
        } else if (message.isFrom(self)) {
            passOver(id, message, GossipCount.NOT_OURS);
        } else if (!authorship.holds(message)) {
            // The id is not marked as seen, because the genuine message with this id may still arrive.
            context.count(GossipCount.BAD_SIGNATURE);
            via.standing.invalid(topic);
        } else {
            context.count(GossipCount.RECEIVED);
            context.promises.kept(id);
            SeenMessages.Entry entry = context.seen.add(id, numbered, nowNs, context.epochMs());
            // IDONTWANT follows the signature check. Otherwise a forged message could stop peers from sending the
            // genuine one.
            talk.announce(topic, id, message, via);
            judge(id, new Waiting(topic, message, via, entry));
        }
    }

    /** Drops a message. If its signature is valid, it still fulfils the IWANT promises for its id. */
    private void passOver(Bytes id, GossipMessage message, GossipCount why) {
        context.count(why);
        if (context.promises.has(id) && authorship.holds(message)) {
            context.promises.kept(id);
        }
    }

    private boolean tooLong(TopicState topic, GossipMessage message) {
        int most = topic.rules.messageBytesMax().orElse(context.config.limits().messageBytesMax());
        return message.content().length() > most;
    }

    /** Handles a duplicate, which affects the score of its sender. */
    private void again(Neighbour via, TopicState topic, SeenMessages.Entry known) {
        context.count(GossipCount.DUPLICATES);
        switch (known.state) {
            case UNJUDGED -> known.alsoFrom(via);
            case GOOD -> {
                if (context.nowNs() - known.judgedNs
                        <= topic.rules.scoring().mesh().windowNs()) {
                    via.standing.alsoPassedOn(topic);
                }
            }
            case BAD -> via.standing.invalid(topic);
            case IGNORED -> {}
        }
    }

    private void judge(Bytes id, Waiting message) {
        if (!message.topic.rules.judged()) {
            accept(id, message);
        } else if (waiting.size() >= context.config.limits().judgedMax()) {
            // Forget the id, so that a later copy can be validated when the queue has room.
            context.seen.remove(id);
            context.count(GossipCount.UNJUDGED);
        } else {
            waiting.put(id, message, context.nowNs() + JUDGED_WITHIN_NS);
            context.out(new GossipOutput.Judge(id, message.message, message.via.id));
        }
    }

    void judged(Bytes id, Verdict verdict) {
        Waiting message = waiting.remove(id, context.nowNs());
        if (message == null) {
            return;
        }
        SeenMessages.Entry entry = message.entry;
        switch (verdict) {
            case ACCEPT -> accept(id, message);
            case REJECT -> {
                context.count(GossipCount.REJECTED);
                entry.judged(SeenMessages.State.BAD, context.nowNs());
                message.via.standing.invalid(message.topic);
                entry.takeOthers().forEach(other -> other.standing.invalid(message.topic));
            }
            case IGNORE -> {
                context.count(GossipCount.IGNORED);
                entry.judged(SeenMessages.State.IGNORED, context.nowNs());
                entry.takeOthers();
            }
        }
    }

    private void accept(Bytes id, Waiting accepted) {
        SeenMessages.Entry entry = accepted.entry;
        TopicState topic = accepted.topic;
        entry.judged(SeenMessages.State.GOOD, context.nowNs());
        accepted.via.standing.first(topic);
        List<Neighbour> others = entry.takeOthers();
        others.forEach(other -> other.standing.alsoPassedOn(topic));
        if (!topic.joined) {
            return;
        }
        context.cache.add(id, accepted.message);
        context.count(GossipCount.DELIVERED);
        context.out(new GossipOutput.Delivered(id, accepted.message, accepted.via.id));
        passOn(id, accepted, others);
    }

    private void passOn(Bytes id, Waiting accepted, List<Neighbour> others) {
        TopicState topic = accepted.topic;
        Set<Neighbour> to = new LinkedHashSet<>();
        for (Neighbour peer : topic.mesh) {
            offer(id, peer, to);
        }
        if (topic.mesh.size() < topic.subscribers.size()) {
            for (Neighbour peer : topic.subscribers) {
                if (takesAll(peer)) {
                    offer(id, peer, to);
                }
            }
        }
        to.remove(accepted.via);
        others.forEach(to::remove);
        to.removeIf(peer -> accepted.message.isFrom(peer.id.bytes()));
        if (!to.isEmpty()) {
            context.count(GossipCount.FORWARDED, to.size());
            context.send(to, Frames.of(accepted.message), GossipOutput.Weight.MESSAGE);
        }
    }

    /** Returns whether the peer receives every message, which applies to explicit peers and FloodSub peers. */
    private boolean takesAll(Neighbour peer) {
        return context.isExplicit(peer)
                || (!peer.version.hasMesh()
                        && peer.score() >= context.config.scoring().thresholds().publish());
    }

    private void offer(Bytes id, Neighbour peer, Set<Neighbour> to) {
        if (!peer.unwanted.isEmpty() && peer.unwanted.containsKey(id)) {
            context.count(GossipCount.IDONTWANT_HEEDED);
        } else {
            to.add(peer);
        }
    }

    // ---- publishing

    void publish(long token, TopicState topic, Bytes data) {
        GossipMessage message = authorship.publish(topic.name, data, context.epochMs());
        Bytes id = topic.rules.ids().of(message);
        boolean numbered = message.from() != null && topic.rules.hasDefaultIds();
        List<PeerId> ids = List.of();
        if (!context.seen.has(id)) {
            context.seen
                    .add(id, numbered, context.nowNs(), context.epochMs())
                    .judged(SeenMessages.State.GOOD, context.nowNs());
            context.count(GossipCount.PUBLISHED);
            Set<Neighbour> to = listeners(topic);
            context.cache.add(id, message).unheard = to.isEmpty();
            context.send(to, Frames.of(message), GossipOutput.Weight.MESSAGE);
            ids = to.stream().map(peer -> peer.id).toList();
        }
        context.out(new GossipOutput.Published(token, id, ids));
    }

    private Set<Neighbour> listeners(TopicState topic) {
        double threshold = context.config.scoring().thresholds().publish();
        Set<Neighbour> to = new LinkedHashSet<>();
        for (Neighbour peer : topic.subscribers) {
            if (takesAll(peer) || (context.config.floodPublish() && peer.score() >= threshold)) {
                to.add(peer);
            }
        }
        if (!context.config.floodPublish()) {
            Set<Neighbour> some = topic.joined ? topic.mesh : fanout(topic, threshold);
            to.addAll(some);
            to.addAll(context.choose(
                    topic.subscribers,
                    context.config.mesh().wanted() - some.size(),
                    peer -> !to.contains(peer) && peer.score() >= threshold));
        }
        return to;
    }

    /** Fills and returns the topic's fanout set, and extends its TTL. */
    private Set<Neighbour> fanout(TopicState topic, double threshold) {
        topic.fanoutUntilNs = context.nowNs() + context.config.mesh().fanoutNs();
        topic.fanout.addAll(context.choose(
                topic.subscribers,
                context.config.mesh().wanted() - topic.fanout.size(),
                peer -> !topic.fanout.contains(peer) && peer.score() >= threshold));
        return topic.fanout;
    }

    /** Sends a new subscriber the recently published messages that had no recipient. */
    void subscribed(TopicState topic, Neighbour peer) {
        if (!context.cache.isEmpty()) {
            List<GossipMessage> unheard = new ArrayList<>(0);
            context.cache.takeUnheard(topic.name).forEach(kept -> unheard.add(kept.message));
            for (GossipMessage message : unheard) {
                context.send(List.of(peer), Frames.of(message), GossipOutput.Weight.MESSAGE);
            }
        }
    }

    void expire(long nowNs) {
        waiting.expire(nowNs);
        context.seen.expire(nowNs);
    }
}
