package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Sweep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Distributes a command's runs round-robin to pods, so that each pod gets a part of every experiment.
 *
 * @param command the command that defines the runs
 * @param sweeps all its runs
 */
record PodAssignment(List<String> command, List<Sweep> sweeps, int pods) {
    /** Returns the total number of runs. */
    int runs() {
        return sweeps.stream().mapToInt(Sweep::runs).sum();
    }

    /** Returns the pod for the run with this index. */
    int podOf(int place) {
        return place % pods;
    }

    /** Executes one pod's runs, and prints each as a JSON line at full precision. */
    void run(Console console, int pod, Crew crew) {
        console.out().lineNow(new ShareEvent(pod, pods, BuildInfo.load().name(), command));
        List<Crew.Batch> batches = new ArrayList<>();
        int before = 0;
        for (Sweep sweep : sweeps) {
            int first = before;
            long[] mine = LongStream.of(sweep.seeds())
                    .filter(seed -> podOf(first + (int) (seed - sweep.firstSeed())) == pod)
                    .toArray();
            batches.add(crew.ask(sweep, mine));
            before += sweep.runs();
        }
        for (int i = 0; i < batches.size(); i++) {
            List<String> words = sweeps.get(i).words();
            batches.get(i).each(outcome -> console.out().lineNow(json(words, outcome)));
        }
    }

    private static JsonEvent json(List<String> words, Outcome outcome) {
        Map<String, String> values = new LinkedHashMap<>();
        outcome.values().forEach(value -> values.put(value.name(), text(value)));
        return new OutcomeEvent(words, outcome.seed(), values, JsonEvent.nonEmpty(outcome.traceHash()));
    }

    /** Formats a value as Java does, which preserves NaN and infinity. */
    private static String text(Outcome.Value value) {
        return value.row() ? Arrays.toString(value.numbers()) : String.valueOf(value.number());
    }

    record ShareEvent(int pod, int pods, String starling, List<String> command) implements JsonEvent {}

    record OutcomeEvent(List<String> of, long seed, Map<String, String> values, Optional<String> traceHash)
            implements JsonEvent {}
}
