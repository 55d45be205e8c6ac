package dev.starling.testbed.live;

import dev.starling.internal.simulator.Drop;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.World;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Control;
import dev.starling.testbed.ControlText;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.check.Checker;
import dev.starling.testbed.check.Checks;
import dev.starling.testbed.check.Ending;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.run.Throttle;
import dev.starling.testbed.run.Verdict;
import dev.starling.testbed.trace.TraceStore;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A {@link MainJob} as the network of a run. {@link #overview} and {@link #snapshots} are thread-safe. */
public final class PeersNetwork implements Network {
    private static final long MEND_NS = 5_000_000_000L;

    /** Looking for broken links is slower with more peers, so it gets at most a twentieth of the time. */
    private static final int MEND_PAUSE_FACTOR = 20;

    private record Totals(
            String world,
            String transport,
            int peers,
            int links,
            int linksMissing,
            PingTotals pings,
            int published,
            int delivered,
            @Nullable SnapshotTotals snapshot,
            TraceTotals traces) {}

    private record PingTotals(int sent, int answered, double rttMsP50) {}

    private record SnapshotTotals(boolean consistent, boolean conserved, int processes, long channels, long inFlight) {}

    private record TraceTotals(int spans, int peersInLargestTrace, double hopsP50Ms) {}

    private final PeersProtocol protocol;
    private final World world;
    private final Setup setup;
    private final ObservationLog log;
    private final MainJob job;
    private final ControlExecutor executor;
    private final Map<String, Checker> checkers = new LinkedHashMap<>();
    private final Throttle refreshing = new Throttle();

    /** The repair of links on real sockets, for which a command waits. */
    private volatile CompletableFuture<Boolean> mending = CompletableFuture.completedFuture(true);

    private volatile long mendAtNs = System.nanoTime() + MEND_NS;
    private volatile String topology = "";
    private volatile @Nullable Overview overview;

    PeersNetwork(PeersProtocol protocol, Context context) {
        this.protocol = protocol;
        world = context.world();
        setup = context.scenario().setup();
        log = context.log();
        context.scenario().goal().checks().forEach((name, value) -> checkers.put(name, Checks.of(name, value)));
        log.follow(observation -> checkers.values().forEach(checker -> checker.saw(observation)));
        job = MainJob.of(world, protocol.jobSettings(setup), context.progress(), context.traces(), log);
        executor = new ControlExecutor(world, job);
    }

    @Override
    public Answer start() {
        boolean linked = job.start();
        Map<String, Object> fields = Answer.fieldsOf(
                "world",
                world.name(),
                "peers",
                setup.peers(),
                "topology",
                protocol.topology().toString(),
                "linked",
                linked);
        return new Answer(linked, "started", fields, "");
    }

    @Override
    public List<String> defaultTest() {
        List<String> all = List.of("ping", "publish 0 hello from peer 0", "snapshot 0");
        return job.whyNoSnapshot().isEmpty() ? all : all.subList(0, 2);
    }

    @Override
    public Answer execute(String line) {
        mending.join();
        Control control = ControlText.parse(line);
        if (control instanceof Control.Shape(Topology shape)) {
            protocol.requireFeasible(shape, job.numbers().size(), setup.simulated());
            topology = shape.toString();
        }
        return executor.execute(control);
    }

    /** Restores broken links on real sockets, for example after the machine was suspended. A replay in virtual time must stay exact. */
    @Override
    public void maintain() {
        if (world.isSimulated() || !mending.isDone() || System.nanoTime() - mendAtNs < 0) {
            return;
        }
        CompletableFuture<Boolean> mended = new CompletableFuture<>();
        mending = mended;
        world.spawn("mend", () -> {
            long beganNs = System.nanoTime();
            try {
                job.mend();
            } finally {
                mendAtNs = System.nanoTime() + Math.max(MEND_NS, MEND_PAUSE_FACTOR * (System.nanoTime() - beganNs));
                mended.complete(true);
            }
        });
    }

    @Override
    public void refresh(Pace.State pace, boolean urgent) {
        refreshing.run(urgent, () -> {
            MainJob.Picture picture = job.picture();
            overview = new Overview(
                    world.elapsed().toNanos(),
                    pace,
                    picture.rows(),
                    picture.links(),
                    job.cuts(),
                    drops(),
                    picture.summary(),
                    conditions());
        });
    }

    private Conditions conditions() {
        if (!(world instanceof SimulatedWorld simulated)) {
            return new Conditions(topology, 0, Duration.ZERO, Duration.ZERO);
        }
        LinkModel links = SimulatorAccess.simulator(simulated).links();
        return links.latency() instanceof Latency.Uniform(Duration min, Duration max)
                ? new Conditions(topology, links.loss(), min, max)
                : new Conditions(topology, links.loss(), Duration.ZERO, Duration.ZERO);
    }

    private Map<String, Long> drops() {
        Map<String, Long> drops = new TreeMap<>();
        if (world instanceof SimulatedWorld simulated) {
            Simulator simulator = SimulatorAccess.simulator(simulated);
            for (Drop reason : Drop.values()) {
                long count = simulator.drops(reason) + simulator.segmentsLost(reason);
                if (count > 0) {
                    drops.put(reason.name().toLowerCase(Locale.ROOT).replace('_', ' '), count);
                }
            }
        }
        return drops;
    }

    /** Returns the latest overview of a run that is watched. */
    public Overview overview() {
        return Objects.requireNonNull(overview, "the run is not watched");
    }

    /** Returns the most recent snapshots, newest first. */
    public List<TakenSnapshot> snapshots() {
        return executor.snapshots();
    }

    public MainJob job() {
        return job;
    }

    @Override
    public Status status() {
        MainJob.Summary summary = job.summary();
        Optional<SnapshotTotals> snapshot = summary.snapshot()
                .map(result -> new SnapshotTotals(
                        result.consistent(),
                        result.conserved(),
                        result.report().processes().size(),
                        result.report().channels(),
                        result.report().inFlight()));
        TraceStore.Statistics traces = summary.traces();
        Totals totals = new Totals(
                summary.world(),
                summary.transport(),
                summary.peers(),
                summary.links(),
                summary.linksMissing(),
                new PingTotals(
                        summary.pingsSent(), summary.pingsAnswered(), Math.round(summary.rttMsP50() * 1000) / 1000.0),
                summary.published(),
                summary.delivered(),
                snapshot.orElse(null),
                new TraceTotals(
                        traces.spans(), traces.peersInLargestTrace(), Math.round(traces.hopsP50Ms() * 1000) / 1000.0));
        return new Status(text(summary) + snapshot.map(PeersNetwork::text).orElse(""), totals, job.problems(summary));
    }

    private static String text(MainJob.Summary summary) {
        return String.format(
                Locale.ROOT,
                "%s world, %s: %d peers, %d links%s; pings %d of %d answered%s; %d published, %d delivered",
                summary.world(),
                summary.transport(),
                summary.peers(),
                summary.links(),
                summary.linksMissing() == 0 ? "" : ", " + summary.linksMissing() + " missing",
                summary.pingsAnswered(),
                summary.pingsSent(),
                summary.pingsAnswered() == 0 ? "" : String.format(Locale.ROOT, ", median %.2f ms", summary.rttMsP50()),
                summary.published(),
                summary.delivered());
    }

    private static String text(SnapshotTotals snapshot) {
        return "; snapshot of " + snapshot.processes + " processes and " + snapshot.channels + " channels with "
                + snapshot.inFlight + " messages, " + (snapshot.consistent ? "" : "NOT ") + "consistent and "
                + (snapshot.conserved ? "" : "NOT ") + "conserved";
    }

    @Override
    public Map<String, Object> totals() {
        MainJob.Summary summary = job.summary();
        return Answer.fieldsOf(
                "peers",
                summary.peers(),
                "links",
                summary.links(),
                "published",
                summary.published(),
                "delivered",
                summary.delivered());
    }

    @Override
    public Map<String, Verdict> verdicts() {
        MainJob.Picture picture = job.picture();
        Ending ending = new Ending(
                world.elapsed().toNanos(), job.numbers(), picture.links(), picture.summary(), job.deliveries());
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        synchronized (log) {
            checkers.forEach((name, checker) -> verdicts.put(name, checker.verdict(ending)));
        }
        return verdicts;
    }

    @Override
    public void close() {
        job.close();
    }
}
