package dev.starling.core;

import java.nio.ByteBuffer;

/**
 * An input to a state machine that forms a layer between two byte streams, such as a secure channel or a protocol
 * negotiation.
 *
 * <p>Buffers are valid only during the call. The machine reads a buffer from its position to its limit and must have
 * consumed or copied all of it when {@link Machine#handle} returns.
 */
public sealed interface LayerInput {
    /** The lower layers are connected and this layer can start. This input is delivered once, before all others. */
    record Begin() implements LayerInput {}

    /** Bytes received from the remote peer. They arrive in order, but may be split at any position. */
    record FromBelow(ByteBuffer data) implements LayerInput {}

    /** Bytes to send to the remote peer. This input is delivered only after {@link LayerOutput.Ready}. */
    record FromAbove(ByteBuffer data) implements LayerInput {}

    /** The remote peer has finished sending. */
    record EndBelow() implements LayerInput {}

    /**
     * The upper layer has finished sending. This input is delivered only after {@link LayerOutput.Ready}. A layer sends
     * its end-of-stream message if its protocol has one, and otherwise ignores this input. Bytes from the remote peer
     * may still arrive.
     */
    record EndAbove() implements LayerInput {}

    /** The deadline returned by {@link Machine#deadlineNs()} has been reached. */
    record Tick() implements LayerInput {}
}
