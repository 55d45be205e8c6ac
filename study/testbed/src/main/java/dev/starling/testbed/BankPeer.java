package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.core.SpanRecord.Kind;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.lab.bank.BankState;
import dev.starling.lab.bank.TokenBank;
import dev.starling.overlay.snapshot.ChandyLamportMachine;
import dev.starling.overlay.snapshot.LaiYangMachine;
import dev.starling.overlay.snapshot.SnapshotConfig;
import dev.starling.overlay.snapshot.SnapshotInput;
import dev.starling.overlay.snapshot.SnapshotMessage;
import dev.starling.overlay.snapshot.SnapshotMessage.SnapshotId;
import dev.starling.overlay.snapshot.SnapshotOutput;
import dev.starling.overlay.snapshot.SnapshotReport;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One peer's bank and snapshot machine, on top of channels that a {@link BankChannels} provides. All work happens under
 * this object's lock and never blocks.
 */
final class BankPeer {
    static final long TOKENS = 1000;

    private static final long AMOUNT_MAX = 100;
    private static final int RECORDED_MAX = 100;
    private static final Duration DEADLINE_MIN = Duration.ofSeconds(5);
    private static final Duration DEADLINE_MAX = Duration.ofHours(1);
    /** The time allowed per hop for a marker and for the returning report. */
    private static final Duration A_HOP = Duration.ofMillis(300);

    /** The configuration shared by all banks of a job. */
    record Setting(World world, JobClock clock, JobTraces traces, Duration deadline) {
        /** Derives the snapshot deadline from the topology's longest path, limited by the job's timeout. */
        Setting(World world, JobClock clock, JobTraces traces, MainJob.Settings job) {
            this(world, clock, traces, deadlineOf(job));
        }

        private static Duration deadlineOf(MainJob.Settings job) {
            int hops = switch (job.topology().kind()) {
                case LINE -> job.peers() - 1;
                case RING -> job.peers() / 2;
                case FULL, RANDOM -> 1;
            };
            // The initiator waits a quarter longer than the deadline.
            long mostMs = Math.min(job.patience().toMillis() * 3 / 4, DEADLINE_MAX.toMillis());
            return Duration.ofMillis(Math.max(DEADLINE_MIN.toMillis(), Math.min(hops * A_HOP.toMillis(), mostMs)));
        }
    }

    private final Setting setting;
    private final World world;
    private final Bytes self;
    private final SplittableRandom random;
    private final TokenBank bank;
    private final Machine<SnapshotInput, SnapshotOutput> machine;
    private final TreeSet<Bytes> neighbours = new TreeSet<>();
    private final Outputs outputs = new Outputs();
    private final List<Pending<SnapshotReport>> waiting = new ArrayList<>();
    /** The time at which this bank recorded its state for each recent snapshot. */
    private final Map<String, Long> recorded = BoundedMap.fifo(RECORDED_MAX);

    private @Nullable BankChannels wire;
    private long tickNs = Env.NEVER;
    private long markersReceived;
    private boolean closed;

    /**
     * Creates a bank.
     *
     * @param ordered whether its channels are FIFO
     */
    BankPeer(Setting setting, String label, boolean ordered, SplittableRandom random) {
        this.setting = setting;
        world = setting.world();
        self = Bytes.utf8(label);
        this.random = random;
        bank = new TokenBank(self, TOKENS);
        SnapshotConfig config = SnapshotConfig.DEFAULT.within(setting.deadline());
        machine = ordered
                ? new ChandyLamportMachine(self, config, bank::state)
                : new LaiYangMachine(self, config, bank::state);
    }

    /** Sets the channels. It must be called once, before any other method. */
    synchronized void setChannels(BankChannels channels) {
        wire = channels;
    }

    Bytes name() {
        return self;
    }

    World world() {
        return world;
    }

    JobClock clock() {
        return setting.clock();
    }

    /**
     * Recovers the transfers that were in flight when the channels between two banks broke. The channels must be closed
     * at both ends.
     */
    static void settle(BankPeer one, BankPeer other) {
        one.recoverLost(other.self, other.state());
        other.recoverLost(one.self, one.state());
    }

    private synchronized BankState state() {
        return BankState.read(bank.state());
    }

    private synchronized void recoverLost(Bytes from, BankState sender) {
        bank.recoverLost(from, sender);
    }

    /** Reports that the channels to a neighbour are open. */
    synchronized void opened(Bytes neighbour) {
        neighbours.add(neighbour);
        handle(new SnapshotInput.ChannelOpened(neighbour));
    }

    /** Reports that the channels to a neighbour are closed. */
    synchronized void closed(Bytes neighbour) {
        if (neighbours.remove(neighbour) && !closed) {
            handle(new SnapshotInput.ChannelClosed(neighbour));
        }
    }

    synchronized void received(Bytes from, SnapshotMessage message) {
        if (closed) {
            return;
        }
        if (message instanceof SnapshotMessage.Marker marker) {
            spanOf(from.text(), marker.id());
        }
        handle(new SnapshotInput.Received(from, message));
    }

    /** Sends transfers to random neighbours at random intervals, until the bank is closed. */
    void trade(Duration mean) {
        world.spawn(self.text() + " trades", () -> {
            while (true) {
                clock().sleep(Duration.ofNanos((long) (mean.toNanos() * -Math.log(1 - draw()))));
                if (!pay()) {
                    return;
                }
            }
        });
    }

    private synchronized double draw() {
        return random.nextDouble();
    }

    private synchronized boolean pay() {
        if (!closed && !neighbours.isEmpty()) {
            Bytes to = List.copyOf(neighbours).get(random.nextInt(neighbours.size()));
            // Never overdraw: a negative balance would satisfy the invariants, but confuse users who read the states.
            long amount = Math.min(1 + random.nextLong(AMOUNT_MAX), bank.balance());
            if (amount > 0) {
                handle(new SnapshotInput.Send(to, bank.pay(to, amount)));
            }
        }
        return !closed;
    }

    /** Starts a snapshot. The result completes when the snapshot ends. */
    synchronized Pending<SnapshotReport> take() {
        Pending<SnapshotReport> pending = world.pending();
        waiting.add(pending);
        handle(new SnapshotInput.Take());
        return pending;
    }

    /** Returns, by name, the world time in nanoseconds at which each bank recorded its state for a snapshot. */
    static Map<Bytes, Long> recordedNs(Collection<BankPeer> banks, SnapshotId snapshot) {
        Map<Bytes, Long> times = new HashMap<>();
        banks.forEach(bank -> bank.recordedNs(snapshot).ifPresent(time -> times.put(bank.self, time)));
        return times;
    }

    private synchronized Optional<Long> recordedNs(SnapshotId snapshot) {
        return Optional.ofNullable(recorded.get(trace(snapshot)));
    }

    synchronized void close() {
        closed = true;
        BankChannels open = wire;
        if (open != null) {
            open.close();
        }
    }

    private void handle(SnapshotInput input) {
        machine.handle(input, outputs);
        List<SnapshotOutput> all = List.copyOf(outputs.all);
        outputs.all.clear();
        all.forEach(this::perform);
        tickAt(machine.deadlineNs());
    }

    private void perform(SnapshotOutput output) {
        switch (output) {
            case SnapshotOutput.Send(Bytes to, SnapshotMessage message) -> {
                BankChannels open = wire;
                if (open != null) {
                    open.send(to, message);
                }
            }
            case SnapshotOutput.Deliver(Bytes from, Bytes payload) -> bank.receive(from, payload);
            case SnapshotOutput.Recorded(SnapshotId id, Bytes from) -> {
                recorded.put(trace(id), world.elapsed().toNanos());
                spanOf(id, from);
            }
            // One process's snapshots end roughly in the order of the requests, and any of them satisfies a request.
            case SnapshotOutput.Done(SnapshotReport report) -> {
                if (!waiting.isEmpty()) {
                    waiting.removeFirst().complete(inWorldTime(report));
                }
            }
            case SnapshotOutput.Refused(String reason) ->
                waiting.removeLast().fail(new PeerException(PeerException.Code.BUSY, reason));
        }
    }

    /** Converts the start and the end of a report from the job's clock, on which the machine runs. */
    private SnapshotReport inWorldTime(SnapshotReport report) {
        long lagNs = clock().lag().toNanos();
        if (lagNs == 0) {
            return report;
        }
        long startedNs = recordedNs(report.id()).orElse(report.startedNs() + lagNs);
        return new SnapshotReport(
                report.id(),
                startedNs,
                world.elapsed().toNanos(),
                report.processes(),
                report.afterNs(),
                report.missing());
    }

    /** Records a span for this process, as a child of the process whose marker triggered the recording. */
    private void spanOf(SnapshotId id, Bytes from) {
        String parent = from.equals(self) ? "" : from.text();
        String name = parent.isEmpty() ? "snapshot" : "record";
        setting.traces().moment(trace(id), self.text(), parent, self.text(), name, Kind.CONSUMER, Map.of());
    }

    /** Records a span for a marker. */
    private void spanOf(String from, SnapshotId id) {
        // A channel that reopens repeats the markers of recent snapshots, so the names alone are not unique.
        String span = from + " to " + self.text() + " " + markersReceived++;
        Map<String, String> attributes = Map.of("from", from);
        setting.traces().moment(trace(id), span, from, self.text(), "marker", Kind.CONSUMER, attributes);
    }

    /**
     * Returns the trace name. With Lai-Yang it is the epoch, because a process may record before it knows the
     * initiator.
     */
    private String trace(SnapshotId id) {
        return "snapshot " + (machine instanceof LaiYangMachine ? Long.toString(id.number()) : id.toString());
    }

    private void tickAt(long deadlineNs) {
        if (deadlineNs != Env.NEVER && deadlineNs < tickNs) {
            tickNs = deadlineNs;
            world.spawn(self.text() + " ticks", () -> {
                clock().sleep(Duration.ofNanos(Math.max(1, deadlineNs - outputs.nowNs())));
                tick(deadlineNs);
            });
        }
    }

    private synchronized void tick(long due) {
        if (tickNs == due) {
            tickNs = Env.NEVER;
            if (!closed) {
                handle(new SnapshotInput.Tick());
            }
        }
    }

    /** The machine's environment. */
    private final class Outputs implements Env<SnapshotOutput> {
        final List<SnapshotOutput> all = new ArrayList<>();

        @Override
        public long nowNs() {
            return clock().now().toNanos();
        }

        @Override
        public long epochMs() {
            throw new UnsupportedOperationException("snapshots need no calendar time");
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(SnapshotOutput output) {
            all.add(output);
        }
    }
}
