package dev.starling.net.loop;

import dev.starling.peer.PeerException;
import io.netty.util.Version;

/** What has to be true of Netty before it is used. */
public final class NettyCheck {
    private static final String MACHINE_ID = "io.netty.machineId";

    private NettyCheck() {}

    /**
     * Refuses a Netty before 4.2, which a framework beside us may have put on the class path.
     *
     * @throws PeerException UNSUPPORTED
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
            // Part of an id that nobody here reads. Netty would ask the network interfaces for it, and complain on
            // stderr
            // where there is none but loopback.
            System.setProperty(MACHINE_ID, "00:00:00:00:00:01");
        }
    }

    private static String found() {
        Version common = Version.identify().get("netty-common");
        return common == null ? "an older one" : common.artifactVersion();
    }
}
