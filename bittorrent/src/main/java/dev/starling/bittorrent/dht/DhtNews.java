package dev.starling.bittorrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** What a {@link DhtMachine} tells. */
public sealed interface DhtNews {
    /** Somebody knows peers of a swarm. */
    record Found(Bytes infoHash, List<Endpoint> peers) implements DhtNews {}

    /**
     * A search is over.
     *
     * @param asked how many nodes have answered
     * @param told how many know of us now
     */
    record Over(Bytes infoHash, int asked, int told) implements DhtNews {}
}
