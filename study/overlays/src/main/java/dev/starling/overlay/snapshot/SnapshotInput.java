package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;

/** An input to a snapshot state machine. */
public sealed interface SnapshotInput {
    /** A message has arrived. */
    record Received(Bytes from, SnapshotMessage message) implements SnapshotInput {}

    /** The channels to and from a neighbour have opened. */
    record ChannelOpened(Bytes peer) implements SnapshotInput {}

    /** The channels to and from a neighbour have closed. */
    record ChannelClosed(Bytes peer) implements SnapshotInput {}

    /** The application sends a message. It must update its own state for the send before this input. */
    record Send(Bytes to, Bytes payload) implements SnapshotInput {}

    /** Starts a snapshot. */
    record Take() implements SnapshotInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements SnapshotInput {}
}
