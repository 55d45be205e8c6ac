package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Sweep;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The outcomes that pods have printed, read back and served as a worker that has already done all runs. */
final class GatheredPodResults implements Crew.Hand {
    /** Identifies a run. */
    private record Key(List<String> words, long seed) {}

    /** The header that identifies a Job. It must be the same in all files. */
    private record Head(String starling, int pods, List<String> command) {}

    private static final JsonMapper JSON = new JsonMapper();

    private final Map<Key, Outcome> outcomes = new HashMap<>();
    private @Nullable Head head;
    private int others;

    private GatheredPodResults() {}

    /**
     * Reads files, folders of files, and stdin for {@code -}.
     *
     * @throws CommandFailed if they cannot be read or belong to different Jobs
     */
    static GatheredPodResults read(Shell shell, Console console, List<String> places) {
        GatheredPodResults all = new GatheredPodResults();
        for (String place : places) {
            try {
                if (place.equals("-")) {
                    all.read(shell.in());
                    continue;
                }
                for (Path file : files(shell.path(place))) {
                    try (InputStream in = Files.newInputStream(file)) {
                        all.read(in);
                    }
                }
            } catch (IOException e) {
                throw new CommandFailed("cannot read " + place + ": " + FileProblems.text(e));
            }
        }
        if (all.others > 0) {
            console.note(all.others + (all.others == 1 ? " line is" : " lines are") + " not from 'starling lab share'");
        }
        return all;
    }

    private static List<Path> files(Path place) throws IOException {
        if (!Files.isDirectory(place)) {
            return List.of(place);
        }
        try (Stream<Path> files = Files.list(place)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private void read(InputStream in) throws IOException {
        LineInput lines = LineInput.withAnyEnding(in);
        for (LineInput.Line line = lines.next(); line != null; line = lines.next()) {
            try {
                JsonNode node =
                        line.problem() == LineInput.Problem.NONE && line.text().startsWith("{")
                                ? JSON.readTree(line.text())
                                : JSON.createObjectNode();
                switch (node.path("event").asString("")) {
                    case "share" -> head(node);
                    case "outcome" -> outcome(node);
                    default -> others++;
                }
            } catch (JacksonException | NumberFormatException cutOff) {
                others++;
            }
        }
    }

    private void head(JsonNode node) {
        Head next =
                new Head(node.path("starling").asString(""), node.path("pods").asInt(0), strings(node.path("command")));
        if (next.pods() < 1 || next.command().isEmpty()) {
            others++;
            return;
        }
        if (head != null && !head.equals(next)) {
            throw new CommandFailed("the logs are from different Jobs: " + String.join(" ", head.command()) + " in "
                    + head.pods()
                    + " pods of " + head.starling() + ", and " + String.join(" ", next.command()) + " in " + next.pods()
                    + " pods of " + next.starling() + "; gather the logs of only one Job");
        }
        head = next;
    }

    private void outcome(JsonNode node) {
        Outcome outcome = new Outcome(node.path("seed").asLong())
                .withTraceHash(node.path("traceHash").asString(""));
        for (Map.Entry<String, JsonNode> value : node.path("values").properties()) {
            String text = value.getValue().asString("");
            if (text.startsWith("[")) {
                outcome.with(value.getKey(), row(text.substring(1, text.length() - 1)));
            } else {
                outcome.with(value.getKey(), Double.parseDouble(text));
            }
        }
        List<String> words = strings(node.path("of"));
        Outcome earlier = outcomes.put(new Key(words, outcome.seed()), outcome);
        // A restarted pod must repeat the same outcomes.
        if (earlier != null && !earlier.equals(outcome)) {
            throw new CommandFailed("two pods report different results for " + String.join(" ", words) + ", seed "
                    + outcome.seed() + ": run all pods on machines of one kind");
        }
    }

    private static double[] row(String numbers) {
        return numbers.isEmpty()
                ? new double[0]
                : Stream.of(numbers.split(", "))
                        .mapToDouble(Double::parseDouble)
                        .toArray();
    }

    private static List<String> strings(JsonNode array) {
        List<String> all = new ArrayList<>();
        array.forEach(one -> all.add(one.asString("")));
        return List.copyOf(all);
    }

    /**
     * Returns the command that produced these runs.
     *
     * @throws CommandFailed if there is no header, or it is from another version
     */
    List<String> command() {
        if (head == null) {
            throw new CommandFailed(
                    "these files contain no output of 'starling lab share'; give the logs of the Job's pods");
        }
        String version = BuildInfo.load().name();
        if (!head.starling().equals(version)) {
            throw new CommandFailed("these results are from Starling " + head.starling() + ", and this is " + version
                    + "; gather them with the same version");
        }
        return head.command();
    }

    /**
     * Checks that all runs are present.
     *
     * @throws CommandFailed naming the pods whose runs are missing
     */
    void check(List<Sweep> sweeps) {
        PodAssignment shares = new PodAssignment(command(), sweeps, head == null ? 1 : head.pods());
        Map<Integer, Integer> missing = new TreeMap<>();
        int place = 0;
        for (Sweep sweep : sweeps) {
            for (long seed : sweep.seeds()) {
                if (!outcomes.containsKey(new Key(sweep.words(), seed))) {
                    missing.merge(shares.podOf(place), 1, Integer::sum);
                }
                place++;
            }
        }
        if (!missing.isEmpty()) {
            int pod = missing.keySet().iterator().next();
            throw new CommandFailed(missing.values().stream().mapToInt(n -> n).sum() + " of " + place
                    + " runs are missing; they belong to the pods " + missing.keySet()
                    + ". Add their logs, or run a missing share here:"
                    + " JOB_COMPLETION_INDEX=" + pod + " starling lab share --pods " + shares.pods() + " -- "
                    + String.join(" ", shares.command()));
        }
    }

    @Override
    public Outcome run(Sweep sweep, long seed) {
        Outcome outcome = outcomes.get(new Key(sweep.words(), seed));
        if (outcome == null) {
            throw new IllegalStateException("not checked before: " + sweep.words() + ", seed " + seed);
        }
        return outcome;
    }
}
