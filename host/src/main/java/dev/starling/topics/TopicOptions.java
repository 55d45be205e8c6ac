package dev.starling.topics;

import dev.starling.config.TopicScoring;
import dev.starling.internal.libp2p.gossipsub.TopicRules;
import dev.starling.libp2p.MessageIds;
import dev.starling.libp2p.Verdict;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The options for {@link Gossip#topic(String, java.util.function.Consumer)}. Each setter modifies and returns this
 * object. This class is not thread-safe.
 */
public final class TopicOptions {
    private TopicRules rules = TopicRules.DEFAULT;
    private @Nullable Function<? super TopicMessage, Verdict> validator;
    private String label = "";
    private boolean warnIfAlone = true;

    /** Creates options with all defaults. */
    public TopicOptions() {}

    /** Sets how message ids are computed. All peers in the topic must use the same scheme. */
    public TopicOptions messageIds(MessageIds value) {
        rules = rules.ids(value);
        return this;
    }

    /**
     * Sets the maximum message size in bytes. The default is 64 KiB. Every peer that forwards a larger message needs
     * the same setting. Above 512 KiB, the {@code rpcBytesMax} of their {@code GossipConfig} must be twice as large.
     */
    public TopicOptions messageBytesMax(int value) {
        rules = rules.messageBytesMax(value);
        return this;
    }

    /** Sets the peer scoring parameters for this topic. */
    public TopicOptions scoring(TopicScoring value) {
        rules = rules.scoring(value);
        return this;
    }

    /**
     * Sets a validator, which decides whether each received message is delivered and forwarded. It runs on its own
     * thread, one message at a time, and may block. If it throws, the message is ignored. Messages that overflow its queue, or that
     * wait while it gives no verdict for 30 seconds, are logged and counted in each subscription's {@code dropped()}.
     */
    public TopicOptions validator(Function<? super TopicMessage, Verdict> value) {
        validator = value;
        rules = rules.judged(true);
        return this;
    }

    /** Sets what the log calls this topic, such as {@code the lobby}. The default is {@code the topic "NAME"}. */
    public TopicOptions label(String value) {
        label = Objects.requireNonNull(value, "label");
        return this;
    }

    /** Sets whether a warning is logged when the topic has had no peers for 30 seconds. The default is true. */
    public TopicOptions warnIfAlone(boolean value) {
        warnIfAlone = value;
        return this;
    }

    String labelOf(String topic) {
        return label.isEmpty() ? "the topic \"" + topic + "\"" : label;
    }

    boolean warnsIfAlone() {
        return warnIfAlone;
    }

    TopicRules rules() {
        return rules;
    }

    @Nullable
    Function<? super TopicMessage, Verdict> validator() {
        return validator;
    }
}
