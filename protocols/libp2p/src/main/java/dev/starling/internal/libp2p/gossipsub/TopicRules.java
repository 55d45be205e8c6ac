package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.TopicScoring;
import dev.starling.libp2p.MessageIds;
import dev.starling.libp2p.Verdict;
import java.util.Optional;

/**
 * The settings of one topic. All peers in the topic must use the same message id function.
 *
 * @param ids the message id function
 * @param judged whether messages wait for a validator's {@link Verdict}
 * @param messageBytesMax the maximum payload size, or empty to use the limit in the configuration
 * @param scoring the topic's scoring parameters
 */
public record TopicRules(MessageIds ids, boolean judged, Optional<Integer> messageBytesMax, TopicScoring scoring) {
    /** The settings that are compatible with the defaults of other implementations. */
    public static final TopicRules DEFAULT =
            new TopicRules(MessageIds.DEFAULT, /* judged= */ false, Optional.empty(), TopicScoring.DEFAULT);

    /** Returns whether the topic uses the default message id function. */
    boolean hasDefaultIds() {
        return ids.equals(MessageIds.DEFAULT);
    }

    /** Returns a copy with the given message id function. */
    public TopicRules ids(MessageIds value) {
        return new TopicRules(value, judged, messageBytesMax, scoring);
    }

    /** Returns a copy with validation enabled or disabled. */
    public TopicRules judged(boolean value) {
        return new TopicRules(ids, value, messageBytesMax, scoring);
    }

    /** Returns a copy with the given payload size limit. */
    public TopicRules messageBytesMax(int value) {
        return new TopicRules(ids, judged, Optional.of(value), scoring);
    }

    /** Returns a copy with the given scoring parameters. */
    public TopicRules scoring(TopicScoring value) {
        return new TopicRules(ids, judged, messageBytesMax, value);
    }
}
