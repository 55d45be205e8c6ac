package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A peer that we have a stream to, as long as that is so. */
final class Neighbour {
    final PeerId id;
    final GossipVersion version;
    final boolean outbound;
    final Optional<IpAddress> ip;
    final Standing standing;
    /** Whether its word on others counts, whatever its score. */
    final boolean trusted;
    /** How it writes ids. */
    IdForm form;
    /** Its own word on where it is reached, signed; empty for none. */
    Bytes record = Bytes.EMPTY;

    final Set<TopicState> topics = new LinkedHashSet<>(4);
    final Unsaid unsaid = new Unsaid();

    /** In how many meshes it is. */
    int meshes;

    // Since the last heartbeat.
    int ihaves;
    int asked;
    int iwants;
    int unwantedIds;

    /** What it has said that it needs no copy of, and in which heartbeat. */
    final Map<Bytes, Long> unwanted = new LinkedHashMap<>(4);

    /** Whether an RPC has come: extensions are said in the first one only. */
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
