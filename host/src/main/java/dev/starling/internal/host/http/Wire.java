package dev.starling.internal.host.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Input;
import java.io.IOException;

/** What carries an exchange: a socket or a peer's stream. It applies its own timeouts to reads and writes, which block. */
public interface Wire extends Input {
    /** Sends bytes without buffering them. */
    void write(byte[] from, int offset, int length) throws IOException;

    /**
     * Marks the start or the end of a body of unknown length. If the connection is closed in between, the receiver must not take the
     * body for a complete one (RFC 9112 §8).
     */
    void setBodyUnfinished(Framing framing, boolean unfinished);

    /** Returns the time of this wire's world, for the Date header. */
    long epochMs();
}
