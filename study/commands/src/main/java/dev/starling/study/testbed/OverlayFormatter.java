package dev.starling.study.testbed;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.peer.World;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.overlay.OverlaySummary;
import dev.starling.testbed.overlay.OverlaySummary.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the rounds and the summary of an overlay run as text and as JSON. */
final class OverlayFormatter {
    private OverlayFormatter() {}

    static String started(OverlaySettings settings, World world) {
        return String.format(
                Locale.ROOT,
                "%s world: %d peers of %s linked after %.1f s; one round every %d s",
                world.name(),
                settings.peers(),
                settings.kind(),
                world.elapsed().toMillis() / 1e3,
                settings.every().toSeconds());
    }

    static String head(OverlayKind kind) {
        return String.format(
                "%5s %6s %15s %9s %10s %9s %5s %8s %8s %6s%s",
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
    }

    static String text(OverlayKind kind, OverlayRound round) {
        return String.format(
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
                kind.transfers() ? transfers(round) : "");
    }

    private static String transfers(OverlayRound round) {
        return String.format(
                Locale.ROOT,
                "  %17d %5d %7d%s",
                round.transfersUnderWay(),
                round.transfersDone(),
                round.transfersFailed(),
                round.possible() < round.wanted()
                        ? "   (" + (round.wanted() - round.possible()) + " for files that no other peer has)"
                        : "");
    }

    private static String number(double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }

    static JsonEvent json(OverlayRound round) {
        return new RoundEvent(
                round.number(),
                rounded(round.endedMs()),
                round.event(),
                round.alive(),
                round.wanted(),
                round.possible(),
                round.reached(),
                rounded(round.share()),
                round.messages(),
                round.duplicates(),
                round.bytes(),
                round.hopsMax(),
                rounded(round.latencyMsP50()),
                rounded(round.latencyMsMax()),
                rounded(round.linksMean()),
                new Transfers(Optional.of(round.transfersUnderWay()), round.transfersDone(), round.transfersFailed()));
    }

    static JsonEvent json(OverlaySummary summary, List<String> problems) {
        Optional<LossFields> lost = summary.losses().reversed().stream()
                .findFirst()
                .map(loss -> new LossFields(
                        loss.what(), loss.round(), rounded(loss.before()), rounded(loss.after()), loss.healed()));
        return new SummaryEvent(
                summary.world(),
                summary.overlay().toString(),
                summary.peers(),
                summary.alive(),
                summary.rounds().size(),
                rounded(shareMean(summary)),
                summary.rounds().stream().mapToLong(OverlayRound::messages).sum(),
                summary.rounds().stream().mapToLong(OverlayRound::bytes).sum(),
                new Transfers(Optional.empty(), summary.transfersDone(), summary.transfersFailed()),
                lost,
                problems,
                summary.ok());
    }

    static String text(OverlaySummary summary) {
        List<String> parts = new ArrayList<>();
        parts.add(String.format(
                Locale.ROOT,
                "%s world, %s: %d of %d peers up, %d rounds, mean success rate %s %%",
                summary.world(),
                summary.overlay(),
                summary.alive(),
                summary.peers(),
                summary.rounds().size(),
                number(100 * shareMean(summary))));
        if (summary.overlay().transfers()) {
            parts.add(summary.transfersDone() + " transfers done, " + summary.transfersFailed() + " failed");
        }
        summary.losses().forEach(loss -> parts.add(text(loss)));
        return String.join("; ", parts);
    }

    private static String text(Loss loss) {
        String healed = switch (loss.healed()) {
            case -1 -> "not recovered";
            case 0 -> "recovered at once";
            case 1 -> "recovered after 1 round";
            default -> "recovered after " + loss.healed() + " rounds";
        };
        return String.format(
                "killed %s: success rate %s %% before and %s %% after, %s",
                loss.what(), number(100 * loss.before()), number(100 * loss.after()), healed);
    }

    private static double shareMean(OverlaySummary summary) {
        return summary.rounds().stream()
                .mapToDouble(OverlayRound::share)
                .filter(share -> !Double.isNaN(share))
                .average()
                .orElse(Double.NaN);
    }

    private static double rounded(double value) {
        return Double.isNaN(value) ? value : Math.round(value * 1000) / 1000.0;
    }

    record RoundEvent(
            int round,
            double endedMs,
            String happened,
            int alive,
            int wanted,
            int possible,
            int reached,
            double share,
            long messages,
            long duplicates,
            long bytes,
            int hopsMax,
            double latencyMsP50,
            double latencyMsMax,
            double linksMean,
            Transfers transfers)
            implements JsonEvent {}

    record SummaryEvent(
            String world,
            String overlay,
            int peers,
            int alive,
            int rounds,
            double shareMean,
            long messages,
            long bytes,
            Transfers transfers,
            Optional<LossFields> lost,
            List<String> problems,
            boolean ok)
            implements JsonEvent {}

    record Transfers(Optional<Integer> underWay, int done, int failed) {}

    record LossFields(String killed, int round, double before, double after, int healedRounds) {}
}
