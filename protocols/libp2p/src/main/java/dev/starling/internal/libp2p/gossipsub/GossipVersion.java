package dev.starling.internal.libp2p.gossipsub;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A pubsub protocol version. The constants are ordered from oldest to newest. */
public enum GossipVersion {
    /** FloodSub: every message goes to every subscriber, without a mesh or gossip. */
    FLOODSUB("/floodsub/1.0.0"),
    /** GossipSub 1.0, with mesh and gossip. */
    V1_0("/meshsub/1.0.0"),
    /** Adds backoff and peer exchange to PRUNE. */
    V1_1("/meshsub/1.1.0"),
    /** Adds IDONTWANT. */
    V1_2("/meshsub/1.2.0"),
    /** Adds extensions. */
    V1_3("/meshsub/1.3.0");

    private final String protocol;

    GossipVersion(String protocol) {
        this.protocol = protocol;
    }

    /** Returns the protocol id. */
    public String protocol() {
        return protocol;
    }

    /** Returns all versions, newest first. */
    public static List<GossipVersion> newestFirst() {
        return Arrays.asList(values()).reversed();
    }

    /** Returns the version with the given protocol id, or empty if the id is unknown. */
    public static Optional<GossipVersion> of(String protocol) {
        return Arrays.stream(values())
                .filter(version -> version.protocol.equals(protocol))
                .findFirst();
    }

    boolean hasMesh() {
        return this != FLOODSUB;
    }

    boolean hasBackOff() {
        return compareTo(V1_1) >= 0;
    }

    boolean hasIDontWant() {
        return compareTo(V1_2) >= 0;
    }

    boolean hasExtensions() {
        return compareTo(V1_3) >= 0;
    }
}
