package dev.starling.testbed.demo;

import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A demonstration as the network of a run. It passes the frames of each command line to the page, and as text to the terminal. */
public final class DemoNetwork implements Network {
    private record Totals(String demo, int steps) {}

    private final String label;
    private final Supplier<Demo> builder;
    private @Nullable Demo demo;
    private Consumer<List<Frame>> viewer = _ -> {};
    private int steps;

    DemoNetwork(String label, Supplier<Demo> builder) {
        this.label = label;
        this.builder = builder;
    }

    private Demo demo() {
        return Objects.requireNonNull(demo, "the demonstration has not started");
    }

    @Override
    public Answer start() {
        demo = builder.get();
        return Answer.of("started", Map.of("demo", label), "");
    }

    /** Passes the present state to a viewer, and later the frames of each command line. */
    public void show(Consumer<List<Frame>> to) {
        viewer = to;
        viewer.accept(List.of(demo().frame("The network is ready. Virtual time passes only while a step runs.")));
    }

    public List<Scene.Key> legend() {
        return demo().legend();
    }

    /** Executes the commands of a line in order, up to the first one that is refused. The last one gives the summary. */
    @Override
    public Answer execute(String line) {
        List<Frame> frames = new ArrayList<>();
        Map<String, Object> fields = new TreeMap<>();
        String text = "";
        steps++;
        try {
            for (String command : line.split("; ", -1)) {
                Outcome outcome = demo().execute(List.of(command.split(" ", -1)));
                frames.addAll(outcome.frames());
                fields.putAll(outcome.fields());
                text = outcome.text();
            }
        } finally {
            if (!frames.isEmpty()) {
                viewer.accept(List.copyOf(frames));
            }
        }
        return new Answer(true, "step", fields, text, report(frames, text));
    }

    /** Returns the events and the final tables, without the frame that only states the summary. */
    private static List<String> report(List<Frame> frames, String summary) {
        List<String> lines = new ArrayList<>();
        frames.stream()
                .filter(frame -> !frame.text().equals(summary))
                .forEach(frame ->
                        lines.add(String.format(Locale.ROOT, "%9.3f s  %s", frame.timeMs() / 1000, frame.text())));
        if (!frames.isEmpty()) {
            frames.getLast().scene().tables().forEach(table -> lines.addAll(format(table)));
        }
        return lines;
    }

    private static List<String> format(Scene.Table table) {
        List<String> lines = new ArrayList<>(List.of("", "  " + table.title()));
        if (table.rows().isEmpty()) {
            lines.add("    " + table.empty());
            return lines;
        }
        List<List<String>> rows = new ArrayList<>(List.of(table.columns()));
        table.rows().forEach(row -> rows.add(row.cells()));
        int[] widths = new int[table.columns().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder("    ");
            for (int column = 0; column < widths.length; column++) {
                line.append(row.get(column))
                        .repeat(' ', widths[column] + 2 - row.get(column).length());
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    @Override
    public Status status() {
        return new Status("demonstration " + label + ", " + steps + " steps", new Totals(label, steps), List.of());
    }

    @Override
    public void close() {
        if (demo != null) {
            demo.close();
        }
    }
}
