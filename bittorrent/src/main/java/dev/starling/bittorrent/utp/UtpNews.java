package dev.starling.bittorrent.utp;

import dev.starling.core.Endpoint;

/** What a {@link UtpMachine} tells. */
public sealed interface UtpNews {
    /** A stream has come to be. */
    record Opened(int stream, Endpoint with) implements UtpNews {}

    record Received(int stream, byte[] data) implements UtpNews {}

    /** So many bytes have arrived. */
    record Sent(int stream, int bytes) implements UtpNews {}

    /** The other side sends nothing more. */
    record Ended(int stream) implements UtpNews {}

    /**
     * The stream is gone, or never came to be.
     *
     * @param code for counters: {@code finished}, {@code aborted}, {@code reset}, {@code timeout}
     */
    record Closed(int stream, String code) implements UtpNews {}
}
