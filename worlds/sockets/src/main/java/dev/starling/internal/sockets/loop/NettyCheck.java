package dev.starling.internal.sockets.loop;

import dev.starling.peer.PeerException;
import io.netty.util.Version;

/** Checks and prepares Netty before its first use. */
public final class NettyCheck {
    private static final String JFR_PROPERTY = "io.netty.jfr.enabled";

    private NettyCheck() {}

    /**
     * Rejects a Netty older than 4.2, which another framework may have put on the class path.
     *
     * @throws PeerException with UNSUPPORTED
     */
    public static void run() {
        try {
            Class.forName("io.netty.channel.SingleThreadIoEventLoop", false, NettyCheck.class.getClassLoader());
            initializeUnloadable();
        } catch (ClassNotFoundException e) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "byte streams need Netty 4.2, but " + found() + " is on the class path; let the build choose"
                            + " 4.2 (Spring Boot: the property netty.version)",
                    e);
        }
    }

    /**
     * Netty registers a listener with the flight recorder, which retains Netty's class loader until a recording starts. Its events are
     * therefore off by default in an application that a container may unload.
     */
    private static synchronized void initializeUnloadable() throws ClassNotFoundException {
        ClassLoader loader = Version.class.getClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(loader) || System.getProperty(JFR_PROPERTY) != null) {
            return;
        }
        System.setProperty(JFR_PROPERTY, "false");
        try {
            Class.forName("io.netty.util.internal.PlatformDependent", /* initialize= */ true, loader);
        } finally {
            System.clearProperty(JFR_PROPERTY);
        }
    }

    private static String found() {
        Version common = Version.identify().get("netty-common");
        return common == null ? "an older one" : common.artifactVersion();
    }
}
