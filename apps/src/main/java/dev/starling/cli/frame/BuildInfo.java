package dev.starling.cli.frame;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/**
 * What was built.
 *
 * @param version of Starling
 * @param commit empty where the build did not know it; ends in {@code -dirty} when files differed from it
 */
public record BuildInfo(String version, String commit) {
    /** The highest version of the Stream Relay Protocol that is spoken. */
    private static final String SRP = "6";
    /** Transports, security and muxers of a host. */
    private static final List<String> LIBP2P = List.of("tcp", "ws", "quic-v1", "noise", "tls", "yamux");

    /** Reads what the build has written down. */
    public static BuildInfo load() {
        Properties properties = new Properties();
        try (InputStream in = BuildInfo.class.getResourceAsStream("/dev/starling/cli/build.properties")) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new BuildInfo(
                properties.getProperty("version", "unknown"),
                properties.getProperty("commit", "").strip());
    }

    /** Version and commit in one. */
    public String name() {
        return version + (commit.isEmpty() ? "" : " (" + commit + ")");
    }

    /** For people. */
    public String[] lines() {
        return new String[] {
            "starling " + name(),
            "JDK " + Runtime.version() + " (" + System.getProperty("java.vendor") + ")",
            "protocols: srp " + SRP,
            "libp2p: " + String.join(" ", LIBP2P)
        };
    }

    /** For programs. */
    public JsonLine json() {
        JsonLine line = JsonLine.event("version").with("version", version);
        return (commit.isEmpty() ? line.withNull("commit") : line.with("commit", commit))
                .with("jdk", Runtime.version().toString())
                .with("srp", SRP)
                .with("libp2p", LIBP2P);
    }
}
