package dev.starling.doors;

import dev.starling.core.Bytes;

/** A command for the port mapper, {@link DoorMachine}. */
public sealed interface DoorCommand {
    /** Maps a port. The machine sends nothing before the first of these commands. */
    record Open(Door door) implements DoorCommand {}

    /** Deletes the mapping of a port. */
    record Shut(Door door) implements DoorCommand {}

    /** Deletes all mappings. {@link DoorEvent.Left} follows within two seconds. */
    record Leave() implements DoorCommand {}

    /**
     * The response to a {@link DoorEvent.Call}: everything received until the router closed the connection, or until
     * {@link HttpAnswer#isWhole} was true.
     *
     * @param data the response, of at most {@link HttpAnswer#BYTES_MAX} bytes
     */
    record Answered(long call, Bytes data) implements DoorCommand {}

    /** An HTTP request has failed, for the given human-readable reason. */
    record Unanswered(long call, String reason) implements DoorCommand {}
}
