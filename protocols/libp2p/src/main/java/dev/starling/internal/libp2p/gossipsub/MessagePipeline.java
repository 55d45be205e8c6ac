package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.internal.libp2p.gossipsub.PreparedRpc.Check;
import dev.starling.internal.libp2p.gossipsub.ValidationQueue.PendingMessage;
import dev.starling.libp2p.GossipMessage;
import dev.starling.libp2p.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Processes pubsub messages: deduplication, signature verification, validation, delivery and forwarding. It also
 * publishes the host's own messages.
 */
final class MessagePipeline {
    final MessageSigner signer;
    final MessageLosses losses = new MessageLosses();

    private final GossipContext context;
    private final GossipControl gossip;
    private final Bytes self;
    private final ValidationQueue validating;
    /** The verifications of the prepared RPCs by message id. The map is never iterated. */
    private final Map<Bytes, Check> checks = new HashMap<>(0);

    MessagePipeline(GossipContext context, GossipControl gossip, Identity identity, ProofVerifier verifier) {
        this.context = context;
        this.gossip = gossip;
        signer = new MessageSigner(context.config.signing(), identity, verifier);
        self = identity.peerId().bytes();
        validating = new ValidationQueue(context.config.limits());
    }

    // ---- received messages

    /** Offers the verification of a message that {@link #receive} would verify now, unless a copy of it is being verified. */
    void prepare(PreparedRpc rpc, GossipMessage message, Consumer<Precomputation<?>> precomputer) {
        TopicState topic = context.topics.get(message.topic());
        if (topic == null
                || !topic.joined
                || message.signature() == null
                || signer.policyViolation(message).isPresent()
                || tooLong(topic, message)
                || GossipMessages.isFrom(message, self)) {
            return;
        }
        Bytes id = topic.rules.ids().of(message);
        if (context.seen.has(id)) {
            return;
        }
        Check check = checks.get(id);
        if (check == null) {
            check = new Check(
                    id, message, new Precomputation<>(message.encoded().length(), () -> signer.verify(message)));
            checks.put(id, check);
            precomputer.accept(check.valid());
        }
        rpc.checks.add(check);
    }

    /** Forgets the verifications of an RPC that has been handled. */
    void release(PreparedRpc rpc) {
        for (Check check : rpc.checks) {
            checks.remove(check.id());
        }
    }

    /** A forgery can have the id of a genuine message, so a result applies only to the same bytes. */
    private boolean verify(Bytes id, GossipMessage message) {
        Check check = checks.get(id);
        if (check != null && check.message().encoded().equals(message.encoded())) {
            return check.valid().get();
        }
        return signer.verify(message);
    }

    void receive(GossipPeer via, GossipMessage message) {
        TopicState topic = context.topics.get(message.topic());
        if (topic == null || !topic.joined) {
            context.count(GossipCount.FOREIGN_TOPIC);
            return;
        }
        Optional<GossipCount> violation = signer.policyViolation(message);
        if (violation.isPresent()) {
            context.count(violation.get());
            via.peerScore.onInvalidMessage(topic);
            return;
        }
        Bytes id = topic.rules.ids().of(message);
        SeenMessages.Entry seen = context.seen.get(id);
        SeenMessages.Entry known = seen == null ? validating.entryOf(id) : seen;
        if (known != null) {
            context.promises.fulfil(id);
            onDuplicate(via, topic, known);
            return;
        }
        boolean numbered = message.from() != null && topic.rules.hasDefaultIds();
        long nowNs = context.nowNs();
        boolean outdated = numbered && context.seen.isReplay(id, nowNs, context.epochMs());
        if (tooLong(topic, message)) {
            losses.add(GossipCount.TOO_LONG, topic.name, id);
            drop(id, message, GossipCount.TOO_LONG);
        } else if (outdated && !GossipMessages.isFrom(message, via.id.bytes())) {
            drop(id, message, GossipCount.REPLAYED);
        } else if (GossipMessages.isFrom(message, self)) {
            drop(id, message, GossipCount.NOT_OURS);
        } else if (!verify(id, message)) {
            // The id is not marked as seen, because the genuine message with this id may still arrive.
            context.count(GossipCount.BAD_SIGNATURE);
            via.peerScore.onInvalidMessage(topic);
        } else {
            context.count(GossipCount.RECEIVED);
            context.promises.fulfil(id);
            if (outdated) {
                // An author does not replay its own messages.
                context.seen.onRestarted(id, nowNs);
            }
            SeenMessages.Entry entry = context.seen.add(id, numbered, nowNs, context.epochMs());
            // IDONTWANT follows the signature check. Otherwise a forged message could stop peers from sending the
            // genuine one.
            gossip.sendIDontWant(topic, id, message, via);
            validate(id, new PendingMessage(topic, message, via, entry));
        }
    }

    /** Drops a message. If its signature is valid, it still fulfils the IWANT promises for its id. */
    private void drop(Bytes id, GossipMessage message, GossipCount reason) {
        context.count(reason);
        if (context.promises.has(id) && verify(id, message)) {
            context.promises.fulfil(id);
        }
    }

    private boolean tooLong(TopicState topic, GossipMessage message) {
        int limit = topic.rules.messageBytesMax().orElse(context.config.limits().messageBytesMax());
        return message.content().length() > limit;
    }

    /** Handles a duplicate, which affects the score of its sender. */
    private void onDuplicate(GossipPeer via, TopicState topic, SeenMessages.Entry known) {
        context.count(GossipCount.DUPLICATES);
        switch (known.state) {
            case UNJUDGED -> known.addDuplicateSender(via);
            case GOOD -> {
                if (context.nowNs() - known.validatedNs
                        <= topic.rules.scoring().meshDeliveries().windowNs()) {
                    via.peerScore.onDuplicateDelivery(topic);
                }
            }
            case BAD -> via.peerScore.onInvalidMessage(topic);
            case IGNORED -> {}
        }
    }

    private void validate(Bytes id, PendingMessage message) {
        if (!message.topic().rules.judged()) {
            accept(id, message);
        } else if (validating.offer(id, message, context.nowNs())) {
            context.out(new GossipOutput.Judge(id, message.message(), message.via().id));
        } else {
            dropUnjudged(id, message);
        }
    }

    /** Drops a message and forgets its id, so that a later copy can be validated. */
    private void dropUnjudged(Bytes id, PendingMessage message) {
        context.seen.remove(id);
        losses.add(GossipCount.UNJUDGED, message.topic().name, id);
        context.count(GossipCount.UNJUDGED);
    }

    void onValidated(Bytes id, Verdict verdict) {
        PendingMessage message = validating.remove(id, context.nowNs());
        if (message == null) {
            return;
        }
        SeenMessages.Entry entry = message.entry();
        switch (verdict) {
            case ACCEPT -> accept(id, message);
            case REJECT -> {
                context.count(GossipCount.REJECTED);
                entry.setResult(SeenMessages.State.BAD, context.nowNs());
                message.via().peerScore.onInvalidMessage(message.topic());
                entry.takeDuplicateSenders().forEach(other -> other.peerScore.onInvalidMessage(message.topic()));
            }
            case IGNORE -> {
                context.count(GossipCount.IGNORED);
                entry.setResult(SeenMessages.State.IGNORED, context.nowNs());
                entry.takeDuplicateSenders();
            }
        }
    }

    private void accept(Bytes id, PendingMessage accepted) {
        SeenMessages.Entry entry = accepted.entry();
        TopicState topic = accepted.topic();
        entry.setResult(SeenMessages.State.GOOD, context.nowNs());
        accepted.via().peerScore.onFirstDelivery(topic);
        List<GossipPeer> others = entry.takeDuplicateSenders();
        others.forEach(other -> other.peerScore.onDuplicateDelivery(topic));
        if (!topic.joined) {
            return;
        }
        context.cache.add(id, accepted.message());
        context.count(GossipCount.DELIVERED);
        context.out(new GossipOutput.Delivered(id, accepted.message(), accepted.via().id));
        forward(id, accepted, others);
    }

    private void forward(Bytes id, PendingMessage accepted, List<GossipPeer> others) {
        TopicState topic = accepted.topic();
        Set<GossipPeer> to = new LinkedHashSet<>();
        for (GossipPeer peer : topic.mesh) {
            offer(id, peer, to);
        }
        if (topic.mesh.size() < topic.subscribers.size()) {
            for (GossipPeer peer : topic.subscribers) {
                if (receivesAll(peer)) {
                    offer(id, peer, to);
                }
            }
        }
        to.remove(accepted.via());
        others.forEach(to::remove);
        to.removeIf(peer -> GossipMessages.isFrom(accepted.message(), peer.id.bytes()));
        if (!to.isEmpty()) {
            context.count(GossipCount.FORWARDED, to.size());
            context.send(to, Frames.of(accepted.message()), GossipOutput.Weight.MESSAGE);
        }
    }

    /** Returns whether the peer receives every message, which applies to explicit peers and FloodSub peers. */
    private boolean receivesAll(GossipPeer peer) {
        return context.isExplicit(peer)
                || (!peer.version.hasMesh()
                        && peer.ownScore()
                                >= context.config.scoring().thresholds().publish());
    }

    private void offer(Bytes id, GossipPeer peer, Set<GossipPeer> to) {
        if (!peer.unwanted.isEmpty() && peer.unwanted.containsKey(id)) {
            context.count(GossipCount.IDONTWANT_HEEDED);
        } else {
            to.add(peer);
        }
    }

    // ---- publishing

    void publish(long token, TopicState topic, GossipMessage message) {
        Bytes id = topic.rules.ids().of(message);
        boolean numbered = message.from() != null && topic.rules.hasDefaultIds();
        List<PeerId> ids = List.of();
        if (!context.seen.has(id)) {
            context.seen
                    .add(id, numbered, context.nowNs(), context.epochMs())
                    .setResult(SeenMessages.State.GOOD, context.nowNs());
            context.count(GossipCount.PUBLISHED);
            Set<GossipPeer> to = recipients(topic);
            context.cache.add(id, message).unsent = to.isEmpty();
            context.send(to, Frames.of(message), GossipOutput.Weight.MESSAGE);
            ids = to.stream().map(peer -> peer.id).toList();
        }
        context.out(new GossipOutput.Published(token, id, ids));
    }

    private Set<GossipPeer> recipients(TopicState topic) {
        double threshold = context.config.scoring().thresholds().publish();
        Set<GossipPeer> to = new LinkedHashSet<>();
        for (GossipPeer peer : topic.subscribers) {
            if (receivesAll(peer) || (context.config.floodPublish() && peer.ownScore() >= threshold)) {
                to.add(peer);
            }
        }
        if (!context.config.floodPublish()) {
            Set<GossipPeer> some = topic.joined ? topic.mesh : fanout(topic, threshold);
            to.addAll(some);
            to.addAll(context.choose(
                    topic.subscribers,
                    context.config.mesh().degree() - some.size(),
                    peer -> !to.contains(peer) && peer.ownScore() >= threshold));
        }
        return to;
    }

    /** Fills and returns the topic's fanout set, and extends its TTL. */
    private Set<GossipPeer> fanout(TopicState topic, double threshold) {
        topic.fanoutUntilNs = context.nowNs() + context.config.mesh().fanoutTtlNs();
        topic.fanout.addAll(context.choose(
                topic.subscribers,
                context.config.mesh().degree() - topic.fanout.size(),
                peer -> !topic.fanout.contains(peer) && peer.ownScore() >= threshold));
        return topic.fanout;
    }

    /** Sends a new subscriber the recently published messages that had no recipient. */
    void onSubscribed(TopicState topic, GossipPeer peer) {
        if (!context.cache.isEmpty()) {
            List<GossipMessage> unsent = new ArrayList<>(0);
            context.cache.takeUnsent(topic.name).forEach(cached -> unsent.add(cached.message));
            for (GossipMessage message : unsent) {
                context.send(List.of(peer), Frames.of(message), GossipOutput.Weight.MESSAGE);
            }
        }
    }

    void expire(long nowNs) {
        validating.takeStalled(nowNs).forEach(this::dropUnjudged);
        context.seen.expire(nowNs);
    }
}
