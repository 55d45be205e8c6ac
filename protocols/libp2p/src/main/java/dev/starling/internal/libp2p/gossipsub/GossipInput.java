package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.Verdict;
import java.util.Optional;

/** An input of a {@link GossipMachine}. */
public sealed interface GossipInput {
    /**
     * An outbound stream to a peer has opened. This input precedes every {@link Received} from that peer.
     *
     * @param outbound whether we dialed the connection
     * @param ip the peer's observed IP address
     * @param form the peer's message id format, as far as it is known
     * @param trusted whether its peer exchange lists are accepted regardless of its score; true for peers that the user
     *     has configured
     */
    record PeerUp(
            PeerId peer, GossipVersion version, boolean outbound, Optional<IpAddress> ip, IdForm form, boolean trusted)
            implements GossipInput {}

    /** The outbound stream to a peer has closed. */
    record PeerDown(PeerId peer) implements GossipInput {}

    /** Supplies a neighbour's signed peer record (RFC 0003) for use in peer exchange. */
    record Recorded(PeerId peer, Bytes envelope) implements GossipInput {}

    /** One received RPC, without its length prefix. If its sender is no neighbour, only its messages are processed. */
    record Received(PeerId from, Bytes rpc) implements GossipInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements GossipInput {}

    /** Joins a topic. If the topic is already joined, its rules are replaced. */
    record Join(String topic, TopicRules rules) implements GossipInput {}

    /** Leaves a topic. */
    record Leave(String topic) implements GossipInput {}

    /**
     * Publishes a message, whether or not the topic is joined.
     *
     * @param token a value that is returned in {@link GossipOutput.Published}
     */
    record Publish(long token, String topic, Bytes data) implements GossipInput {}

    /** The result of validating a message. A result that arrives too late is ignored. */
    record Judged(Bytes id, Verdict verdict) implements GossipInput {}

    /**
     * Adds or removes an explicit peer, which receives all messages and is never in a mesh. Both peers must configure
     * each other.
     */
    record Explicit(PeerId peer, boolean wanted) implements GossipInput {}

    /** Sets the application-specific score of a peer (P5). */
    record Rate(PeerId peer, double score) implements GossipInput {}
}
