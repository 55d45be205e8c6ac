package dev.starling.peer.protocol;

import java.nio.ByteBuffer;

/**
 * Receives the events of a {@link Link}. All methods are called in order on the link's event loop and must not block.
 */
public interface LinkHandler {
    /**
     * Called with received bytes. The buffer is valid only during this call, so the handler must consume or copy it.
     */
    void received(ByteBuffer data);

    /**
     * Called when no more bytes are available for now, which is a good time to flush. It follows one or more calls of
     * {@link #received}, unless the link closes in between.
     */
    void pause();

    /**
     * Called when this many written bytes have been passed to the kernel or the simulated network. The total never
     * exceeds the bytes written.
     */
    void sent(int bytes);

    /** Called when the remote side has finished sending. */
    void ended();

    /**
     * Called last, when both sides have finished, {@link Link#abort} was called, or the link has failed.
     *
     * @param code an identifier for counters, in lower case with dashes, such as {@code finished}, {@code aborted},
     *     {@code reset} or {@code timeout}
     * @param reason a human-readable description
     */
    void closed(String code, String reason);
}
