package dev.starling.overlay.snapshot;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.overlay.snapshot.SnapshotMessage.Carried;
import dev.starling.overlay.snapshot.SnapshotMessage.Hello;
import dev.starling.overlay.snapshot.SnapshotMessage.Marker;
import dev.starling.overlay.snapshot.SnapshotMessage.Report;
import dev.starling.overlay.snapshot.SnapshotMessage.SnapshotId;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The state machine of a process that takes snapshots over channels that deliver every message at least once, in any
 * order (T. H. Lai, T. H. Yang: On Distributed Snapshots, IPL 25, 1987). Epochs replace the paper's colours: a process
 * is red for epoch n once it has recorded its state for n, and a message is white for n if it was sent in an earlier
 * epoch.
 *
 * <p>Two processes that start the same epoch share one cut, and each receives its records. A snapshot that is requested
 * while another is being recorded or collected here waits until that one ends. A further request is refused while one
 * is waiting.
 */
public final class LaiYangMachine implements Machine<SnapshotInput, SnapshotOutput> {
    /** The maximum number of missed epochs for which a process records its state at once. */
    private static final int EPOCHS_BACK = 8;

    /** The largest epoch jump that is accepted. No honest process is further ahead. */
    private static final long EPOCHS_AHEAD_MAX = 1 << 20;

    private final SnapshotTracker snapshots;
    private long epoch;
    private boolean waiting;

    /**
     * Creates a process without neighbours.
     *
     * @param self its name, 1 to 64 bytes
     * @param state supplies the application's state between two inputs, at most {@link SnapshotConfig#stateBytesMax}
     *     bytes
     */
    public LaiYangMachine(Bytes self, SnapshotConfig config, Supplier<Bytes> state) {
        snapshots = new SnapshotTracker(self, config, state);
    }

    /** Returns the number of messages dropped because they were invalid, exceeded a limit or had no route. */
    public long rejected() {
        return snapshots.rejected();
    }

    /** Returns the current epoch, which is the number of cuts so far. */
    public long epoch() {
        return epoch;
    }

    @Override
    public void handle(SnapshotInput input, Env<? super SnapshotOutput> env) {
        switch (input) {
            case SnapshotInput.Received(Bytes from, SnapshotMessage message) -> {
                SnapshotTracker.Neighbour neighbour = snapshots.neighbours.get(from);
                if (neighbour != null) {
                    received(from, neighbour, message, env);
                } else {
                    snapshots.reject();
                }
            }
            case SnapshotInput.ChannelOpened(Bytes peer) -> {
                // Send the epoch, or a process that has just joined would start epochs that ended long ago.
                if (snapshots.open(peer, env) && epoch > 0) {
                    env.out(new SnapshotOutput.Send(peer, new Hello(epoch)));
                }
            }
            case SnapshotInput.ChannelClosed(Bytes peer) -> snapshots.close(peer, env);
            case SnapshotInput.Send(Bytes to, Bytes payload) -> send(to, payload, env);
            case SnapshotInput.Take take -> take(env);
            case SnapshotInput.Tick tick -> {
                snapshots.tick(env);
                // Start on a tick, not on the input that ended the wait: a message that this input delivers is counted
                // but not yet reflected in the application's state.
                if (waiting && !busy()) {
                    waiting = false;
                    begin(env);
                }
            }
        }
        snapshots.settle(env);
    }

    @Override
    public long deadlineNs() {
        return waiting && !busy() ? 0 : snapshots.deadlineNs();
    }

    private boolean busy() {
        return snapshots.collecting() || snapshots.recording() || snapshots.full();
    }

    private void take(Env<? super SnapshotOutput> env) {
        if (!busy()) {
            begin(env);
        } else if (waiting) {
            env.out(new SnapshotOutput.Refused(
                    "a snapshot is in progress, and another one is already waiting; try again when one has"
                            + " finished"));
        } else {
            waiting = true;
        }
    }

    private void begin(Env<? super SnapshotOutput> env) {
        enterEpoch(epoch + 1, snapshots.self, snapshots.config.deadline().toMillis(), env);
        LocalSnapshot cut = snapshots.cut(key(epoch));
        if (cut != null) {
            SnapshotId id = new SnapshotId(snapshots.self, epoch);
            snapshots.collect(id, cut, env);
            snapshots.claim(cut, id, 0, env);
        }
    }

    private static SnapshotId key(long epoch) {
        return new SnapshotId(Bytes.EMPTY, epoch);
    }

    private void send(Bytes to, Bytes payload, Env<? super SnapshotOutput> env) {
        SnapshotTracker.Neighbour neighbour = snapshots.neighbours.get(to);
        if (neighbour == null || payload.length() > snapshots.config.payloadBytesMax()) {
            snapshots.reject();
            return;
        }
        env.out(new SnapshotOutput.Send(to, new Carried(epoch, ++neighbour.sent, payload)));
    }

    private void received(
            Bytes from, SnapshotTracker.Neighbour neighbour, SnapshotMessage message, Env<? super SnapshotOutput> env) {
        long defaultMs = snapshots.config.deadline().toMillis();
        switch (message) {
            case Hello(long remoteEpoch) -> enterEpoch(remoteEpoch, from, defaultMs, env);
            case Carried(long remoteEpoch, long sequence, Bytes payload) -> {
                // Enter the epoch before counting or delivering the message, because it was sent after the sender's
                // cut.
                if (!enterEpoch(remoteEpoch, from, defaultMs, env) || !neighbour.received.add(sequence)) {
                    snapshots.reject();
                    return;
                }
                for (Map.Entry<SnapshotId, LocalSnapshot> each : snapshots.cuts()) {
                    if (remoteEpoch < each.getKey().number()) {
                        each.getValue().add(from, payload);
                    }
                }
                env.out(new SnapshotOutput.Deliver(from, payload));
            }
            case Marker marker -> marker(from, marker, env);
            case Report report -> snapshots.received(key(report.id().number()), report, env);
        }
    }

    /**
     * Records the state for an epoch that another process has started. Returns false if the epoch is implausibly far
     * ahead.
     */
    private boolean enterEpoch(long remoteEpoch, Bytes from, long withinMs, Env<? super SnapshotOutput> env) {
        if (remoteEpoch <= epoch) {
            return true;
        }
        if (remoteEpoch - epoch > EPOCHS_AHEAD_MAX) {
            return false;
        }
        for (long each = Math.max(epoch + 1, remoteEpoch - EPOCHS_BACK + 1); each <= remoteEpoch; each++) {
            if (!snapshots.full()) {
                snapshots.record(key(each), withinMs, env);
                if (each < remoteEpoch) {
                    env.out(new SnapshotOutput.Recorded(new SnapshotId(from, each), from));
                }
            }
        }
        epoch = remoteEpoch;
        env.out(new SnapshotOutput.Recorded(new SnapshotId(from, remoteEpoch), from));
        return true;
    }

    private void marker(Bytes from, Marker marker, Env<? super SnapshotOutput> env) {
        SnapshotId id = marker.id();
        if (!enterEpoch(id.number(), from, marker.withinMs(), env)) {
            snapshots.reject();
            return;
        }
        LocalSnapshot cut = snapshots.cut(key(id.number()));
        if (cut == null) {
            snapshots.reject();
            return;
        }
        if (!cut.routes().containsKey(id)) {
            if (id.initiator().equals(snapshots.self) || cut.routes().size() >= snapshots.config.cutsMax()) {
                snapshots.reject();
                return;
            }
            if (cut.routes().isEmpty()) {
                cut.setDeadlines(env.nowNs(), marker.withinMs());
            }
            snapshots.claim(cut, id, marker.depth() + 1, env);
            cut.claimed();
        }
        cut.marker(from, marker.sent());
        LocalSnapshot.Route route = cut.routes().get(id);
        if (route != null) {
            route.marker(from, marker.depth());
        }
    }
}
