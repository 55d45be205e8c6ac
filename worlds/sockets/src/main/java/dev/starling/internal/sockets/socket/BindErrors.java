package dev.starling.internal.sockets.socket;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.platform.Platform;
import dev.starling.peer.PeerException;

/** Translates a failed bind into an error that names the address, the reason and what to do. */
public final class BindErrors {

    private BindErrors() {}

    /** Translates the error of a plain UDP socket. */
    public static PeerException udp(Endpoint local, Exception cause) {
        String advice = advice(local, /* tcp= */ false, local.ip().v4() ? "0.0.0.0" : "[::]", cause);
        return error("cannot bind UDP " + local, Errno.describe(cause), advice, cause);
    }

    /** Translates the error of a TCP or WebSocket listener. */
    public static PeerException tcp(Multiaddr address, Endpoint local, String reason, Throwable cause) {
        return error(
                "cannot listen on " + address, reason, advice(local, /* tcp= */ true, wildcard(local), cause), cause);
    }

    /** Translates the error of a QUIC listener. */
    public static PeerException quic(Multiaddr address, Endpoint local, String reason, Throwable cause) {
        return error(
                "cannot listen on " + address, reason, advice(local, /* tcp= */ false, wildcard(local), cause), cause);
    }

    private static String wildcard(Endpoint local) {
        return local.ip().v4() ? "/ip4/0.0.0.0" : "/ip6/::";
    }

    private static PeerException error(String action, String reason, String advice, Throwable cause) {
        return new PeerException(PeerException.Code.CANNOT_BIND, action + ": " + reason + "; " + advice, cause);
    }

    private static String advice(Endpoint local, boolean tcp, String wildcard, Throwable cause) {
        Platform platform = Platform.current();
        Errno errno = Errno.of(cause);
        if (errno == Errno.EADDRINUSE) {
            return "another socket has this port (see: " + platform.listSocketsCommand(tcp)
                    + "); stop its program, or choose another port, 0 for any";
        }
        if (errno == Errno.EADDRNOTAVAIL) {
            return "no interface of this machine has this address (see: " + platform.listAddressesCommand()
                    + "); use one that has, or " + wildcard + " for all";
        }
        if (errno == Errno.EAFNOSUPPORT) {
            return "this machine does not support that address family";
        }
        if (errno == Errno.EACCES || errno == Errno.EPERM) {
            return platform.deniedPortAdvice(local.port());
        }
        if (errno.isDescriptorShortage()) {
            return "this process may open no more files; " + platform.openFilesAdvice() + " or open fewer peers";
        }
        return "use an address of this machine and a free port, 0 for any";
    }
}
