package dev.starling.bittorrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** A command for a {@link DhtMachine}. */
public sealed interface DhtWish {
    /** Adds bootstrap nodes, or nodes that a peer has advertised. */
    record Meet(List<Endpoint> nodes) implements DhtWish {}

    /**
     * Looks up the peers of a swarm, now and every few minutes.
     *
     * @param port the local port to announce, or 0 for no announcement
     */
    record Seek(Bytes infoHash, int port) implements DhtWish {}

    /** Makes this a read-only node, which does not respond to queries (BEP 43). */
    record OnlyRead() implements DhtWish {}

    /** Stops the periodic lookup. */
    record Forget(Bytes infoHash) implements DhtWish {}
}
