package dev.starling.peer;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The unchecked exception for network, storage and lifecycle failures in Starling. Programs should branch on
 * {@link #code()}, which is stable. The message is for humans and may change. Instances are safe to share between
 * threads.
 */
public final class PeerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The category of a failure. */
    public enum Code {
        /** The stream, connection, peer or world is closed, or the operation was cancelled. */
        CLOSED,
        /** An address is malformed or uses a transport that this peer does not support. */
        BAD_ADDRESS,
        /** A listen address cannot be bound. */
        CANNOT_BIND,
        /** The recipient of a message is unknown. */
        UNKNOWN_PEER,
        /** No queried peer has the requested item. */
        NOT_FOUND,
        /** No address of a peer could be reached. The message gives the result of each attempt. */
        UNREACHABLE,
        /** The remote peer supports none of the requested protocols, or has violated the protocol. */
        PROTOCOL,
        /** The stream was reset by either side, or ended before the expected data arrived. */
        RESET,
        /** A value exceeds a size limit. */
        TOO_LARGE,
        /** A queue is full or a resource limit has been reached. Try again later. */
        BUSY,
        /** The state folder cannot be read or written. */
        STORAGE,
        /** An operation did not complete in time. */
        TIMEOUT,
        /** This world or peer does not support the option or operation. */
        UNSUPPORTED,
        /**
         * The waiting thread was interrupted. Its interrupt status remains set, and the cause is an
         * {@link InterruptedException}.
         */
        INTERRUPTED,
        /** The data would exceed the time or byte limit of a relayed connection. See {@link RelayLimit}. */
        LIMITED
    }

    /**
     * The {@linkplain #subcode subcode} of {@link Code#UNREACHABLE} for an address at which a peer with another id has responded. Trying
     * again cannot help: the address is outdated or mistyped, or another peer has intercepted the connection.
     */
    public static final String WRONG_PEER = "wrong-peer";

    /** The {@linkplain #subcode subcode} of {@link Code#RESET} for a tunnel's service that does not allow this peer. */
    public static final String ACCESS_DENIED = "access-denied";

    private final Code code;
    private final @Nullable String subcode;

    /** Creates an exception with a code and a human-readable message. */
    public PeerException(Code code, String message) {
        super(message);
        this.code = code;
        subcode = null;
    }

    /** Creates an exception with a code, a {@linkplain #subcode subcode} and a human-readable message. */
    public static PeerException withSubcode(Code code, String subcode, String message) {
        return new PeerException(subcode, code, message);
    }

    private PeerException(String subcode, Code code, String message) {
        super(message);
        this.code = code;
        this.subcode = subcode;
    }

    /** Creates an exception with a code, a human-readable message and a cause. A cause with the same code passes on its subcode. */
    public PeerException(Code code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
        subcode = cause instanceof PeerException inner && inner.code == code ? inner.subcode : null;
    }

    /**
     * Runs a blocking operation, and reports an interrupt as the JDK does: with an {@link InterruptedException} and a cleared
     * interrupt status, instead of the code {@code INTERRUPTED}. Kotlin's {@code runInterruptible} recognizes only that as a
     * cancellation.
     */
    public static <T> T interruptibly(Supplier<T> operation) throws InterruptedException {
        try {
            return operation.get();
        } catch (PeerException e) {
            if (e.code() != Code.INTERRUPTED) {
                throw e;
            }
            Thread.interrupted();
            InterruptedException interrupted = new InterruptedException(e.getMessage());
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    /** Returns the category of this failure. */
    public Code code() {
        return code;
    }

    /**
     * Returns a stable name for a special case of the {@link #code}, such as {@link #WRONG_PEER}. Later versions may add subcodes, whereas
     * the code of a failure stays as it is.
     */
    public Optional<String> subcode() {
        return Optional.ofNullable(subcode);
    }
}
