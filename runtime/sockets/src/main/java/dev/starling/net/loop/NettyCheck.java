package dev.starling.net.loop;

import dev.starling.peer.PeerException;
import io.netty.util.Version;

/** Checks Netty's version before its first use. */
public final class NettyCheck {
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
    }

    private static String found() {
        Version common = Version.identify().get("netty-common");
        return common == null ? "an older one" : common.artifactVersion();
    }
}
