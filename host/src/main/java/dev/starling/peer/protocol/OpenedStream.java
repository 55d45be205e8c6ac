package dev.starling.peer.protocol;

import java.nio.ByteBuffer;

/** A stream that a machine runs over, as its owner sees it. On the connection's loop. */
public interface OpenedStream {
    /**
     * Hands bytes to the machine, once it is ready: {@code LayerInput.FromAbove}. A peer that takes nothing while much piles up is
     * cut off.
     */
    void write(ByteBuffer data);

    /** Whether bytes are taken from the other side; off holds it back once its window is full. On at first. */
    void reading(boolean wanted);

    /** Nothing more will be written: {@code LayerInput.EndAbove}. */
    void finish();

    /** The stream is dead in both directions. */
    void reset();
}
