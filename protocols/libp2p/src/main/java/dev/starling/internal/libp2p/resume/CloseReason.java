package dev.starling.internal.libp2p.resume;

import java.util.Locale;

/** The reason for the end of a stream. Its ordinal is the code in a CLOSE frame. */
public enum CloseReason {
    /** Both directions are complete. */
    FINISHED,
    /** The application has reset the stream. */
    RESET,
    /** The application's data is complete, but it has stopped reading or has exited. */
    CLOSED,
    /** The acceptor does not know the stream, because it has restarted, reset the stream or stopped waiting. */
    UNKNOWN,
    /** The opener no longer has access. */
    DENIED,
    /** The other side has violated the protocol. */
    VIOLATION,
    /** A limit on streams or memory is reached. */
    BUSY,
    /** No carrier was found in time. This reason is never sent. */
    EXPIRED,
    /** The stream was reset while its host was shutting down. */
    STOPPING;

    /** Returns the name for counters. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
