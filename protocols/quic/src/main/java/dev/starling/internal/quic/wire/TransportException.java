package dev.starling.internal.quic.wire;

import org.jspecify.annotations.Nullable;

/** A connection error (RFC 9000 §11.1). It has no stack trace, because the remote peer controls how often it is thrown. */
public final class TransportException extends Exception {
    private static final long serialVersionUID = 1L;

    public final long code;

    public TransportException(long code, String reason, @Nullable Throwable cause) {
        super(reason, cause, false, false);
        this.code = code;
    }
}
