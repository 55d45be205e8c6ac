package dev.starling.bittorrent.utp;

import dev.starling.core.Endpoint;

/** What is wanted of a {@link UtpMachine}. Streams that we begin have numbers of the caller's choice, those of others negative ones. */
public sealed interface UtpWish {
    record Dial(int stream, Endpoint to) implements UtpWish {}

    /** The bytes are given away. */
    record Write(int stream, byte[] data) implements UtpWish {}

    /** Whether bytes are taken from the other side. */
    record Reading(int stream, boolean wanted) implements UtpWish {}

    /** After what was written, the other side sees the end. */
    record Finish(int stream) implements UtpWish {}

    /** At once. */
    record Abort(int stream) implements UtpWish {}
}
