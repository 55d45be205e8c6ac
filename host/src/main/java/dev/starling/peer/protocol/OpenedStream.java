package dev.starling.peer.protocol;

import java.nio.ByteBuffer;

/** A protocol's handle to a stream on which its state machine runs. Use it only on the connection's event loop. */
public interface OpenedStream {
    /**
     * Passes bytes to the machine as {@code LayerInput.FromAbove}, or buffers them until the machine is ready. The
     * stream is reset if more than {@link StreamUse.Result#waitingBytesMax} bytes are waiting to be sent.
     */
    void write(ByteBuffer data);

    /**
     * Enables or suspends reading. While it is suspended, the remote peer blocks once its window is full. Reading is
     * initially enabled.
     */
    void reading(boolean wanted);

    /** Signals the end of the output by passing {@code LayerInput.EndAbove} to the machine. */
    void finish();

    /** Aborts the stream in both directions. */
    void reset();

    /**
     * Declares that the stream carries another connection, as that of a {@link StreamLink} does. A graceful close of the stream's connection
     * then waits for the stream to end. A decorator should pass this call on.
     */
    default void markAsLink() {}
}
