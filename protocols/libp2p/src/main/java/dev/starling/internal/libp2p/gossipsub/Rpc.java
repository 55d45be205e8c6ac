package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.libp2p.GossipMessage;
import java.util.List;

/**
 * A decoded GossipSub RPC.
 *
 * @param iwantIds the ids in IWANT
 * @param idontwantIds the ids in IDONTWANT
 * @param grafts the topics in GRAFT
 * @param testExtension whether the sender supports the test extension
 * @param dropped the number of entries that were dropped because they exceeded a limit
 */
public record Rpc(
        List<Subscription> subscriptions,
        List<GossipMessage> messages,
        List<IHave> ihaves,
        List<Bytes> iwantIds,
        List<Bytes> idontwantIds,
        List<String> grafts,
        List<Prune> prunes,
        boolean testExtension,
        int dropped) {
    /** A subscription to a topic, or its cancellation. */
    record Subscription(String topic, boolean joins) {}

    /** An IHAVE control message. */
    record IHave(String topic, List<Bytes> ids) {}

    /**
     * A PRUNE control message.
     *
     * @param backOffSeconds the backoff as an unsigned number, or 0 if the field is absent
     */
    record Prune(String topic, List<PeerInfo> peers, long backOffSeconds) {}

    /**
     * A peer exchange entry, which names another peer in the topic.
     *
     * @param peer the peer id
     * @param record that peer's signed peer record, or empty if it is absent
     */
    public record PeerInfo(Bytes peer, Bytes record) {}
}
