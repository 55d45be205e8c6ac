package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.PeerScoring;
import dev.starling.config.TopicScoring;
import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The score of one peer and the counters that it is computed from. A negative score outlives the connection for a
 * while.
 */
final class PeerScore {
    final PeerId peer;
    private final PeerScoring scoring;
    private final Map<String, TopicCounters> topics = new LinkedHashMap<>(4);
    private double behaviourPenalty;
    private double applicationScore;
    /**
     * The counter that is shared with other peers on the same IP address; null while disconnected or if the address is
     * exempt.
     */
    @Nullable
    Colocation address;

    /** The cached score without P6, which depends on other peers. */
    private double cachedScore;

    private boolean stale;

    /** The number of peers that are connected from one IP address. */
    static final class Colocation {
        int peers;
    }

    /** The counters of one topic, for P1 to P4. */
    private static final class TopicCounters {
        final TopicScoring scoring;
        boolean inMesh;
        long graftedNs;
        long meshTimeNs;
        boolean deliveriesRequired;
        double firstDeliveries;
        double meshDeliveries;
        double meshFailurePenalty;
        double invalid;

        TopicCounters(TopicScoring scoring) {
            this.scoring = scoring;
        }

        double score() {
            TopicScoring.Deliveries mesh = scoring.meshDeliveries();
            double time =
                    inMesh ? Math.min((double) meshTimeNs / scoring.timeInMeshQuantumNs(), scoring.timeInMeshCap()) : 0;
            double missing = deliveriesRequired ? Math.max(0, mesh.threshold() - meshDeliveries) : 0;
            return scoring.weight()
                    * (time * scoring.timeInMeshWeight()
                            + firstDeliveries * scoring.firstDeliveryWeight()
                            + missing * missing * mesh.weight()
                            + meshFailurePenalty * mesh.failureWeight()
                            + invalid * invalid * scoring.invalidWeight());
        }

        void decay(long nowNs, double zero) {
            TopicScoring.Deliveries mesh = scoring.meshDeliveries();
            firstDeliveries = decayed(firstDeliveries, scoring.firstDeliveryDecay(), zero);
            meshDeliveries = decayed(meshDeliveries, mesh.decay(), zero);
            meshFailurePenalty = decayed(meshFailurePenalty, mesh.failureDecay(), zero);
            invalid = decayed(invalid, scoring.invalidDecay(), zero);
            if (inMesh) {
                meshTimeNs = nowNs - graftedNs;
                deliveriesRequired = meshTimeNs > mesh.activationNs();
            }
        }

        boolean isBlank() {
            return !inMesh && firstDeliveries == 0 && meshDeliveries == 0 && meshFailurePenalty == 0 && invalid == 0;
        }
    }

    PeerScore(PeerId peer, PeerScoring scoring) {
        this.peer = peer;
        this.scoring = scoring;
    }

    private static double decayed(double value, double factor, double zero) {
        double left = value * factor;
        return left < zero ? 0 : left;
    }

    /** Returns the whole score, which decides about the meshes. */
    double score() {
        Colocation others = address;
        int excessPeers = others == null ? 0 : others.peers - scoring.ipColocationThreshold();
        return excessPeers <= 0 ? ownScore() : ownScore() + scoring.ipColocationWeight() * excessPeers * excessPeers;
    }

    /**
     * Returns the score without P6, which the thresholds for gossip, publishing and the graylist apply to. The members of a large office
     * share an address, and must still be able to send and receive.
     */
    double ownScore() {
        if (stale) {
            stale = false;
            cachedScore = sum();
        }
        return cachedScore;
    }

    private double sum() {
        double ofTopics = 0;
        for (TopicCounters topic : topics.values()) {
            ofTopics += topic.score();
        }
        double excessPenalty = Math.max(0, behaviourPenalty - scoring.behaviourThreshold());
        return Math.min(ofTopics, scoring.topicScoreCap())
                + applicationScore * scoring.applicationWeight()
                + excessPenalty * excessPenalty * scoring.behaviourWeight();
    }

    private TopicCounters countersOf(TopicState topic) {
        return topics.computeIfAbsent(topic.name, name -> new TopicCounters(topic.rules.scoring()));
    }

    void grafted(TopicState topic, long nowNs) {
        TopicCounters counters = countersOf(topic);
        counters.inMesh = true;
        counters.graftedNs = nowNs;
        counters.meshTimeNs = 0;
        counters.deliveriesRequired = false;
        stale = true;
    }

    /**
     * Records a prune. The current delivery deficit becomes a sticky penalty (P3b), so that a peer cannot escape it by
     * leaving the mesh.
     */
    void pruned(TopicState topic) {
        TopicCounters counters = topics.get(topic.name);
        if (counters == null) {
            return;
        }
        double missing = counters.deliveriesRequired
                ? Math.max(0, counters.scoring.meshDeliveries().threshold() - counters.meshDeliveries)
                : 0;
        counters.meshFailurePenalty += missing * missing;
        counters.inMesh = false;
        counters.deliveriesRequired = false;
        stale = true;
    }

    /** Records that this peer was the first to deliver a valid message. */
    void onFirstDelivery(TopicState topic) {
        TopicCounters counters = countersOf(topic);
        counters.firstDeliveries = Math.min(counters.firstDeliveries + 1, counters.scoring.firstDeliveryCap());
        countMeshDelivery(counters);
    }

    /** Records that this peer delivered a valid message shortly after its first delivery. */
    void onDuplicateDelivery(TopicState topic) {
        countMeshDelivery(countersOf(topic));
    }

    private void countMeshDelivery(TopicCounters counters) {
        if (counters.inMesh) {
            counters.meshDeliveries = Math.min(
                    counters.meshDeliveries + 1,
                    counters.scoring.meshDeliveries().cap());
        }
        stale = true;
    }

    void onInvalidMessage(TopicState topic) {
        countersOf(topic).invalid++;
        stale = true;
    }

    void penalize(double count) {
        behaviourPenalty += count;
        stale = true;
    }

    void setApplicationScore(double score) {
        applicationScore = score;
        stale = true;
    }

    void decay(long nowNs) {
        if (behaviourPenalty == 0 && topics.isEmpty()) {
            return;
        }
        behaviourPenalty = decayed(behaviourPenalty, scoring.behaviourDecay(), scoring.decayToZero());
        if (!topics.isEmpty()) {
            topics.values().removeIf(topic -> {
                topic.decay(nowNs, scoring.decayToZero());
                return topic.isBlank();
            });
        }
        stale = true;
    }
}
