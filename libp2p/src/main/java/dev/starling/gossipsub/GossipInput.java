package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/** What comes into a {@link GossipMachine}. */
public sealed interface GossipInput {
    /**
     * There is a stream on which a peer can be told things. Comes before anything that was {@link Received} from it.
     *
     * @param outbound whether we have dialed it
     * @param ip where it is seen
     * @param form how it writes ids, as far as one can know
     * @param trusted whether its word on others counts, whatever its score: a peer that the user has named
     */
    record PeerUp(
            PeerId peer, GossipVersion version, boolean outbound, Optional<IpAddress> ip, IdForm form, boolean trusted)
            implements GossipInput {}

    /** That stream has gone. */
    record PeerDown(PeerId peer) implements GossipInput {}

    /** A neighbour's signed record of its addresses (RFC 0003), for those who look for others. */
    record Recorded(PeerId peer, Bytes envelope) implements GossipInput {}

    /** One RPC, without its length. */
    record Received(PeerId from, Bytes rpc) implements GossipInput {}

    /** The deadline that the machine named has come. */
    record Tick() implements GossipInput {}

    /** Joins a topic; the rules of one that was joined already are replaced. */
    record Join(String topic, TopicRules rules) implements GossipInput {}

    /** Leaves a topic. */
    record Leave(String topic) implements GossipInput {}

    /**
     * Publishes, whether or not the topic was joined.
     *
     * @param token comes back in {@link GossipOutput.Published}
     */
    record Publish(long token, String topic, Bytes data) implements GossipInput {}

    /** What a validator says; one that comes too late is nothing. */
    record Judged(Bytes id, Verdict verdict) implements GossipInput {}

    /** A peer to whom all messages go, and who is in no mesh: both sides have to name each other. */
    record Explicit(PeerId peer, boolean wanted) implements GossipInput {}

    /** What the application thinks of a peer, part 5 of its score. */
    record Rate(PeerId peer, double score) implements GossipInput {}
}
