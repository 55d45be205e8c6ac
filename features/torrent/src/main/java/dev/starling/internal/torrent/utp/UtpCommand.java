package dev.starling.internal.torrent.utp;

import dev.starling.core.Endpoint;

/**
 * A command for a {@link UtpMachine}. The caller chooses the numbers of outbound streams; inbound streams have negative
 * numbers.
 */
public sealed interface UtpCommand {
    record Dial(int stream, Endpoint to) implements UtpCommand {}

    /** Writes data. The machine takes ownership of the array. */
    record Write(int stream, byte[] data) implements UtpCommand {}

    /** Suspends or resumes reading. */
    record Reading(int stream, boolean wanted) implements UtpCommand {}

    /** Sends a FIN after the data that has been written. */
    record Finish(int stream) implements UtpCommand {}

    /** Resets the stream. */
    record Abort(int stream) implements UtpCommand {}
}
