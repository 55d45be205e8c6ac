package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** A command for a {@link DhtMachine}. */
public sealed interface DhtCommand {
    /** Adds bootstrap nodes, or nodes that a peer has advertised. */
    record AddNodes(List<Endpoint> nodes) implements DhtCommand {}

    /**
     * Looks up the peers of a swarm, now and every few minutes.
     *
     * @param port the local port to announce, or 0 for no announcement
     */
    record Seek(Bytes infoHash, int port) implements DhtCommand {}

    /** Makes this a read-only node, which does not respond to queries (BEP 43). */
    record ReadOnly() implements DhtCommand {}

    /** Stops the periodic lookup. */
    record Forget(Bytes infoHash) implements DhtCommand {}
}
