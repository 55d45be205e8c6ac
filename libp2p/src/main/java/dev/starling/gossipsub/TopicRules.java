package dev.starling.gossipsub;

import java.util.Optional;

/**
 * What holds in one topic; all peers in it need the same ids.
 *
 * @param ids what names a message
 * @param judged whether messages wait for a {@link Verdict}
 * @param messageBytesMax of a message's content; empty for the limit of the configuration
 * @param scoring what counts for and against those who are in it
 */
public record TopicRules(MessageIds ids, boolean judged, Optional<Integer> messageBytesMax, TopicScoring scoring) {
    /** As others have it. */
    public static final TopicRules DEFAULT =
            new TopicRules(MessageIds.DEFAULT, /* judged= */ false, Optional.empty(), TopicScoring.DEFAULT);

    /** Whether messages are named as most of the network names them. */
    boolean hasDefaultIds() {
        return ids.equals(MessageIds.DEFAULT);
    }

    /** The same with other ids. */
    public TopicRules ids(MessageIds value) {
        return new TopicRules(value, judged, messageBytesMax, scoring);
    }

    /** The same with or without a validator. */
    public TopicRules judged(boolean value) {
        return new TopicRules(ids, value, messageBytesMax, scoring);
    }

    /** The same for longer or shorter messages. */
    public TopicRules messageBytesMax(int value) {
        return new TopicRules(ids, judged, Optional.of(value), scoring);
    }

    /** The same with other scores. */
    public TopicRules scoring(TopicScoring value) {
        return new TopicRules(ids, judged, messageBytesMax, value);
    }
}
