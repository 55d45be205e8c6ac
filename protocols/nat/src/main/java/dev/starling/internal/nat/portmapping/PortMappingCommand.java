package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;

/** A command for the port mapper, {@link PortMappingMachine}. */
public sealed interface PortMappingCommand {
    /** Maps a port. The machine sends nothing before the first of these commands. */
    record Open(PortMapping mapping) implements PortMappingCommand {}

    /** Deletes the mapping of a port. */
    record Shut(PortMapping mapping) implements PortMappingCommand {}

    /** Deletes all mappings. {@link PortMappingEvent.Left} follows within two seconds. */
    record Leave() implements PortMappingCommand {}

    /**
     * The response to a {@link PortMappingEvent.Call}: everything received until the router closed the connection, or until
     * {@link HttpAnswer#isWhole} was true.
     *
     * @param data the response, of at most {@link HttpAnswer#BYTES_MAX} bytes
     */
    record Answered(long call, Bytes data) implements PortMappingCommand {}

    /** An HTTP request has failed, for the given human-readable reason. */
    record Unanswered(long call, String reason) implements PortMappingCommand {}
}
