package dev.starling.core;

import java.nio.ByteBuffer;

/**
 * An output of a state machine that forms a layer between two byte streams. Unlike other outputs, these are consumed
 * immediately, inside {@link Env#out}, because the machine reuses its buffers afterwards.
 *
 * @param <R> the result of the layer's handshake or negotiation
 */
public sealed interface LayerOutput<R> {
    /** Bytes to send to the remote peer. */
    record Down<R>(ByteBuffer data) implements LayerOutput<R> {}

    /** Bytes for the upper layer. This output is emitted only after {@link Ready}. */
    record Up<R>(ByteBuffer data) implements LayerOutput<R> {}

    /** The handshake or negotiation has succeeded, and data may flow. This output is emitted at most once. */
    record Ready<R>(R result) implements LayerOutput<R> {}

    /** The remote peer has ended its stream cleanly, as this layer's protocol requires. */
    record End<R>() implements LayerOutput<R> {}

    /**
     * The layer has failed. No output follows this one.
     *
     * @param code an identifier for counters, in lower case with dashes, such as {@code bad-signature}
     * @param reason a human-readable description, with the offending value if it is safe to show
     */
    record Fail<R>(String code, String reason) implements LayerOutput<R> {}
}
