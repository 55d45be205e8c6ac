package dev.starling.testbed;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.overlay.snapshot.SnapshotMessage;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;

/**
 * Names the banks' messages for observers, so that the markers of a snapshot can be told from the payments that it
 * records. Over SRP they all travel as encrypted STREAM packets, so a bank announces each payload, and the tap matches
 * it to its packet by order and length. It is thread-safe.
 */
final class BankTraffic {
    /** The kind of a payload that carries only acknowledgements. */
    static final String ACK = "ACK";

    /** The bytes that encryption for a group adds to a payload (docs/protocol/srp.md §12). */
    private static final int SEAL_BYTES = 160;

    private static final int CHANNELS_MAX = 4096;
    private static final int ANNOUNCED_MAX = 256;

    private record Direction(int from, int to) {}

    private record Announcement(String kind, int sealedBytes) {
        boolean matches(SrpPacket packet) {
            return packet.index() < 0 ? sealedBytes == packet.message().length() : sealedBytes > SrpPacket.MESSAGE_MAX;
        }
    }

    private final Map<Direction, ArrayDeque<Announcement>> announced = BoundedMap.fifo(CHANNELS_MAX);

    /** The kind of the last fragmented payload, which its fragments share. */
    private final Map<Direction, String> fragmented = BoundedMap.fifo(CHANNELS_MAX);

    /** Returns the kind under which a message is observed. */
    static String kind(SnapshotMessage message) {
        return switch (message) {
            case SnapshotMessage.Hello hello -> "HELLO";
            case SnapshotMessage.Carried carried -> "PAYMENT";
            case SnapshotMessage.Marker marker -> "MARKER";
            case SnapshotMessage.Report report -> "REPORT";
        };
    }

    /** Announces a payload that a bank is about to send. */
    synchronized void announce(int from, int to, String kind, int payloadBytes) {
        ArrayDeque<Announcement> queue = announced.computeIfAbsent(new Direction(from, to), any -> new ArrayDeque<>());
        if (queue.size() == ANNOUNCED_MAX) {
            queue.removeFirst();
        }
        queue.addLast(new Announcement(kind, payloadBytes + SEAL_BYTES));
    }

    /** Returns the kind of a STREAM packet, or empty if its sender's bank has not announced it. */
    synchronized Optional<String> kind(int from, int to, SrpPacket packet) {
        Direction direction = new Direction(from, to);
        if (packet.index() > 0) {
            return Optional.ofNullable(fragmented.get(direction));
        }
        ArrayDeque<Announcement> queue = announced.get(direction);
        if (queue == null || !packet.usr1().equals(DatagramBankChannels.EVENT_HASH)) {
            return Optional.empty();
        }
        Optional<Announcement> found =
                queue.stream().filter(each -> each.matches(packet)).findFirst();
        // A fragmented payload may be overtaken, so the announcements before the match remain.
        found.ifPresent(queue::remove);
        if (packet.index() == 0) {
            found.ifPresent(head -> fragmented.put(direction, head.kind()));
        }
        return found.map(Announcement::kind);
    }
}
