package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The GossipSub state of a connected peer. It exists as long as we have an outbound stream to that peer. */
final class GossipPeer {
    final PeerId id;
    final GossipVersion version;
    // The next two fields describe the connection of the current outbound stream.
    boolean outbound;
    Optional<IpAddress> ip;

    final PeerScore peerScore;
    /** Whether the peer's exchange lists are accepted regardless of its score. */
    final boolean trusted;
    /** The peer's message id format. */
    IdForm form;
    /** The peer's signed peer record, or empty if it is unknown. */
    Bytes record = Bytes.EMPTY;

    final Set<TopicState> topics = new LinkedHashSet<>(4);
    final PendingControl pendingControl = new PendingControl();

    /** The number of meshes that contain the peer. */
    int meshes;

    // The next four counters are reset at each heartbeat.
    int ihaves;
    int requestedIds;
    int iwants;
    int unwantedIds;

    /** The ids from the peer's IDONTWANT messages, each with the heartbeat in which it arrived. */
    final Map<Bytes, Long> unwanted = new LinkedHashMap<>(4);

    /** Whether an RPC has been received. Extensions are announced only in the first one. */
    boolean rpcReceived;

    GossipPeer(GossipInput.PeerUp up, PeerScore peerScore) {
        id = up.peer();
        version = up.version();
        outbound = up.outbound();
        ip = up.ip();
        trusted = up.trusted();
        form = up.form();
        this.peerScore = peerScore;
    }

    double score() {
        return peerScore.score();
    }

    double ownScore() {
        return peerScore.ownScore();
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
