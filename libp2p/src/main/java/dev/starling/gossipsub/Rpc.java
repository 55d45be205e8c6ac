package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * A decoded GossipSub RPC.
 *
 * @param asked the ids in IWANT
 * @param unwanted the ids in IDONTWANT
 * @param grafts the topics in GRAFT
 * @param testExtension whether the sender supports the test extension
 * @param leftOut the number of entries that were dropped because they exceeded a limit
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
    /** A subscription to a topic, or its cancellation. */
    record Subscribing(String topic, boolean joins) {}

    /** An IHAVE control message. */
    record Having(String topic, List<Bytes> ids) {}

    /**
     * A PRUNE control message.
     *
     * @param backOffSeconds the backoff as an unsigned number, or 0 if the field is absent
     */
    record Pruning(String topic, List<Exchanged> peers, long backOffSeconds) {}

    /**
     * A peer exchange entry, which names another peer in the topic.
     *
     * @param peer the peer id
     * @param record that peer's signed peer record, or empty if it is absent
     */
    record Exchanged(Bytes peer, Bytes record) {}
}
