package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;
import java.util.SortedMap;

/**
 * A snapshot of a peer's state, returned by {@link Peer#status()}. The peer does not change a snapshot after returning
 * it, so threads can share it for reading.
 *
 * @param natType the NAT type that the Stream Relay Protocol (SRP) has detected, such as {@code port-restricted}, or
 *     {@code unknown}
 * @param links the SRP links, sorted by peer id
 * @param counters the counters and gauges by name. The prefix gives the source: {@code srp.} for SRP messages by type
 *     and rejections by reason; {@code net.} for the world's datagrams, drops and byte streams; {@code swarm.} for
 *     libp2p connections and dials by outcome; {@code resources.} for resource use and refusals; {@code host.} for
 *     closed connections and failed handlers by reason; and {@code links.}, {@code book.} (the peer store),
 *     {@code bootstrap.} and {@code mdns.}
 * @param cachePackets the number of packets in the SRP message cache
 * @param cacheBytes the size of those packets in bytes
 */
public record PeerStatus(
        String natType, List<Link> links, SortedMap<String, Long> counters, int cachePackets, long cacheBytes) {
    /**
     * An SRP link to another peer. Instances are immutable and thread-safe.
     *
     * @param peerId the remote peer's 32-byte SRP id
     * @param endpoint the remote peer's UDP endpoint
     * @param natType the remote peer's NAT type, or {@code unknown}
     * @param path {@code direct} or {@code proxied}
     * @param indexed whether the remote peer is a bootstrap node
     */
    public record Link(Bytes peerId, Endpoint endpoint, String natType, String path, boolean indexed) {}
}
