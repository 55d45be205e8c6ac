package dev.starling.topics;

import dev.starling.gossipsub.MessageIds;
import dev.starling.gossipsub.TopicRules;
import dev.starling.gossipsub.TopicScoring;
import dev.starling.gossipsub.Verdict;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What can be set for a topic. Ids have to be the same with all who are in it. */
public final class TopicOptions {
    private TopicRules rules = TopicRules.DEFAULT;
    private @Nullable Function<? super TopicMessage, Verdict> validator;

    /** All defaults. */
    public TopicOptions() {}

    /** What names a message. */
    public TopicOptions ids(MessageIds value) {
        rules = rules.ids(value);
        return this;
    }

    /** The longest message, in bytes; 64 KiB unless set. All on its way need it. */
    public TopicOptions messageBytesMax(int value) {
        rules = rules.messageBytesMax(value);
        return this;
    }

    /** What counts for and against those who are in the topic. */
    public TopicOptions scoring(TopicScoring value) {
        rules = rules.scoring(value);
        return this;
    }

    /**
     * Says of each message whether it is delivered and passed on, one at a time on a thread of its own. One that throws has ignored
     * the message.
     */
    public TopicOptions validator(Function<? super TopicMessage, Verdict> value) {
        validator = value;
        rules = rules.judged(true);
        return this;
    }

    TopicRules rules() {
        return rules;
    }

    @Nullable
    Function<? super TopicMessage, Verdict> validator() {
        return validator;
    }
}
