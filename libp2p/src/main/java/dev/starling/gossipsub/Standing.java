package dev.starling.gossipsub;

import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The score of one peer and the counters that it is computed from. A negative score outlives the connection for a
 * while.
 */
final class Standing {
    final PeerId peer;
    private final PeerScoring scoring;
    private final Map<String, InTopic> topics = new LinkedHashMap<>(4);
    private double misdeeds;
    private double ofApplication;
    /**
     * The counter that is shared with other peers on the same IP address; null while disconnected or if the address is
     * exempt.
     */
    @Nullable
    SameAddress address;

    /** The cached score without P6, which depends on other peers. */
    private double known;

    private boolean stale;

    /** The number of peers that are connected from one IP address. */
    static final class SameAddress {
        int peers;
    }

    /** The counters of one topic, for P1 to P4. */
    private static final class InTopic {
        final TopicScoring scoring;
        boolean inMesh;
        long meshedNs;
        long meshTimeNs;
        boolean owes;
        double first;
        double passedOn;
        double missed;
        double invalid;

        InTopic(TopicScoring scoring) {
            this.scoring = scoring;
        }

        double score() {
            TopicScoring.Deliveries mesh = scoring.mesh();
            double time = inMesh ? Math.min((double) meshTimeNs / scoring.quantumNs(), scoring.timeMax()) : 0;
            double missing = owes ? Math.max(0, mesh.wanted() - passedOn) : 0;
            return scoring.weight()
                    * (time * scoring.ofTime()
                            + first * scoring.ofFirst()
                            + missing * missing * mesh.weight()
                            + missed * mesh.ofPast()
                            + invalid * invalid * scoring.ofInvalid());
        }

        void fade(long nowNs, double zero) {
            TopicScoring.Deliveries mesh = scoring.mesh();
            first = faded(first, scoring.firstFading(), zero);
            passedOn = faded(passedOn, mesh.fading(), zero);
            missed = faded(missed, mesh.pastFading(), zero);
            invalid = faded(invalid, scoring.invalidFading(), zero);
            if (inMesh) {
                meshTimeNs = nowNs - meshedNs;
                owes = meshTimeNs > mesh.afterNs();
            }
        }

        boolean isBlank() {
            return !inMesh && first == 0 && passedOn == 0 && missed == 0 && invalid == 0;
        }
    }

    Standing(PeerId peer, PeerScoring scoring) {
        this.peer = peer;
        this.scoring = scoring;
    }

    private static double faded(double value, double fading, double zero) {
        double left = value * fading;
        return left < zero ? 0 : left;
    }

    double score() {
        if (stale) {
            stale = false;
            known = sum();
        }
        SameAddress others = address;
        int many = others == null ? 0 : others.peers - scoring.peersOfAddress();
        return many <= 0 ? known : known + scoring.ofAddress() * many * many;
    }

    private double sum() {
        double ofTopics = 0;
        for (InTopic topic : topics.values()) {
            ofTopics += topic.score();
        }
        double tooMany = Math.max(0, misdeeds - scoring.misdeedsFree());
        return Math.min(ofTopics, scoring.topicsMax())
                + ofApplication * scoring.ofApplication()
                + tooMany * tooMany * scoring.ofBehaviour();
    }

    private InTopic in(TopicState topic) {
        return topics.computeIfAbsent(topic.name, name -> new InTopic(topic.rules.scoring()));
    }

    void grafted(TopicState topic, long nowNs) {
        InTopic in = in(topic);
        in.inMesh = true;
        in.meshedNs = nowNs;
        in.meshTimeNs = 0;
        in.owes = false;
        stale = true;
    }

    /**
     * Records a prune. The current delivery deficit becomes a sticky penalty (P3b), so that a peer cannot escape it by
     * leaving the mesh.
     */
    void pruned(TopicState topic) {
        InTopic in = topics.get(topic.name);
        if (in == null) {
            return;
        }
        double missing = in.owes ? Math.max(0, in.scoring.mesh().wanted() - in.passedOn) : 0;
        in.missed += missing * missing;
        in.inMesh = false;
        in.owes = false;
        stale = true;
    }

    /** Records that this peer was the first to deliver a valid message. */
    void first(TopicState topic) {
        InTopic in = in(topic);
        in.first = Math.min(in.first + 1, in.scoring.firstMax());
        passedOn(in);
    }

    /** Records that this peer delivered a valid message shortly after its first delivery. */
    void alsoPassedOn(TopicState topic) {
        passedOn(in(topic));
    }

    private void passedOn(InTopic in) {
        if (in.inMesh) {
            in.passedOn = Math.min(in.passedOn + 1, in.scoring.mesh().max());
        }
        stale = true;
    }

    void invalid(TopicState topic) {
        in(topic).invalid++;
        stale = true;
    }

    void misdeed(double count) {
        misdeeds += count;
        stale = true;
    }

    void application(double score) {
        ofApplication = score;
        stale = true;
    }

    void fade(long nowNs) {
        if (misdeeds == 0 && topics.isEmpty()) {
            return;
        }
        misdeeds = faded(misdeeds, scoring.fading(), scoring.zero());
        if (!topics.isEmpty()) {
            topics.values().removeIf(topic -> {
                topic.fade(nowNs, scoring.zero());
                return topic.isBlank();
            });
        }
        stale = true;
    }
}
