package dev.starling.internal.host.platform;

import java.util.HashMap;
import java.util.Map;

/** The environment variables of this process. A scheduled task on Windows can set none, so system properties can stand in for them. */
public final class Variables {
    private static final String PREFIX = "starling.env.";

    private Variables() {}

    /** Returns the JVM option that sets a variable for {@link #ofProcess}. */
    public static String jvmOption(String name, String value) {
        return "-D" + PREFIX + name + "=" + value;
    }

    public static Map<String, String> ofProcess() {
        Map<String, String> all = new HashMap<>(System.getenv());
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith(PREFIX)) {
                all.put(name.substring(PREFIX.length()), System.getProperty(name, ""));
            }
        }
        return all;
    }
}
