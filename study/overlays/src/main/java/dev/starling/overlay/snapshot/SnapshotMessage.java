package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;

/** A message between processes, as specified in docs/protocol/snapshot.md. */
public sealed interface SnapshotMessage {
    /**
     * The identifier of a snapshot.
     *
     * @param initiator the process that started it
     * @param number the initiator's snapshot counter or, with Lai–Yang, the epoch that begins at the cut
     */
    record SnapshotId(Bytes initiator, long number) {
        @Override
        public String toString() {
            return initiator.text() + "/" + number;
        }
    }

    /** The first message on a channel, which carries the sender's epoch (0 with Chandy–Lamport). */
    record Hello(long epoch) implements SnapshotMessage {}

    /**
     * An application message.
     *
     * @param epoch the sender's epoch at the time of sending, which is the message's colour; 0 with Chandy–Lamport
     * @param sequence the sequence number on this channel, starting at 1
     */
    record Carried(long epoch, long sequence, Bytes payload) implements SnapshotMessage {}

    /**
     * A marker, which shows that the sender has recorded its state.
     *
     * @param depth the number of channels that the snapshot crossed from the initiator to the sender
     * @param sent the number of application messages sent on this channel before the cut
     * @param withinMs the time after which the sender reports even an incomplete record
     */
    record Marker(SnapshotId id, int depth, long sent, long withinMs) implements SnapshotMessage {}

    /**
     * The record of one process, which is routed to the initiator.
     *
     * @param version the version of the record; a later one replaces an earlier one
     */
    record Report(SnapshotId id, int version, SnapshotReport.ProcessRecord process) implements SnapshotMessage {}
}
