package dev.starling.doors;

import dev.starling.core.Bytes;

/** What a {@link DoorMachine} is told to do. */
public sealed interface DoorCommand {
    /** Strangers are to reach this port. Nothing is asked before the first of these. */
    record Open(Door door) implements DoorCommand {}

    /** They are no longer to. */
    record Shut(Door door) implements DoorCommand {}

    /** Deletes all that was asked for; {@link DoorEvent.Left} follows within two seconds. */
    record Leave() implements DoorCommand {}

    /**
     * The answer to a {@link DoorEvent.Call}: all that came until the router closed, or until {@link HttpAnswer#isWhole}.
     *
     * @param data at most {@link HttpAnswer#BYTES_MAX}
     */
    record Answered(long call, Bytes data) implements DoorCommand {}

    /** A call that came to nothing, and why, for people. */
    record Unanswered(long call, String reason) implements DoorCommand {}
}
