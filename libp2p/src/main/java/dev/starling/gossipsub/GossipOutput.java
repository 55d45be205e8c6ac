package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;

/** What a {@link GossipMachine} wants. */
public sealed interface GossipOutput {
    /** What may be left out for a peer that takes too little, first to last. */
    enum Weight {
        GOSSIP,
        MESSAGE,
        /** Never: without it the two sides would disagree from then on. */
        FIRM
    }

    /**
     * The same bytes for several peers, to be written as they are.
     *
     * @param frame one RPC with its length before it
     */
    record Send(List<PeerId> to, Bytes frame, Weight weight) implements GossipOutput {}

    /**
     * A message of a topic that was joined; never an own one.
     *
     * @param via the neighbour that it came from
     */
    record Delivered(Bytes id, GossipMessage message, PeerId via) implements GossipOutput {}

    /** A validator is to say what this message is worth: {@link GossipInput.Judged}. */
    record Judge(Bytes id, GossipMessage message, PeerId via) implements GossipOutput {}

    /**
     * A message was published.
     *
     * @param to who was sent it; to nobody when nobody is there, and then it goes to the first who come within seconds
     */
    record Published(long token, Bytes id, List<PeerId> to) implements GossipOutput {}

    /** A neighbour has joined a topic that we have joined or publish to, or left it. */
    record Present(String topic, PeerId peer, boolean there) implements GossipOutput {}

    /** A neighbour is in a mesh now, or in none any more: whether its connection is worth more than others. */
    record Meshed(PeerId peer, boolean wanted) implements GossipOutput {}

    /**
     * Somebody to connect with.
     *
     * @param record signed addresses; empty for an explicit peer
     * @param teller whose word it is that this peer is in a topic; the peer itself for an explicit one
     */
    record Seek(PeerId peer, Bytes record, PeerId teller) implements GossipOutput {}

    /** Something was refused or left out. */
    record Refused(GossipCount what) implements GossipOutput {}
}
