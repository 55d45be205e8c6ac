package dev.starling.lab.crowd;

/**
 * An observer of a {@link Crowd}. It is called on the thread that runs the simulation.
 *
 * @param <M> the protocol's message type
 * @param <E> its event type
 */
public interface CrowdWatch<M, E> {
    /** Called when a message is sent, whether or not it arrives. */
    default void sent(int from, int to, M message) {}

    /** Called when a machine emits an event. */
    void event(int peer, int tick, E event);
}
