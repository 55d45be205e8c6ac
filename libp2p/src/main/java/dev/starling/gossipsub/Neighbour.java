package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The GossipSub state of a connected peer. It exists as long as our outbound stream to that peer is open. */
final class Neighbour {
    final PeerId id;
    final GossipVersion version;
    final boolean outbound;
    final Optional<IpAddress> ip;
    final Standing standing;
    /** Whether the peer's exchange lists are accepted regardless of its score. */
    final boolean trusted;
    /** The peer's message id format. */
    IdForm form;
    /** The peer's signed peer record, or empty if it is unknown. */
    Bytes record = Bytes.EMPTY;

    final Set<TopicState> topics = new LinkedHashSet<>(4);
    final Unsaid unsaid = new Unsaid();

    /** The number of meshes that contain the peer. */
    int meshes;

    // The next four counters are reset at each heartbeat.
    int ihaves;
    int asked;
    int iwants;
    int unwantedIds;

    /** The ids from the peer's IDONTWANT messages, each with the heartbeat in which it arrived. */
    final Map<Bytes, Long> unwanted = new LinkedHashMap<>(4);

    /** Whether an RPC has been received. Extensions are announced only in the first one. */
    boolean heard;

    Neighbour(GossipInput.PeerUp up, Standing standing) {
        id = up.peer();
        version = up.version();
        outbound = up.outbound();
        ip = up.ip();
        trusted = up.trusted();
        form = up.form();
        this.standing = standing;
    }

    double score() {
        return standing.score();
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
