package dev.starling.lab.nat;

import dev.starling.lab.experiment.Steps;
import dev.starling.lab.nat.NatPairExperiment.Result;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The traversal results for all pairs of some NAT types, with several runs each.
 *
 * @param cells one cell per ordered pair, with the caller's type first; the order matters because only the caller dials
 */
public record NatMatrix(Transport transport, List<NatRouter> kinds, List<Cell> cells) {
    public NatMatrix {
        kinds = List.copyOf(kinds);
        cells = List.copyOf(cells);
    }

    /** The results of all runs for one pair. */
    public record Cell(NatRouter caller, NatRouter called, List<Result> runs) {
        public Cell {
            runs = List.copyOf(runs);
        }

        private double share(Function<Result, Optional<Duration>> time) {
            return runs.stream().filter(run -> time.apply(run).isPresent()).count() / (double) runs.size();
        }

        /** Returns the fraction of runs in which the peers connected at all. */
        public double connected() {
            return share(Result::connected);
        }

        /** Returns the fraction of runs that achieved a direct connection. */
        public double direct() {
            return share(Result::direct);
        }

        /** Returns the median time to connect, or empty if no run connected. */
        public Optional<Duration> connectedAfter() {
            return median(Result::connected);
        }

        /** Returns the median time to a direct connection, among the runs that achieved one. */
        public Optional<Duration> directAfter() {
            return median(Result::direct);
        }

        /** Returns the 95th percentile of the time to a direct connection, among the runs that achieved one. */
        public Optional<Duration> directMostlyAfter() {
            return after(Result::direct, 0.95);
        }

        private Optional<Duration> median(Function<Result, Optional<Duration>> time) {
            return after(time, 0.5);
        }

        private Optional<Duration> after(Function<Result, Optional<Duration>> time, double share) {
            List<Duration> all =
                    runs.stream().map(time).flatMap(Optional::stream).sorted().toList();
            return all.isEmpty() ? Optional.empty() : Optional.of(all.get((int) (share * (all.size() - 1))));
        }

        /** Returns the most common kind of path at the end of a run. */
        public String way() {
            return runs.stream()
                    .map(Result::way)
                    .max((a, b) -> Long.compare(count(a), count(b)))
                    .orElse("none");
        }

        private long count(String method) {
            return runs.stream().filter(run -> run.way().equals(method)).count();
        }
    }

    /**
     * Runs all pairs.
     *
     * @param latency the one-way latency between any two internet hosts
     */
    public static NatMatrix run(
            Transport transport, List<NatRouter> kinds, Duration latency, long firstSeed, int runs, Steps progress) {
        List<Cell> cells = new ArrayList<>();
        int pairs = kinds.size() * kinds.size();
        for (NatRouter caller : kinds) {
            for (NatRouter called : kinds) {
                List<Result> outcomes = new ArrayList<>();
                for (int i = 0; i < runs; i++) {
                    outcomes.add(NatPairExperiment.run(transport, caller, called, latency, firstSeed + i));
                }
                cells.add(new Cell(caller, called, outcomes));
                progress.at("pairs of NATs", cells.size(), pairs);
            }
        }
        return new NatMatrix(transport, kinds, cells);
    }

    public Cell cell(NatRouter caller, NatRouter called) {
        return cells.get(kinds.indexOf(caller) * kinds.size() + kinds.indexOf(called));
    }

    /** Returns the fraction of all runs that achieved a direct connection. */
    public double direct() {
        return cells.stream().mapToDouble(Cell::direct).average().orElse(0);
    }

    /** Returns the fraction of all runs in which the peers connected. */
    public double connected() {
        return cells.stream().mapToDouble(Cell::connected).average().orElse(0);
    }
}
