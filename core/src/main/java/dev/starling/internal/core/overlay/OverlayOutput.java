package dev.starling.internal.core.overlay;

/**
 * An output of the state machine of an overlay protocol, which identifies peers by number. See {@link OverlayInput}.
 *
 * @param <M> the protocol's message type
 * @param <E> the machine's event type
 */
public sealed interface OverlayOutput<M, E> {
    /**
     * Sends one message, which may be lost. Messages are immutable, so the same instance may be sent to several peers.
     */
    record Send<M, E>(int to, M message) implements OverlayOutput<M, E> {}

    /** Delivers an event to the application or the driver. */
    record Notify<M, E>(E event) implements OverlayOutput<M, E> {}
}
