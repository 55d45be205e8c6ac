package dev.starling.internal.host.runner;

import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Keeps the protocols that cannot use a SOCKS proxy from revealing the address of a user who has set one. */
public final class ProxyBypass {
    private static final List<String> PROXY_VARIABLES =
            List.of("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "http_proxy");

    private ProxyBypass() {}

    /**
     * Throws with {@code UNSUPPORTED} and the subcode {@code proxy-bypassed} if the environment names a SOCKS proxy for the real network.
     *
     * @param protocol the name of the protocol, such as "Gnutella"
     */
    public static void refuse(World world, String protocol) {
        refuse(InternalWorld.of(world).environment(), protocol);
    }

    static void refuse(Map<String, String> environment, String protocol) {
        boolean allExempt = Stream.of("no_proxy", "NO_PROXY")
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .limit(1)
                .anyMatch("*"::equals);
        for (String name : PROXY_VARIABLES) {
            if (!allExempt
                    && environment
                            .getOrDefault(name, "")
                            .strip()
                            .toLowerCase(Locale.ROOT)
                            .startsWith("socks")) {
                throw Subcode.PROXY_BYPASSED.exception(
                        PeerException.Code.UNSUPPORTED,
                        name + " names a SOCKS proxy, but " + protocol
                                + " peers would be contacted directly and learn your address; unset it, or accept that");
            }
        }
    }
}
