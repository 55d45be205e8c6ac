package dev.starling.peer;

import java.util.function.Supplier;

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

    private final Code code;

    /** Creates an exception with a code and a human-readable message. */
    public PeerException(Code code, String message) {
        super(message);
        this.code = code;
    }

    /** Creates an exception with a code, a human-readable message and a cause. */
    public PeerException(Code code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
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
}
