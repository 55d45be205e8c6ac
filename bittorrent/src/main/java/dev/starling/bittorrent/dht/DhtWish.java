package dev.starling.bittorrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/** What is wanted of a {@link DhtMachine}. */
public sealed interface DhtWish {
    /** Addresses of nodes to begin with, or that a peer has told of. */
    record Meet(List<Endpoint> nodes) implements DhtWish {}

    /**
     * Looks for the peers of a swarm, now and every few minutes.
     *
     * @param port where we are reached ourselves, which others are told; 0 to look only
     */
    record Seek(Bytes infoHash, int port) implements DhtWish {}

    /** Answers nobody from now on, and says so in its questions (BEP 43). */
    record OnlyRead() implements DhtWish {}

    /** Looks no more. */
    record Forget(Bytes infoHash) implements DhtWish {}
}
