package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * What one peer says to another at once.
 *
 * @param asked ids of IWANT
 * @param unwanted ids of IDONTWANT
 * @param grafts topics of GRAFT
 * @param testExtension whether the sender speaks it
 * @param leftOut entries beyond the limits
 */
record Rpc(
        List<Subscribing> subscriptions,
        List<GossipMessage> messages,
        List<Having> having,
        List<Bytes> asked,
        List<Bytes> unwanted,
        List<String> grafts,
        List<Pruning> prunes,
        boolean testExtension,
        int leftOut) {
    /** A peer joins a topic, or leaves it. */
    record Subscribing(String topic, boolean joins) {}

    /** IHAVE. */
    record Having(String topic, List<Bytes> ids) {}

    /**
     * PRUNE.
     *
     * @param backOffSeconds unsigned; 0 where none was said
     */
    record Pruning(String topic, List<Exchanged> peers, long backOffSeconds) {}

    /**
     * Somebody else in the topic.
     *
     * @param peer an id
     * @param record signed by that peer; empty for none
     */
    record Exchanged(Bytes peer, Bytes record) {}
}
