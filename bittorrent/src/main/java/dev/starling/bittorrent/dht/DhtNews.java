package dev.starling.bittorrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** An event from a {@link DhtMachine}. */
public sealed interface DhtNews {
    /** A node has returned peers of a swarm. */
    record Found(Bytes infoHash, List<Endpoint> peers) implements DhtNews {}

    /**
     * A lookup has completed.
     *
     * @param asked the number of nodes that responded
     * @param told the number of nodes to which this peer was announced
     */
    record Over(Bytes infoHash, int asked, int told) implements DhtNews {}
}
