package dev.starling.gossipsub;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What two peers speak with each other, oldest first. */
public enum GossipVersion {
    /** Everything to everybody: no mesh, no gossip. */
    FLOODSUB("/floodsub/1.0.0"),
    /** Mesh and gossip. */
    V1_0("/meshsub/1.0.0"),
    /** PRUNE names a back-off and other peers. */
    V1_1("/meshsub/1.1.0"),
    /** IDONTWANT. */
    V1_2("/meshsub/1.2.0"),
    /** Extensions. */
    V1_3("/meshsub/1.3.0");

    private final String protocol;

    GossipVersion(String protocol) {
        this.protocol = protocol;
    }

    /** The protocol id. */
    public String protocol() {
        return protocol;
    }

    /** All, newest first. */
    public static List<GossipVersion> newestFirst() {
        return Arrays.asList(values()).reversed();
    }

    /** The version of a protocol id. */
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
