package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.GossipMessage;
import java.util.List;

/** An output of a {@link GossipMachine}. */
public sealed interface GossipOutput {
    /**
     * The priority of a frame, from lowest to highest. Frames of low priority are dropped first if a peer reads too
     * slowly.
     */
    enum Weight {
        GOSSIP,
        MESSAGE,
        /** The frame is never dropped, because the two peers' states would diverge without it. */
        FIRM
    }

    /**
     * Sends the same bytes unchanged to several peers.
     *
     * @param frame one RPC with its length prefix
     */
    record Send(List<PeerId> to, Bytes frame, Weight weight) implements GossipOutput {}

    /**
     * Delivers a message of a joined topic. The host's own messages are never delivered.
     *
     * @param via the neighbour that forwarded the message
     */
    record Delivered(Bytes id, GossipMessage message, PeerId via) implements GossipOutput {}

    /** Requests the validation of a message. The driver responds with {@link GossipInput.Judged}. */
    record Judge(Bytes id, GossipMessage message, PeerId via) implements GossipOutput {}

    /**
     * A message was published.
     *
     * @param to the peers that it was sent to. If the list is empty, the message goes to the first peer that subscribes
     *     within the next few seconds
     */
    record Published(long token, Bytes id, List<PeerId> to) implements GossipOutput {}

    /** A neighbour has subscribed to a topic or unsubscribed from it. */
    record Present(String topic, PeerId peer, boolean there) implements GossipOutput {}

    /**
     * A neighbour has entered its first mesh or left its last one. The driver uses this to prefer the connections of
     * mesh peers.
     */
    record Meshed(PeerId peer, boolean wanted) implements GossipOutput {}

    /**
     * Requests a connection to a peer.
     *
     * @param record the peer's signed peer record; empty for an explicit peer
     * @param teller the neighbour that listed the peer in a PRUNE; for an explicit peer, that peer itself
     */
    record Seek(PeerId peer, Bytes record, PeerId teller) implements GossipOutput {}

    /** Input was rejected or dropped. */
    record Refused(GossipCount what) implements GossipOutput {}
}
