package dev.starling.testbed.nat;

import dev.starling.testbed.Progress;
import dev.starling.testbed.nat.NatPair.Outcome;
import dev.starling.testbed.nat.NatPair.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * All pairs of some kinds of NATs, several runs each.
 *
 * @param cells one for each pair, the caller's kind first; both orders, since only one of the two asks
 */
public record NatMatrix(Transport transport, List<Router> kinds, List<Cell> cells) {
    public NatMatrix {
        kinds = List.copyOf(kinds);
        cells = List.copyOf(cells);
    }

    /** What came of one pair in several runs. */
    public record Cell(Router caller, Router called, List<Outcome> runs) {
        public Cell {
            runs = List.copyOf(runs);
        }

        private double share(Function<Outcome, Optional<Duration>> time) {
            return runs.stream().filter(run -> time.apply(run).isPresent()).count() / (double) runs.size();
        }

        /** The part of the runs in which the two could talk at all. */
        public double connected() {
            return share(Outcome::connected);
        }

        /** The part of the runs in which nobody stayed in between. */
        public double direct() {
            return share(Outcome::direct);
        }

        /** The median until they could talk; empty where they never could. */
        public Optional<Duration> connectedAfter() {
            return median(Outcome::connected);
        }

        /** The median until nobody was in between, of those runs that came to that. */
        public Optional<Duration> directAfter() {
            return median(Outcome::direct);
        }

        /** After that, of twenty runs that came to a direct connection, nineteen had it. */
        public Optional<Duration> directMostlyAfter() {
            return after(Outcome::direct, 0.95);
        }

        private Optional<Duration> median(Function<Outcome, Optional<Duration>> time) {
            return after(time, 0.5);
        }

        private Optional<Duration> after(Function<Outcome, Optional<Duration>> time, double share) {
            List<Duration> all =
                    runs.stream().map(time).flatMap(Optional::stream).sorted().toList();
            return all.isEmpty() ? Optional.empty() : Optional.of(all.get((int) (share * (all.size() - 1))));
        }

        /** How most of the runs ended. */
        public String way() {
            return runs.stream()
                    .map(Outcome::way)
                    .max((a, b) -> Long.compare(count(a), count(b)))
                    .orElse("none");
        }

        private long count(String way) {
            return runs.stream().filter(run -> run.way().equals(way)).count();
        }
    }

    /** @param latency one way, between any two hosts of the internet */
    public static NatMatrix run(
            Transport transport, List<Router> kinds, Duration latency, long firstSeed, int runs, Progress progress) {
        List<Cell> cells = new ArrayList<>();
        int pairs = kinds.size() * kinds.size();
        for (Router caller : kinds) {
            for (Router called : kinds) {
                List<Outcome> outcomes = new ArrayList<>();
                for (int i = 0; i < runs; i++) {
                    outcomes.add(NatPair.run(transport, caller, called, latency, firstSeed + i));
                }
                cells.add(new Cell(caller, called, outcomes));
                progress.at("pairs of NATs", cells.size(), pairs);
            }
        }
        return new NatMatrix(transport, kinds, cells);
    }

    public Cell cell(Router caller, Router called) {
        return cells.get(kinds.indexOf(caller) * kinds.size() + kinds.indexOf(called));
    }

    /** The part of all runs that came to a direct connection. */
    public double direct() {
        return cells.stream().mapToDouble(Cell::direct).average().orElse(0);
    }

    /** The part of all runs in which the two could talk. */
    public double connected() {
        return cells.stream().mapToDouble(Cell::connected).average().orElse(0);
    }
}
