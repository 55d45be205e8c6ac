package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** An event from a {@link DhtMachine}. */
public sealed interface DhtEvent {
    /** A node has returned peers of a swarm. */
    record Found(Bytes infoHash, List<Endpoint> peers) implements DhtEvent {}

    /**
     * A lookup has completed.
     *
     * @param responded the number of nodes that responded
     * @param announced the number of nodes to which this peer was announced
     */
    record LookupDone(Bytes infoHash, int responded, int announced) implements DhtEvent {}
}
