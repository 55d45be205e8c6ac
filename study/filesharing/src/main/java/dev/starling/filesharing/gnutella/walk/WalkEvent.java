package dev.starling.filesharing.gnutella.walk;

/** An event that a searching or forwarding peer reports. */
public sealed interface WalkEvent {
    /** The key was found after the given number of steps. The origin emits this event once per search. */
    record Found(long search, int holder, int steps) implements WalkEvent {}

    /** A query has reached this peer. For a flood, only the first copy is reported. */
    record Asked(long search) implements WalkEvent {}

    /** The last ring has ended without a result. */
    record GaveUp(long search) implements WalkEvent {}
}
