package dev.starling.testbed.lab;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Tries claims. */
public final class Laboratory {
    private Laboratory() {}

    /**
     * Runs a claim's points.
     *
     * @param threads how many runs at once; the numbers do not depend on it
     */
    public static Finding run(Claim claim, int threads, Steps progress) {
        try (Crew crew = new Crew(threads)) {
            return begin(claim, crew).finding(progress);
        }
    }

    /** Asks a crew for a claim's runs. */
    public static Trial begin(Claim claim, Crew crew) {
        return new Trial(claim, crew);
    }

    /** All that has to be run for a claim. Points that differ only in the number that they look at share their runs. */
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
     * The experiment of a sweep, by its words.
     *
     * @throws IllegalArgumentException where there is none
     */
    public static Experiment experiment(List<String> words) {
        for (Sweep sweep :
                Catalogue.find(words.getFirst()).map(Laboratory::sweeps).orElse(List.of())) {
            if (sweep.words().equals(words)) {
                return sweep.experiment();
            }
        }
        throw new IllegalArgumentException("no claim here has the experiment " + String.join(" ", words));
    }

    /** What a claim's outcomes say, wherever they come from; {@code outcomes} has those of each sweep. */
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

    /** A claim whose runs a crew was asked for; several may be under way, so that nobody waits for the last run of one. */
    public static final class Trial {
        private final Claim claim;
        private final Map<Sweep, Crew.Batch> batches = new LinkedHashMap<>();

        private Trial(Claim claim, Crew crew) {
            this.claim = claim;
            for (Sweep sweep : sweeps(claim)) {
                batches.put(sweep, crew.ask(sweep));
            }
        }

        /** Waits for the runs, and judges. */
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
