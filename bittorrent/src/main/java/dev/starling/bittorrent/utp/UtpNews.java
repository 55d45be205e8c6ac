package dev.starling.bittorrent.utp;

import dev.starling.core.Endpoint;

/** An event from a {@link UtpMachine}. */
public sealed interface UtpNews {
    /** A stream is established. */
    record Opened(int stream, Endpoint with) implements UtpNews {}

    record Received(int stream, byte[] data) implements UtpNews {}

    /** The remote peer has acknowledged this many bytes. */
    record Sent(int stream, int bytes) implements UtpNews {}

    /** The remote peer has finished sending. */
    record Ended(int stream) implements UtpNews {}

    /**
     * The stream has closed or could not be established.
     *
     * @param code the reason for counters: {@code finished}, {@code aborted}, {@code reset} or {@code timeout}
     */
    record Closed(int stream, String code) implements UtpNews {}
}
