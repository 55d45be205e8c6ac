package dev.starling.lab.bank;

import dev.starling.core.Bytes;
import dev.starling.overlay.snapshot.SnapshotReport;
import dev.starling.overlay.snapshot.SnapshotReport.Channel;
import dev.starling.overlay.snapshot.SnapshotReport.ProcessRecord;
import dev.starling.overlay.snapshot.SnapshotReport.Status;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A decoded snapshot of banks. */
final class BankSnapshot {
    final SortedMap<Bytes, BankState> states = new TreeMap<>();
    private final SortedMap<Bytes, ProcessRecord> processes = new TreeMap<>();

    BankSnapshot(SnapshotReport report) {
        for (ProcessRecord process : report.processes()) {
            states.put(process.name(), BankState.read(process.state()));
            processes.put(process.name(), process);
        }
    }

    /** Returns the channel between two recorded processes if it was recorded completely. */
    Optional<Channel> complete(Bytes from, Bytes to) {
        ProcessRecord receiver = processes.get(to);
        if (receiver == null || !states.containsKey(from)) {
            return Optional.empty();
        }
        return receiver.incoming().stream()
                .filter(channel -> channel.from().equals(from) && channel.status() == Status.COMPLETE)
                .findFirst();
    }
}
