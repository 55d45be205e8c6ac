/**
 * Consistent global snapshots of a running system: the state of every process and of every channel between them, as
 * they could have been at one instant.
 *
 * <pre>
 * Chandy and Lamport 1985, FIFO channels         Lai and Yang 1987, channels that reorder
 *
 * Take, or the first marker:                     Take, or the first message of a later epoch:
 *   record the local state                         record the local state before delivering the message
 *   send a marker on every channel first           send on every channel the count of its earlier messages
 *   record the incoming messages of each           record incoming messages of an earlier epoch
 *   channel until its marker arrives               until the count is reached
 *
 *            └──────────── all channels done: the record goes to the initiator ───────────┘
 * </pre>
 *
 * <p>No process knows the set of participants. A snapshot ends when the initiator has a record from every process that
 * some record lists as a neighbour. A process that does not report, because its channels closed or the deadline passed,
 * is listed as missing in the {@link dev.starling.overlay.snapshot.SnapshotReport}. A record follows the markers' path in
 * reverse, always to a neighbour that is closer to the initiator, and is sent again if channels open or close in the
 * meantime.
 *
 * <p>Application messages must pass through the machine, as the input {@code Send} and the output {@code Deliver};
 * otherwise the recording would not be exact. Process names are global, and a process that restarts after a failure
 * must use a new name.
 *
 * <p>Restoring from a snapshot and snapshots among mutually untrusted processes are not implemented.
 * docs/protocol/snapshot.md specifies the wire format.
 */
@NullMarked
package dev.starling.overlay.snapshot;

import org.jspecify.annotations.NullMarked;
