package dev.starling.cli.frame;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The version of this build.
 *
 * @param version Starling's version
 * @param commit the commit, or empty if it is unknown; ends in {@code -dirty} if there were uncommitted changes
 */
public record BuildInfo(String version, String commit) {
    /** The highest supported version of the Stream Relay Protocol. */
    private static final String SRP = "6";
    /** The supported libp2p transports, security protocols and multiplexers. */
    private static final List<String> LIBP2P =
            List.of("tcp", "ws", "quic-v1", "webrtc-direct", "webrtc", "noise", "tls", "yamux");

    /** Returns the running build. */
    public static BuildInfo load() {
        return CommandEnvironment.buildInfo();
    }

    /** Returns the version with the commit. */
    public String name() {
        return version + (commit.isEmpty() ? "" : " (" + commit + ")");
    }

    /** Returns the human-readable form. */
    public String[] lines() {
        return new String[] {
            "starling " + name(),
            "JDK " + Runtime.version() + " (" + System.getProperty("java.vendor") + ")",
            "protocols: srp " + SRP,
            "libp2p: " + String.join(" ", LIBP2P)
        };
    }

    /** Returns the JSON form. */
    public JsonEvent json() {
        return new VersionEvent(
                version, commit.isEmpty() ? null : commit, Runtime.version().toString(), SRP, LIBP2P);
    }

    record VersionEvent(String version, @Nullable String commit, String jdk, String srp, List<String> libp2p)
            implements JsonEvent {}
}
