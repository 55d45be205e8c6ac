package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.overlay.snapshot.SnapshotMessage.Marker;
import dev.starling.overlay.snapshot.SnapshotMessage.Report;
import dev.starling.overlay.snapshot.SnapshotMessage.SnapshotId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The logic that both snapshot algorithms share: it tracks the neighbours and the cuts in progress, and routes records
 * to the initiators.
 */
final class SnapshotTracker {
    private static final int ENDED_MAX = 1024;

    /** The number of application messages sent to a neighbour, and the sequence numbers received from it. */
    static final class Neighbour {
        long sent;
        final ReceiveWindow received;

        Neighbour(int reorderedMax) {
            received = new ReceiveWindow(reorderedMax);
        }
    }

    final Bytes self;
    final SnapshotConfig config;
    final TreeMap<Bytes, Neighbour> neighbours = new TreeMap<>();
    private final Supplier<Bytes> state;
    /** The cuts in progress. Chandy–Lamport keys them by snapshot id, and Lai–Yang by epoch with an empty initiator. */
    private final Map<SnapshotId, LocalSnapshot> cuts = new LinkedHashMap<>();

    private final Set<SnapshotId> ended = new LinkedHashSet<>();
    private final Map<SnapshotId, RecordCollector> collecting = new LinkedHashMap<>();
    private long rejected;

    SnapshotTracker(Bytes self, SnapshotConfig config, Supplier<Bytes> state) {
        if (self.isEmpty() || self.length() > SnapshotCodec.NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a name must have 1 to " + SnapshotCodec.NAME_BYTES_MAX + " bytes, not " + self.length());
        }
        this.self = self;
        this.config = config;
        this.state = state;
    }

    long rejected() {
        return rejected;
    }

    void reject() {
        rejected++;
    }

    Iterable<Map.Entry<SnapshotId, LocalSnapshot>> cuts() {
        return cuts.entrySet();
    }

    @Nullable
    LocalSnapshot cut(SnapshotId key) {
        return cuts.get(key);
    }

    boolean full() {
        return cuts.size() >= config.cutsMax();
    }

    boolean hasEnded(SnapshotId key) {
        return ended.contains(key);
    }

    boolean collecting() {
        return !collecting.isEmpty();
    }

    /** Returns whether any cut is still recording a channel of this process. */
    boolean recording() {
        return cuts.values().stream().anyMatch(cut -> !cut.complete());
    }

    /** Records the local state and starts to record all channels. */
    LocalSnapshot record(SnapshotId key, long withinMs, Env<?> env) {
        Bytes now = state.get();
        if (now.length() > config.stateBytesMax()) {
            throw new IllegalStateException(
                    "the state has " + now.length() + " bytes, but stateBytesMax is " + config.stateBytesMax());
        }
        Map<Bytes, Long> sent = new TreeMap<>();
        neighbours.forEach((peer, neighbour) -> sent.put(peer, neighbour.sent));
        LocalSnapshot cut = new LocalSnapshot(now, sent, config.recordedBytesMax());
        neighbours.forEach((peer, neighbour) -> cut.record(peer, neighbour.received.count()));
        cut.setDeadlines(env.nowNs(), withinMs);
        cuts.put(key, cut);
        return cut;
    }

    /** Registers an initiator for a cut and sends its marker to all neighbours. */
    void claim(LocalSnapshot cut, SnapshotId id, int depth, Env<? super SnapshotOutput> env) {
        cut.routes().put(id, new LocalSnapshot.Route(depth));
        for (Bytes peer : neighbours.keySet()) {
            sendMarker(cut, id, peer, env);
        }
    }

    private void sendMarker(LocalSnapshot cut, SnapshotId id, Bytes peer, Env<? super SnapshotOutput> env) {
        LocalSnapshot.Route route = cut.routes().get(id);
        if (route != null) {
            long withinMs = Math.max(0, (cut.reportByNs - env.nowNs()) / 1_000_000);
            env.out(new SnapshotOutput.Send(peer, new Marker(id, route.depth, cut.sentBefore(peer), withinMs)));
        }
    }

    void collect(SnapshotId id, LocalSnapshot cut, Env<?> env) {
        collecting.put(id, new RecordCollector(id, env.nowNs(), cut.forgetAtNs));
    }

    /** Adds a neighbour. Returns false if the limit is reached or the peer is already a neighbour. */
    boolean open(Bytes peer, Env<? super SnapshotOutput> env) {
        if (neighbours.containsKey(peer) || peer.equals(self) || neighbours.size() >= config.channelsMax()) {
            rejected++;
            return false;
        }
        neighbours.put(peer, new Neighbour(config.reorderedMax()));
        for (LocalSnapshot cut : cuts.values()) {
            if (env.nowNs() < cut.reportByNs) {
                // The marker must precede all other messages, or they would be received before the neighbour's cut.
                cut.record(peer, 0);
                cut.routes().keySet().forEach(id -> sendMarker(cut, id, peer, env));
            }
        }
        return true;
    }

    void close(Bytes peer, Env<? super SnapshotOutput> env) {
        neighbours.remove(peer);
        for (LocalSnapshot cut : cuts.values()) {
            cut.closed(peer);
            for (Map.Entry<SnapshotId, LocalSnapshot.Route> each : cut.routes().entrySet()) {
                if (each.getValue().closed(peer) && cut.version() > 0) {
                    send(cut, each.getKey(), cut.version(), env);
                }
            }
        }
    }

    /** Sends the records that are due and ends the finished snapshots. It runs after every input. */
    void settle(Env<? super SnapshotOutput> env) {
        for (LocalSnapshot cut : cuts.values()) {
            if (cut.due()) {
                int version = cut.nextVersion();
                cut.routes().keySet().forEach(id -> send(cut, id, version, env));
            }
        }
        finish(env);
    }

    /** Sends the local record to one initiator. */
    void send(LocalSnapshot cut, SnapshotId id, int version, Env<? super SnapshotOutput> env) {
        Report report = new Report(id, version, cut.result(self));
        RecordCollector collector = collecting.get(id);
        if (collector != null) {
            collector.add(report.process(), version, env.nowNs());
        } else {
            forward(cut, report, env);
        }
    }

    private void forward(LocalSnapshot cut, Report report, Env<? super SnapshotOutput> env) {
        LocalSnapshot.Route route = cut.routes().get(report.id());
        Optional<Bytes> next = route == null ? Optional.empty() : route.next();
        if (next.isPresent()) {
            env.out(new SnapshotOutput.Send(next.get(), report));
        } else {
            rejected++;
        }
    }

    /** Handles another process's record, which is forwarded unless this process is the initiator. */
    void received(SnapshotId key, Report report, Env<? super SnapshotOutput> env) {
        LocalSnapshot cut = cuts.get(key);
        LocalSnapshot.Route route = cut == null ? null : cut.routes().get(report.id());
        boolean over = report.id().initiator().equals(self) && !collecting.containsKey(report.id());
        if (cut == null || route == null || report.process().name().equals(self)) {
            rejected++;
        } else if (!over && route.markForwarded(report.process().name(), report.version())) {
            RecordCollector collector = collecting.get(report.id());
            if (collector == null) {
                forward(cut, report, env);
            } else {
                collector.add(report.process(), report.version(), env.nowNs());
            }
        }
    }

    void tick(Env<? super SnapshotOutput> env) {
        Iterator<Map.Entry<SnapshotId, LocalSnapshot>> each = cuts.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<SnapshotId, LocalSnapshot> next = each.next();
            if (env.nowNs() >= next.getValue().reportByNs) {
                next.getValue().markLate();
            }
            if (env.nowNs() >= next.getValue().forgetAtNs) {
                each.remove();
                end(next.getKey());
            }
        }
    }

    private void end(SnapshotId key) {
        if (ended.size() >= ENDED_MAX) {
            ended.remove(ended.iterator().next());
        }
        ended.add(key);
    }

    private void finish(Env<? super SnapshotOutput> env) {
        List<RecordCollector> over = new ArrayList<>();
        collecting.values().removeIf(each -> (each.isComplete() || env.nowNs() >= each.endsNs) && over.add(each));
        over.forEach(each -> env.out(new SnapshotOutput.Done(each.report(env.nowNs()))));
    }

    long deadlineNs() {
        long next = Env.NEVER;
        for (LocalSnapshot cut : cuts.values()) {
            next = Math.min(next, cut.complete() ? cut.forgetAtNs : cut.reportByNs);
        }
        for (RecordCollector each : collecting.values()) {
            next = Math.min(next, each.endsNs);
        }
        return next;
    }
}
