package dev.starling.lab.experiment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Runs the experiments of claims and computes their verdicts. */
public final class Laboratory {
    private Laboratory() {}

    /**
     * Runs all points of a claim.
     *
     * @param threads the number of concurrent runs, which does not affect the results
     */
    public static Finding run(Claim claim, int threads, Steps progress) {
        try (Crew crew = new Crew(threads)) {
            return begin(claim, crew).finding(progress);
        }
    }

    /** Submits a claim's runs to a scheduler. */
    public static Trial begin(Claim claim, Crew crew) {
        return new Trial(claim, crew);
    }

    /**
     * Returns the sweeps that a claim needs. Points that measure different values of the same experiment share their
     * runs.
     */
    public static List<Sweep> sweeps(Claim claim) {
        return List.copyOf(byExperiment(claim).values());
    }

    private static Map<Experiment, Sweep> byExperiment(Claim claim) {
        Map<Experiment, Sweep> sweeps = new LinkedHashMap<>();
        for (int i = 0; i < claim.points().size(); i++) {
            Claim.Point point = claim.points().get(i);
            List<String> words = List.of(claim.name(), String.valueOf(i));
            sweeps.computeIfAbsent(point.experiment(), e -> new Sweep(words, e, 1, point.runs()));
        }
        return sweeps;
    }

    /**
     * Returns the experiment that a sweep's words identify.
     *
     * @throws IllegalArgumentException if no claim has such an experiment
     */
    public static Experiment experiment(List<String> words) {
        for (Sweep sweep :
                Catalogue.find(words.getFirst()).map(Laboratory::sweeps).orElse(List.of())) {
            if (sweep.words().equals(words)) {
                return sweep.experiment();
            }
        }
        throw new IllegalArgumentException("no claim of this version has the experiment \"" + String.join(" ", words)
                + "\"; run the same version of Starling on all machines");
    }

    /** Computes the finding of a claim from the outcomes of each sweep. */
    private static Finding judge(Claim claim, Function<Sweep, List<Outcome>> outcomes, double seconds) {
        Map<Experiment, Summary> summaries = new HashMap<>();
        byExperiment(claim)
                .forEach((experiment, sweep) -> summaries.put(experiment, new Summary(outcomes.apply(sweep))));
        List<Summary.Spread> measured = new ArrayList<>();
        for (Claim.Point point : claim.points()) {
            measured.add(
                    Objects.requireNonNull(summaries.get(point.experiment())).of(point.number()));
        }
        return new Finding(claim, List.copyOf(measured), claim.verdict(measured), seconds);
    }

    /**
     * A claim whose runs have been submitted. Several trials can be in progress, so that workers do not idle during a
     * claim's last run.
     */
    public static final class Trial {
        private final Claim claim;
        private final Map<Sweep, Crew.Batch> batches = new LinkedHashMap<>();

        private Trial(Claim claim, Crew crew) {
            this.claim = claim;
            for (Sweep sweep : sweeps(claim)) {
                batches.put(sweep, crew.ask(sweep));
            }
        }

        /** Waits for the runs and returns the finding. */
        public Finding finding(Steps progress) {
            int runs = batches.keySet().stream().mapToInt(Sweep::runs).sum();
            Map<Sweep, List<Outcome>> all = new HashMap<>();
            int[] done = {0};
            progress.at(claim.name(), 0, runs);
            batches.forEach((sweep, batch) -> {
                List<Outcome> outcomes = new ArrayList<>();
                batch.each(outcome -> {
                    outcomes.add(outcome);
                    progress.at(claim.name(), ++done[0], runs);
                });
                all.put(sweep, outcomes);
            });
            return judge(claim, all::get, seconds());
        }

        private double seconds() {
            List<Crew.Span> spans =
                    batches.values().stream().map(Crew.Batch::span).toList();
            long began = spans.stream().mapToLong(Crew.Span::beganNs).min().orElse(0);
            long ended = spans.stream().mapToLong(Crew.Span::endedNs).max().orElse(0);
            return (ended - began) / 1e9;
        }
    }
}
