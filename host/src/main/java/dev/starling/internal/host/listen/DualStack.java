package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import java.util.List;
import java.util.function.Consumer;

/**
 * Opens the listeners of a program whose user has named no address. The IPv4 TCP listener is required. IPv6 and QUIC are
 * {@linkplain OptionalListeners optional}, and have the same scope: loopback stays loopback.
 */
public final class DualStack {
    /** A free port on all interfaces. */
    public static final Endpoint ALL_INTERFACES = new Endpoint(IpAddress.ANY, 0);

    /** A free port on loopback. */
    public static final Endpoint LOOPBACK = new Endpoint(IpAddress.LOOPBACK, 0);

    /** The IPv6 wildcard address. A UDP socket that is bound to it serves IPv4 too. */
    public static final IpAddress ANY_IPV6 = IpAddress.parse("::");

    private DualStack() {}

    /** Returns whether a machine with these addresses can reach others over IPv6. */
    public static boolean hasIpv6Network(List<IpAddress> own) {
        return own.stream().anyMatch(ip -> !ip.v4() && !ip.isLoopback());
    }

    /** Listens on TCP. An IPv6 listener that cannot be bound is only counted. */
    public static void listenOnTcp(PeerOptions options, Endpoint at) {
        listen(options, at, OptionalListeners.ipv6Beside(at), failure -> {});
    }

    /**
     * Listens on TCP and on a free QUIC port, which the traversal of symmetric NATs needs.
     *
     * @param failures receives a message for each optional listener that cannot be bound
     */
    public static void listenOnTcpAndQuic(PeerOptions options, Endpoint at, Consumer<String> failures) {
        listen(options, at, OptionalListeners.beside(at, 0), failures);
    }

    private static void listen(PeerOptions options, Endpoint at, List<Multiaddr> optional, Consumer<String> failures) {
        options.listen(Multiaddr.of(at, "tcp").toString()).protocol(new OptionalListeners(optional, failures));
    }
}
