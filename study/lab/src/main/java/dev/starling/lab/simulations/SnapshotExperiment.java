package dev.starling.lab.simulations;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.lab.bank.ChannelContentsChecker;
import dev.starling.lab.bank.ConservationChecker;
import dev.starling.lab.bank.ConsistentCutChecker;
import dev.starling.lab.bank.SnapshotChecker;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.snapshot.SnapshotReport;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Takes distributed snapshots of banks that keep transferring tokens, and checks each snapshot. The outcome contains:
 *
 * <ul>
 *   <li>{@code snapshots}: the number requested; {@code done}: the number reported; {@code complete}: the number that
 *       include every process and channel;
 *   <li>{@code conserved}, {@code contents}, {@code consistent}: the number that satisfy each invariant;
 *   <li>{@code errors}: the number that violate an invariant, never ended, or are incomplete without churn;
 *   <li>{@code processes}, {@code channels}, {@code inFlight}, {@code missing}, {@code durationMs}: means per snapshot.
 * </ul>
 */
public final class SnapshotExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Take and verify distributed snapshots of peers that transfer money.",
            """
            The channels lose and retransmit messages. Prints how many snapshots ended (done), include everything (complete) \
            and pass each of three checks. The exit code is 1 if there are errors.
            """,
            List.of("--algorithm lai-yang --churn on --snapshots 3 --runs 1000 --json"),
            """
            channels = Channels
            complete = Snapshots with every peer and channel
            conserved = Snapshots with the right total
            consistent = Snapshots with a consistent cut
            contents = Snapshots with the right channel contents
            done = Snapshots finished
            durationMs = Duration of a snapshot, ms
            errors = Snapshots with an error
            inFlight = Messages recorded in flight
            messages = Messages sent
            missing = Peers missing
            processes = Peers recorded
            snapshots = Snapshots started
            """);

    private enum Algorithm {
        CHANDY_LAMPORT,
        LAI_YANG
    }

    final int peers = parameters.peers(10, 2, 1000);
    private final Algorithm algorithm = parameters
            .choice("--algorithm", Algorithm.CHANDY_LAMPORT)
            .help(
                    "Snapshot algorithm: chandy-lamport (needs channels that keep message order) or lai-yang (does not).");
    final boolean ordered = parameters
            .onOff("--order", true)
            .defaultWith(false, Algorithm.LAI_YANG)
            .help("Whether the channels between peers deliver messages in the order of sending.");
    private final boolean churn =
            parameters.onOff("--churn", false).help("Whether three peers join and three leave during the run.");
    private final boolean withChannels = parameters
            .onOff("--channels", true)
            .help("Whether snapshots include messages in flight; off shows that the checks notice their absence.");
    final int degree = parameters
            .integer("--neighbours", 3)
            .between(1, 1000)
            .help("Number of existing peers to which each new peer connects when the network is built.");
    private final int snapshots = parameters
            .integer("--snapshots", 1)
            .between(1, 1000)
            .help("Number of snapshots per run, which start 300 ms apart and may overlap.");
    final double loss = parameters.loss(0.02, 0.9);

    public SnapshotExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    boolean laiYang() {
        return algorithm == Algorithm.LAI_YANG;
    }

    @Override
    public boolean isCorrect(Outcome outcome) {
        return outcome.number("errors") == 0;
    }

    @Override
    public Outcome run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        BankNetwork net = new BankNetwork(this, random.split());
        long firstNs = 500 * MS;
        for (int i = 0; i < snapshots; i++) {
            net.at(firstNs + 300 * MS * i, net::take);
        }
        long lastNs = firstNs + 300 * MS * snapshots;
        if (churn) {
            for (int i = 0; i < 3; i++) {
                net.at(random.nextLong(firstNs - 200 * MS, lastNs + 500 * MS), net::join);
                net.at(random.nextLong(firstNs - 200 * MS, lastNs + 500 * MS), net::kill);
            }
        }
        // Allow for the last snapshot's deadline, and for queued snapshots with Lai-Yang.
        long endNs = lastNs + 7_000 * MS * (laiYang() ? 3 : 1);
        net.run(lastNs);
        for (long now = lastNs; now <= endNs && net.pending() > 0; now += 50 * MS) {
            net.run(now);
        }
        return outcome(seed, net);
    }

    private Outcome outcome(long seed, BankNetwork net) {
        SnapshotChecker conservation = new ConservationChecker(BankNetwork.TOKENS_EACH);
        Tally tally = new Tally();
        for (SnapshotReport whole : net.reports) {
            SnapshotReport report = withChannels ? whole : Mutants.withoutChannels(whole);
            boolean conserved = conservation.violations(report).isEmpty();
            boolean contents = new ChannelContentsChecker().violations(report).isEmpty();
            boolean consistent = new ConsistentCutChecker().violations(report).isEmpty();
            tally.conserved += conserved ? 1 : 0;
            tally.contents += contents ? 1 : 0;
            tally.consistent += consistent ? 1 : 0;
            tally.complete += report.complete() ? 1 : 0;
            tally.errors += conserved && contents && consistent && (churn || report.complete()) ? 0 : 1;
            tally.add(report);
        }
        int done = net.reports.size();
        return new Outcome(seed)
                .with("snapshots", snapshots)
                .with("done", done)
                .with("complete", tally.complete)
                .with("conserved", tally.conserved)
                .with("contents", tally.contents)
                .with("consistent", tally.consistent)
                .with("errors", tally.errors + net.pending())
                .with("processes", tally.processes / done)
                .with("channels", tally.channels / done)
                .with("inFlight", tally.inFlight / done)
                .with("missing", tally.missing / done)
                .with("durationMs", tally.durationMs / done)
                .with("messages", (double) net.messages);
    }

    private static final class Tally {
        int conserved;
        int contents;
        int consistent;
        int complete;
        int errors;
        double processes;
        double channels;
        double inFlight;
        double missing;
        double durationMs;

        void add(SnapshotReport report) {
            processes += report.processes().size();
            channels += report.channels();
            inFlight += report.inFlight();
            missing += report.missing().size();
            durationMs += (report.endedNs() - report.startedNs()) / 1e6;
        }
    }

    private static final class Mutants {
        private Mutants() {}

        static SnapshotReport withoutChannels(SnapshotReport report) {
            return new SnapshotReport(
                    report.id(),
                    report.startedNs(),
                    report.endedNs(),
                    report.processes().stream()
                            .map(process -> new SnapshotReport.ProcessRecord(
                                    process.name(),
                                    process.state(),
                                    process.incoming().stream()
                                            .map(channel -> new SnapshotReport.Channel(
                                                    channel.from(), channel.status(), channel.open(), 0, List.of()))
                                            .toList()))
                            .toList(),
                    report.afterNs(),
                    report.missing());
        }
    }
}
