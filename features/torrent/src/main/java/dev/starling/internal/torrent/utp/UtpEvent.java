package dev.starling.internal.torrent.utp;

import dev.starling.core.Endpoint;

/** An event from a {@link UtpMachine}. */
public sealed interface UtpEvent {
    /** A stream is established. */
    record Opened(int stream, Endpoint with) implements UtpEvent {}

    record Received(int stream, byte[] data) implements UtpEvent {}

    /** The remote peer has acknowledged this many bytes. */
    record Sent(int stream, int bytes) implements UtpEvent {}

    /** The remote peer has finished sending. */
    record Ended(int stream) implements UtpEvent {}

    /**
     * The stream has closed or could not be established.
     *
     * @param code the reason for counters: {@code finished}, {@code aborted}, {@code reset} or {@code timeout}
     */
    record Closed(int stream, String code) implements UtpEvent {}
}
