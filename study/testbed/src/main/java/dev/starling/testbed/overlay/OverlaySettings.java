package dev.starling.testbed.overlay;

import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import java.time.Duration;

/**
 * The settings of an overlay job.
 *
 * @param peers the number of peers, at least 3
 * @param version the Gnutella protocol version
 * @param listenHost the address to bind: 127.0.0.1 for real peers, 0.0.0.0 for simulated ones
 * @param seed the seed for all random choices of the job and its machines
 * @param every the duration of a round
 * @param patience the timeout for linking the peers
 */
public record OverlaySettings(
        OverlayKind kind,
        int peers,
        GnutellaVersion version,
        String listenHost,
        long seed,
        Duration every,
        Duration patience) {
    /** The minimum number of peers, which leaves two after one is killed. */
    public static final int PEERS_MIN = 3;
    /** The maximum number of peers on one machine. */
    public static final int PEERS_MAX = 1000;

    private static final int MANY = 100;
    private static final int ULTRAPEER_EVERY = 5;

    /** The Gnutella protocol versions. */
    public enum GnutellaVersion {
        /** All servents are equal. */
        V0_4,
        /** One peer in five is an ultrapeer, and the others are leaves. */
        V0_6;

        /**
         * Parses {@code 0.4} or {@code 0.6}.
         *
         * @throws IllegalArgumentException for anything else
         */
        public static GnutellaVersion parse(String text) {
            return switch (text) {
                case "0.4" -> V0_4;
                case "0.6" -> V0_6;
                default ->
                    throw new IllegalArgumentException("the Gnutella version must be 0.4 or 0.6, not \"" + text + "\"");
            };
        }

        @Override
        public String toString() {
            return this == V0_4 ? "0.4" : "0.6";
        }

        Role role(int number) {
            return switch (this) {
                case V0_4 -> Role.SERVENT;
                case V0_6 -> number % ULTRAPEER_EVERY == 0 ? Role.ULTRAPEER : Role.LEAF;
            };
        }
    }

    public OverlaySettings {
        if (peers < PEERS_MIN || peers > PEERS_MAX) {
            throw new IllegalArgumentException(
                    "an overlay takes " + PEERS_MIN + " to " + PEERS_MAX + " peers, not " + peers);
        }
        if (!every.isPositive() || !patience.isPositive()) {
            throw new IllegalArgumentException(
                    "the round interval and the start timeout must be positive, not " + every + " and " + patience);
        }
    }

    /**
     * Returns settings for loopback with rounds of one second. Rounds take two seconds with many peers, which slow
     * gossip down, and with Kademlia, whose lookups need many handshakes.
     */
    public static OverlaySettings of(OverlayKind kind, int peers, long seed) {
        Duration every = Duration.ofSeconds(peers > MANY || kind == OverlayKind.KADEMLIA ? 2 : 1);
        return new OverlaySettings(kind, peers, GnutellaVersion.V0_4, "127.0.0.1", seed, every, Duration.ofSeconds(30));
    }

    /** Returns a copy for virtual time, where messages take 20 to 120 ms and a round takes two seconds. */
    public OverlaySettings simulated() {
        return new OverlaySettings(kind, peers, version, "0.0.0.0", seed, Duration.ofSeconds(2), patience);
    }

    /** Returns a copy with another overlay and number of peers. */
    OverlaySettings of(OverlayKind other, int number) {
        return new OverlaySettings(other, number, version, listenHost, seed, every, patience);
    }

    /** Returns a copy with another Gnutella version. */
    public OverlaySettings version(GnutellaVersion other) {
        return new OverlaySettings(kind, peers, other, listenHost, seed, every, patience);
    }
}
