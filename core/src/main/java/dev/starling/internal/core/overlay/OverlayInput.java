package dev.starling.internal.core.overlay;

import dev.starling.core.Machine;

/**
 * An input to the state machine of an overlay protocol, such as flooding, gossip, a broadcast tree or a search. Such a
 * machine exchanges whole messages with peers that it identifies by number.
 *
 * <p>A peer's number is its index in an address table that the driver maintains for the machine. A simulation of a
 * million peers shares one table. On real sockets each peer has its own table, in which a number stands for an address
 * or a connection.
 *
 * @param <M> the protocol's message type
 * @param <C> the machine's command type
 */
public sealed interface OverlayInput<M, C> {
    /** A message has arrived. */
    record Received<M, C>(int from, M message) implements OverlayInput<M, C> {}

    /** A link to a neighbour has been established, and both sides may send. */
    record LinkUp<M, C>(int peer) implements OverlayInput<M, C> {}

    /** A link has been lost because the neighbour has left or has become unreachable. */
    record LinkDown<M, C>(int peer) implements OverlayInput<M, C> {}

    /** The deadline returned by {@link Machine#deadlineNs()} has been reached. */
    record Tick<M, C>() implements OverlayInput<M, C> {}

    /** A command from the application or the driver. */
    record Command<M, C>(C command) implements OverlayInput<M, C> {}
}
