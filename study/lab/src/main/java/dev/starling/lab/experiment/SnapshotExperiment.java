package dev.starling.lab.experiment;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.lab.OptionRange;
import dev.starling.lab.bank.ChannelContentsChecker;
import dev.starling.lab.bank.ConservationChecker;
import dev.starling.lab.bank.ConsistentCutChecker;
import dev.starling.lab.bank.SnapshotChecker;
import dev.starling.overlay.snapshot.SnapshotReport;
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
 *
 * @param laiYang whether to use Lai-Yang instead of Chandy-Lamport
 * @param peers the initial number of banks
 * @param degree the number of links that each bank opens to earlier banks
 * @param loss the loss probability of a transmission, which the channel then repeats
 * @param reordering whether channels reorder messages
 * @param churn whether banks join and fail during the run
 * @param withChannels false omits the channel contents from the check, as a plain flood of markers would
 * @param snapshots the number of snapshots, started every 300 ms so that they overlap
 */
public record SnapshotExperiment(
        boolean laiYang,
        int peers,
        int degree,
        double loss,
        boolean reordering,
        boolean churn,
        boolean withChannels,
        int snapshots,
        int payEveryMs)
        implements Experiment {

    public SnapshotExperiment {
        OptionRange.between("--peers", peers, 2, 1000);
        OptionRange.between("--neighbours", degree, 1, 1000);
        OptionRange.between("--snapshots", snapshots, 1, 1000);
        OptionRange.between("the mean interval between payments in ms", payEveryMs, 1, 60_000);
        OptionRange.between("--loss", loss, 0, 0.9);
    }

    /** Creates a Chandy-Lamport experiment on a complete graph of FIFO channels that retransmit lost messages. */
    public static SnapshotExperiment chandyLamport(int peers) {
        return new SnapshotExperiment(false, peers, peers, 0.02, false, false, true, 1, 20);
    }

    /** Creates a Lai-Yang experiment on channels that reorder and duplicate messages. */
    public static SnapshotExperiment laiYang(int peers) {
        return new SnapshotExperiment(true, peers, peers, 0.02, true, false, true, 1, 20);
    }

    /** Returns a copy with or without reordering. */
    public SnapshotExperiment reordering(boolean other) {
        return new SnapshotExperiment(laiYang, peers, degree, loss, other, churn, withChannels, snapshots, payEveryMs);
    }

    /** Returns a copy that ignores the channel contents. */
    public SnapshotExperiment withoutChannels() {
        return new SnapshotExperiment(laiYang, peers, degree, loss, reordering, churn, false, snapshots, payEveryMs);
    }

    /** Returns a copy with this degree and number of snapshots, with or without churn. */
    public SnapshotExperiment with(int links, int count, boolean comeAndGo) {
        return new SnapshotExperiment(
                laiYang, peers, links, loss, reordering, comeAndGo, withChannels, count, payEveryMs);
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
        long endNs = lastNs + 7_000 * MS * (laiYang ? 3 : 1);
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
                                                    channel.from(),
                                                    channel.status(),
                                                    channel.open(),
                                                    0,
                                                    java.util.List.of()))
                                            .toList()))
                            .toList(),
                    report.afterNs(),
                    report.missing());
        }
    }
}
