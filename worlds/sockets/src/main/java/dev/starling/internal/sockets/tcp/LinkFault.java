package dev.starling.internal.sockets.tcp;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.http.tls.TlsFaults;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.BindException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The reason why a link closed or could not be established. The codes appear in events and in counter names. */
public enum LinkFault {
    /** Both sides finished. */
    FINISHED(CloseCode.FINISHED.code),
    /** This side aborted the link. */
    ABORTED("aborted"),
    /** The remote peer or a middlebox reset the link. */
    RESET(CloseCode.RESET.code),
    /** The connection was refused. */
    REFUSED(CloseCode.REFUSED.code),
    /** There is no route to the address. */
    UNREACHABLE(CloseCode.UNREACHABLE.code),
    TIMEOUT(CloseCode.TIMEOUT.code),
    BAD_ADDRESS("bad-address"),
    /** The process has no file descriptors left. */
    NO_DESCRIPTOR("no-descriptor"),
    /** All local ports for that destination are in use. */
    NO_PORT(CloseCode.NO_PORT.code),
    /** The local firewall or sandbox forbids the connection. */
    FORBIDDEN("forbidden"),
    /** The TLS handshake of a secure WebSocket failed. */
    TLS(CloseCode.TLS.code),
    /** The server does not support WebSocket. */
    NOT_WEBSOCKET("not-websocket"),
    /** A frame violates RFC 6455 or the libp2p specification. */
    BAD_FRAME("bad-frame"),
    /** The link's handler threw an exception. */
    BROKEN_HANDLER("broken-handler"),
    /** Any other system error. */
    FAILED("failed");

    /** The code that appears in events and in counter names. */
    public final String code;

    LinkFault(String code) {
        this.code = code;
    }

    /** Classifies a socket exception of the JDK or of Netty. */
    public static LinkFault of(Throwable cause) {
        if (cause instanceof ConnectTimeoutException) {
            return TIMEOUT;
        }
        if (TlsFaults.why(cause).isPresent()) {
            return TLS;
        }
        if (cause instanceof NoRouteToHostException || cause instanceof PortUnreachableException) {
            return UNREACHABLE;
        }
        if (cause instanceof UnsupportedAddressTypeException
                || cause instanceof UnresolvedAddressException
                || cause instanceof UnknownHostException) {
            return BAD_ADDRESS;
        }
        if (cause instanceof ClosedChannelException) {
            return RESET;
        }
        LinkFault classified = fromErrno(cause);
        Throwable inner = cause.getCause();
        return classified == FAILED && inner != null ? of(inner) : classified;
    }

    private static LinkFault fromErrno(Throwable cause) {
        return switch (Errno.of(cause)) {
            case ECONNREFUSED -> REFUSED;
            case ENETUNREACH, EHOSTUNREACH -> UNREACHABLE;
            case ETIMEDOUT -> TIMEOUT;
            case ECONNRESET, EPIPE, ENOTCONN -> RESET;
            case EMFILE, ENFILE -> NO_DESCRIPTOR;
            case EADDRNOTAVAIL, EADDRINUSE -> NO_PORT;
            case EPERM, EACCES -> cause instanceof BindException ? NO_PORT : FORBIDDEN;
            default -> cause instanceof BindException ? NO_PORT : FAILED;
        };
    }

    /** Tests whether an exception comes from a system call and not from a bug. */
    static boolean isSystemError(Throwable cause) {
        // Netty's decoders, including the TLS handler, wrap the cause.
        return cause instanceof IOException || cause.getCause() instanceof IOException;
    }

    /** Returns an actionable explanation of a failed connection, or the system's message if that is more specific. */
    public static String explain(Throwable cause) {
        return switch (of(cause)) {
            case REFUSED -> "connection refused: nothing listens there";
            case UNREACHABLE ->
                "no route to it: another network, or a firewall on the way"
                        + Errno.of(cause).hint();
            case TIMEOUT -> "no answer in time";
            case RESET -> "the other side closed the connection";
            case NO_DESCRIPTOR ->
                "this process may open no more files; " + Platform.current().openFilesAdvice();
            case NO_PORT -> "this machine has no address of that family (is IPv6 disabled?), or no free port";
            case FORBIDDEN -> "the system forbids it; look at its firewall and sandbox rules";
            case TLS -> TlsFaults.why(cause).orElseGet(() -> text(cause));
            case FINISHED, ABORTED, BAD_ADDRESS, NOT_WEBSOCKET, BAD_FRAME, BROKEN_HANDLER, FAILED -> text(cause);
        };
    }

    /** Matches what Netty adds to a system message: the system call with its error number, and the address. */
    private static final Pattern NETTY_DECORATION = Pattern.compile(
            "^(?:null|[a-zA-Z]+\\(\\.\\.\\) failed(?: with error\\(-?[0-9]+\\))?)(?:: |$)|: [^ ]*/[^ ]+:[0-9]+$");

    /** Returns the system's message without Netty's additions. */
    public static String text(@Nullable Throwable cause) {
        if (cause == null) {
            return "no cause";
        }
        if (cause instanceof Errors.NativeIoException nativeCause && nativeCause.getMessage() == null) {
            return "error " + nativeCause.expectedErr();
        }
        String message = NETTY_DECORATION.matcher(Errno.describe(cause)).replaceAll("");
        return message.isEmpty() ? cause.getClass().getSimpleName() : message;
    }
}
