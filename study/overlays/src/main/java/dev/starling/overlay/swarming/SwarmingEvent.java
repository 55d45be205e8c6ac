package dev.starling.overlay.swarming;

/** An event that a swarm peer reports. */
public sealed interface SwarmingEvent {
    /** A piece has arrived from a neighbour, and the peer now has {@code have} pieces. */
    record Got(int piece, int from, int have) implements SwarmingEvent {}

    /** The peer has all pieces. */
    record Complete() implements SwarmingEvent {}
}
