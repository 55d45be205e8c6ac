package dev.starling.internal.sockets.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The version of a build.
 *
 * @param version Starling's version, or {@code unknown}
 * @param commit the commit, or empty if it is unknown; ends in {@code -dirty} if there were uncommitted changes
 */
public record BuildVersion(String version, String commit) {
    /**
     * The command line and the library's top artifact each have this file. If it were in this module, every commit would make Maven
     * recompile all modules that depend on it.
     */
    private static final String RESOURCE = "META-INF/starling/build.properties";

    /** The running build. */
    public static final BuildVersion CURRENT = load();

    private static BuildVersion load() {
        Properties properties = new Properties();
        try (InputStream in = BuildVersion.class.getClassLoader().getResourceAsStream(RESOURCE)) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new BuildVersion(
                properties.getProperty("version", "unknown"),
                properties.getProperty("commit", "").strip());
    }

    /** Returns the agent version for the identify protocol. Any peer can read it, so it does not name the commit. */
    public String agentVersion() {
        return "starling/" + version;
    }
}
