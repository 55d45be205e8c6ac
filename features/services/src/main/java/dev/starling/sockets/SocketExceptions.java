package dev.starling.sockets;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;

/** Translates the failures of streams into the exceptions that users of sockets expect. */
final class SocketExceptions {
    private SocketExceptions() {}

    /** Some libraries compare the message with the JDK's, so it is the same. */
    static SocketException closed() {
        return new SocketException("Socket closed");
    }

    static IOException ofConnect(PeerException cause) {
        return switch (cause.code()) {
            case TIMEOUT -> withCause(new SocketTimeoutException(cause.getMessage()), cause);
            case INTERRUPTED -> of(cause);
            default -> withCause(new ConnectException(cause.getMessage()), cause);
        };
    }

    static IOException of(PeerException cause) {
        return switch (cause.code()) {
            case INTERRUPTED -> withCause(new InterruptedIOException(cause.getMessage()), cause);
            case RESET -> withCause(new SocketException("Connection reset: " + cause.getMessage()), cause);
            default -> withCause(new SocketException(cause.getMessage()), cause);
        };
    }

    static <E extends IOException> E withCause(E exception, PeerException cause) {
        exception.initCause(cause);
        return exception;
    }
}
