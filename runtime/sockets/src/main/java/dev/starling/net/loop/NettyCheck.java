package dev.starling.net.loop;

import dev.starling.peer.PeerException;
import io.netty.util.Version;

/** Checks Netty's version and configures it before its first use. */
public final class NettyCheck {
    private static final String MACHINE_ID = "io.netty.machineId";

    private NettyCheck() {}

    /**
     * Rejects a Netty older than 4.2, which another framework may have put on the class path.
     *
     * @throws PeerException with UNSUPPORTED
     */
    public static void run() {
        try {
            Class.forName("io.netty.channel.SingleThreadIoEventLoop", false, NettyCheck.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "byte streams need Netty 4.2, but " + found() + " is on the class path; let the build choose"
                            + " 4.2 (Spring Boot: the property netty.version)",
                    e);
        }
        if (System.getProperty(MACHINE_ID) == null) {
            // The machine id is part of channel ids, which Starling does not use. Netty would derive it from the
            // network interfaces, and warn on stderr if there is only loopback.
            System.setProperty(MACHINE_ID, "00:00:00:00:00:01");
        }
    }

    private static String found() {
        Version common = Version.identify().get("netty-common");
        return common == null ? "an older one" : common.artifactVersion();
    }
}
