package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A global snapshot as its initiator has collected it.
 *
 * @param startedNs the start time, on the driver's clock
 * @param endedNs the time at which the last record arrived or the deadline passed
 * @param processes the records, sorted by process name
 * @param afterNs the time from the start to the arrival of each record, by process name
 * @param missing the processes that were expected to take part but sent no record
 */
public record SnapshotReport(
        SnapshotMessage.SnapshotId id,
        long startedNs,
        long endedNs,
        List<ProcessRecord> processes,
        Map<Bytes, Long> afterNs,
        Map<Bytes, Reason> missing) {
    /** The reason why the record of a process is missing. */
    public enum Reason {
        /** All its neighbours report that their channels to it are closed. */
        CLOSED,
        /** Its record had not arrived by the deadline. */
        LATE
    }

    /** The outcome of the recording of a channel. */
    public enum Status {
        /** All messages sent before the cut have arrived. */
        COMPLETE,
        /** The channel closed before the recording was complete. */
        CLOSED,
        /** The deadline passed before the recording was complete. */
        LATE
    }

    /**
     * The recorded state of an incoming channel.
     *
     * @param open whether the channel was still open when the record was sent
     * @param count the number of messages sent before the sender's cut and received after the receiver's
     * @param content those messages in arrival order; fewer than {@code count} if they exceeded the size limit
     */
    public record Channel(Bytes from, Status status, boolean open, long count, List<Bytes> content) {
        /** Copies the list. */
        public Channel {
            content = List.copyOf(content);
        }
    }

    /**
     * The recorded state of one process.
     *
     * @param incoming one channel for each neighbour, sorted by name
     */
    public record ProcessRecord(Bytes name, Bytes state, List<Channel> incoming) {
        /** Copies the list. */
        public ProcessRecord {
            incoming = List.copyOf(incoming);
        }

        boolean names(Bytes other) {
            return incoming.stream().anyMatch(channel -> channel.from().equals(other));
        }
    }

    /** Copies the collections. */
    public SnapshotReport {
        processes = List.copyOf(processes);
        afterNs = Collections.unmodifiableMap(new TreeMap<>(afterNs));
        missing = Collections.unmodifiableMap(new TreeMap<>(missing));
    }

    /** Returns whether every process has reported and every channel was recorded completely. */
    public boolean complete() {
        return missing.isEmpty()
                && processes.stream()
                        .flatMap(process -> process.incoming().stream())
                        .allMatch(channel -> channel.status() == Status.COMPLETE);
    }

    /** Returns the number of channels, counting each direction separately. */
    public int channels() {
        return processes.stream().mapToInt(process -> process.incoming().size()).sum();
    }

    /** Returns the total number of messages that were in flight at the cut. */
    public long inFlight() {
        return processes.stream()
                .flatMap(process -> process.incoming().stream())
                .mapToLong(Channel::count)
                .sum();
    }
}
