package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;

/** An output of a snapshot state machine. */
public sealed interface SnapshotOutput {
    /** Sends a message on the channel to a neighbour. On a FIFO channel, it must follow all earlier messages. */
    record Send(Bytes to, SnapshotMessage message) implements SnapshotOutput {}

    /** Delivers a message, which the application must process before the next input. */
    record Deliver(Bytes from, Bytes payload) implements SnapshotOutput {}

    /**
     * The local state has been recorded.
     *
     * @param from the process whose marker or message triggered this, or the local process if it is the initiator
     */
    record Recorded(SnapshotMessage.SnapshotId id, Bytes from) implements SnapshotOutput {}

    /** A snapshot that this process started has ended. */
    record Done(SnapshotReport report) implements SnapshotOutput {}

    /** A requested snapshot was not started. */
    record Refused(String reason) implements SnapshotOutput {}
}
