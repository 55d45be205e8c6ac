package dev.starling.testbed.overlay;

import dev.starling.peer.World;
import dev.starling.testbed.overlay.OverlaySummary.Loss;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Verdict;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** An {@link OverlayJob} as the network of a run. It turns the job's rounds and its summary into text and fields. */
public final class OverlayNetwork implements Network {
    private record Totals(
            String world,
            String overlay,
            int peers,
            int alive,
            int rounds,
            double shareMean,
            long messages,
            long bytes,
            Map<String, Object> transfers,
            Optional<LossTotals> lost) {}

    private record LossTotals(String killed, int round, double before, double after, int healedRounds) {}

    private final OverlaySettings settings;
    private final World world;
    private final Map<String, String> checks;
    private final OverlayJob job;

    /** The state between two commands. On real sockets, the job itself belongs to the thread of the running command. */
    private volatile OverlaySummary results;

    OverlayNetwork(OverlaySettings settings, Context context) {
        this.settings = settings;
        world = context.world();
        checks = context.scenario().goal().checks();
        job = new OverlayJob(world, settings, context.progress(), context.checking());
        results = job.summary();
    }

    /** Starts sending pictures to an observer. No command may be running. */
    public void show(Onlooker onlooker) {
        job.show(onlooker);
        job.paint(/* urgent= */ true);
    }

    @Override
    public Answer start() {
        boolean linked = job.start();
        results = job.summary();
        double afterMs = world.elapsed().toNanos() / 1e6;
        OverlayKind kind = settings.kind();
        String text = String.format(
                Locale.ROOT,
                "%s world: %d peers of %s linked after %.1f s; one round every %d s\n%5s %6s %15s %9s %10s %9s %5s %8s %8s %6s%s",
                world.name(),
                settings.peers(),
                kind,
                afterMs / 1e3,
                settings.every().toSeconds(),
                "round",
                "alive",
                kind.searches() ? "found" : "received",
                "messages",
                "duplicates",
                "bytes",
                "hops",
                "p50 ms",
                "max ms",
                "links",
                kind.transfers() ? "  transfers: active, done, failed" : "");
        Map<String, Object> fields = Answer.fieldsOf(
                "world",
                world.name(),
                "overlay",
                kind.toString(),
                "peers",
                settings.peers(),
                "linked",
                linked,
                "afterMs",
                rounded(afterMs));
        return new Answer(linked, "started", fields, text);
    }

    @Override
    public Answer execute(String line) {
        Answer answer = switch (line) {
            case Protocol.ROUND -> answer(job.round());
            case OverlayProtocol.COMPLETE_ROUND -> answer(job.roundUntilWhole());
            default -> execute(OverlayControl.parse(line));
        };
        results = job.summary();
        return answer;
    }

    private Answer execute(OverlayControl control) {
        if (control instanceof OverlayControl.Kill(Victims victims)) {
            String what = job.kill(victims);
            return Answer.of("killed", Map.of("what", what), "killed " + what);
        }
        String what = job.obey(control);
        return control instanceof OverlayControl.Join(int count)
                ? Answer.of("joined", Answer.fieldsOf("peer", job.newestPeer(), "count", count), what)
                : Answer.of("happened", Map.of("what", what), what);
    }

    private Answer answer(OverlayRound round) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("round", round.number());
        fields.put("endedMs", rounded(round.endedMs()));
        fields.put("happened", round.event());
        fields.put("alive", round.alive());
        fields.put("wanted", round.wanted());
        fields.put("possible", round.possible());
        fields.put("reached", round.reached());
        fields.put("share", rounded(round.share()));
        fields.put("messages", round.messages());
        fields.put("duplicates", round.duplicates());
        fields.put("bytes", round.bytes());
        fields.put("hopsMax", round.hopsMax());
        fields.put("latencyMsP50", rounded(round.latencyMsP50()));
        fields.put("latencyMsMax", rounded(round.latencyMsMax()));
        fields.put("linksMean", rounded(round.linksMean()));
        fields.put(
                "transfers",
                Answer.fieldsOf(
                        "underWay",
                        round.transfersUnderWay(),
                        "done",
                        round.transfersDone(),
                        "failed",
                        round.transfersFailed()));
        String text = String.format(
                Locale.ROOT,
                "%5d %6d %7s %6s%% %9d %10d %9d %5d %8s %8s %6.2f%s",
                round.number(),
                round.alive(),
                round.reached() + "/" + round.wanted(),
                number(100 * round.share()),
                round.messages(),
                round.duplicates(),
                round.bytes(),
                round.hopsMax(),
                number(round.latencyMsP50()),
                number(round.latencyMsMax()),
                round.linksMean(),
                results.overlay().transfers() ? transfers(round) : "");
        return Answer.of(Protocol.ROUND, fields, text);
    }

    private static String transfers(OverlayRound round) {
        int unshared = round.wanted() - round.possible();
        return String.format(
                        Locale.ROOT,
                        "  %17d %5d %7d",
                        round.transfersUnderWay(),
                        round.transfersDone(),
                        round.transfersFailed())
                + (unshared > 0 ? "   (" + unshared + " for files that no other peer has)" : "");
    }

    @Override
    public void refresh(Pace.State pace, boolean urgent) {
        // The rounds send the pictures, but a paused one sends none.
        if (world.isSimulated() && (urgent || pace.paused())) {
            job.paint(urgent);
        }
    }

    @Override
    public Status status() {
        OverlaySummary summary = results;
        List<OverlayRound> rounds = summary.rounds();
        double shareMean = rounds.stream()
                .mapToDouble(OverlayRound::share)
                .filter(share -> !Double.isNaN(share))
                .average()
                .orElse(Double.NaN);
        List<String> parts = new ArrayList<>();
        parts.add(summary.world() + " world, " + summary.overlay() + ": " + summary.alive() + " of " + summary.peers()
                + " peers up, " + rounds.size() + " rounds, mean success rate " + number(100 * shareMean) + " %");
        if (summary.overlay().transfers()) {
            parts.add(summary.transfersDone() + " transfers done, " + summary.transfersFailed() + " failed");
        }
        summary.losses().forEach(loss -> parts.add(text(loss)));
        Totals totals = new Totals(
                summary.world(),
                summary.overlay().toString(),
                summary.peers(),
                summary.alive(),
                rounds.size(),
                rounded(shareMean),
                rounds.stream().mapToLong(OverlayRound::messages).sum(),
                rounds.stream().mapToLong(OverlayRound::bytes).sum(),
                Answer.fieldsOf("done", summary.transfersDone(), "failed", summary.transfersFailed()),
                summary.losses().reversed().stream()
                        .findFirst()
                        .map(loss -> new LossTotals(
                                loss.what(),
                                loss.round(),
                                rounded(loss.before()),
                                rounded(loss.after()),
                                loss.healed())));
        return new Status(String.join("; ", parts), totals, summary.problems());
    }

    private static String text(Loss loss) {
        String healed = switch (loss.healed()) {
            case -1 -> "not recovered";
            case 0 -> "recovered at once";
            case 1 -> "recovered after 1 round";
            default -> "recovered after " + loss.healed() + " rounds";
        };
        return "killed " + loss.what() + ": success rate " + number(100 * loss.before()) + " % before and "
                + number(100 * loss.after()) + " % after, " + healed;
    }

    private static String number(double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }

    private static double rounded(double value) {
        return Double.isNaN(value) ? value : Math.round(value * 1000) / 1000.0;
    }

    @Override
    public Map<String, Object> totals() {
        OverlaySummary summary = results;
        return Answer.fieldsOf("rounds", summary.rounds().size(), "peers", summary.alive());
    }

    @Override
    public Map<String, Verdict> verdicts() {
        List<OverlayRound> rounds = results.rounds();
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        checks.forEach((name, value) -> verdicts.put(
                name + " = " + value,
                rounds.isEmpty() ? Verdict.broken("no round has ended") : OverlayChecks.judge(name, value, rounds)));
        return verdicts;
    }

    @Override
    public void close() {
        job.close();
    }
}
