package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotMessage.SnapshotId;
import dev.starling.overlay.snapshot.SnapshotReport.Channel;
import dev.starling.overlay.snapshot.SnapshotReport.ProcessRecord;
import dev.starling.overlay.snapshot.SnapshotReport.Reason;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/** Collects the process records of one snapshot at its initiator. */
final class RecordCollector {
    private record Arrived(ProcessRecord process, int version, long afterNs) {}

    private final SnapshotId id;
    private final long startedNs;
    final long endsNs;
    private final TreeMap<Bytes, Arrived> arrived = new TreeMap<>();

    RecordCollector(SnapshotId id, long startedNs, long endsNs) {
        this.id = id;
        this.startedNs = startedNs;
        this.endsNs = endsNs;
    }

    void add(ProcessRecord process, int version, long nowNs) {
        Arrived before = arrived.get(process.name());
        if (before == null || before.version() < version) {
            arrived.put(process.name(), new Arrived(process, version, nowNs - startedNs));
        }
    }

    /**
     * Returns whether the collection is complete: for each open channel in a record, the neighbour has reported and
     * lists the channel too. A neighbour that does not list it recorded its state before the channel opened, and its
     * updated record is in flight. Closed channels need no record.
     */
    boolean isComplete() {
        for (Arrived each : arrived.values()) {
            for (Channel channel : each.process().incoming()) {
                Arrived other = arrived.get(channel.from());
                boolean answered =
                        other != null && other.process().names(each.process().name());
                if (!answered && channel.open()) {
                    return false;
                }
            }
        }
        return !arrived.isEmpty();
    }

    SnapshotReport report(long nowNs) {
        Map<Bytes, Reason> missing = new TreeMap<>();
        Map<Bytes, Long> afterNs = new TreeMap<>();
        var processes = new ArrayList<ProcessRecord>();
        arrived.forEach((name, each) -> {
            processes.add(each.process());
            afterNs.put(name, each.afterNs());
            for (Channel channel : each.process().incoming()) {
                if (!arrived.containsKey(channel.from())) {
                    Reason reason = channel.open() ? Reason.LATE : Reason.CLOSED;
                    // A process was expected to report if any neighbour still had an open channel to it.
                    missing.merge(channel.from(), reason, (a, b) -> a == Reason.LATE ? a : b);
                }
            }
        });
        if (!arrived.containsKey(id.initiator())) {
            missing.put(id.initiator(), Reason.LATE);
        }
        return new SnapshotReport(id, startedNs, nowNs, processes, afterNs, missing);
    }
}
