package dev.starling.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An example with one simulation test, and the bugs of its table in {@code evidence/bench/search-bugs}. */
record BenchmarkApplication(String name, String testClass, Variant correct, List<Bug> bugs) {
    /**
     * A version of the application that its test should reject.
     *
     * @param replay a replay code that exposes the bug, or an empty string
     */
    record Bug(String name, String replay, Variant variant) {}

    private static final int COLUMNS = 6;

    static List<BenchmarkApplication> readAll(Path root) throws IOException {
        List<BenchmarkApplication> applications = new ArrayList<>();
        for (Path table : files(root.resolve("evidence/bench/search-bugs"), ".tsv")) {
            String name = table.getFileName().toString().replace(".tsv", "");
            List<Path> sources = files(root.resolve("examples/" + name + "/src"), ".java");
            Path test = only(sources, "Test.java");
            String testClass = test.getParent().getFileName() + "."
                    + test.getFileName().toString().replace(".java", "");
            applications.add(
                    new BenchmarkApplication(name, testClass, new Variant(sources), readBugs(name, table, sources)));
        }
        return applications;
    }

    /** Each row is one replacement. Adjacent rows with the same name form one bug. */
    private static List<Bug> readBugs(String application, Path table, List<Path> sources) throws IOException {
        List<Bug> bugs = new ArrayList<>();
        List<String> lines = Files.readAllLines(table);
        for (int i = 1; i < lines.size(); i++) {
            String[] row = lines.get(i).split("\t", -1);
            if (row.length != COLUMNS) {
                throw new IllegalStateException(
                        table + ":" + (i + 1) + " has " + row.length + " columns; separate " + COLUMNS + " with tabs");
            }
            String name = application + "/" + row[0];
            if (bugs.isEmpty() || !bugs.getLast().name().equals(name)) {
                bugs.add(new Bug(name, row[2], new Variant(sources)));
            }
            bugs.getLast().variant().replace(only(sources, row[3]), row[4], row[5]);
        }
        return bugs;
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static Path only(List<Path> sources, String suffix) {
        List<Path> found = sources.stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
        if (found.size() != 1) {
            throw new IllegalStateException("exactly one of " + sources + " must end with " + suffix);
        }
        return found.getFirst();
    }
}
