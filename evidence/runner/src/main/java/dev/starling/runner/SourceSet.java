package dev.starling.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The main or the test files of one module, with an index of the versions that its output folder reflects. A file's name is relative to
 * {@code src/main} or {@code src/test}, and its version is its modification time.
 */
final class SourceSet {
    private static final String OUTDATED = "outdated";

    private final Path sources;
    private final Path output;
    private final Path indexFile;

    SourceSet(Path sources, Path output) {
        this.sources = sources;
        this.output = output;
        indexFile = output.resolveSibling(output.getFileName() + ".index");
    }

    Path output() {
        return output;
    }

    Path file(String name) {
        return sources.resolve(name);
    }

    /** Returns the current version of each file. Tests run on the class path, so the module descriptor is left out. */
    Map<String, String> versions() throws IOException {
        Map<String, String> versions = new TreeMap<>();
        for (Path file : filesBelow(sources)) {
            String name = sources.relativize(file).toString();
            if (name.startsWith("resources/")
                    || (name.matches("java/.*\\.java") && !file.endsWith("module-info.java"))) {
                versions.put(name, Files.getLastModifiedTime(file).toString());
            }
        }
        return versions;
    }

    /** Returns the files that were added, changed, removed or invalidated since the index was stored. */
    List<String> changes(Map<String, String> versions) throws IOException {
        Map<String, String> index = index();
        return Stream.concat(index.keySet().stream(), versions.keySet().stream())
                .filter(name -> !Objects.equals(index.get(name), versions.get(name)))
                .distinct()
                .toList();
    }

    /** Starts the index after a build by Maven. A file that changed during that build counts as changed. */
    void startIndex(FileTime buildStart) throws IOException {
        Map<String, String> versions = versions();
        for (Map.Entry<String, String> entry : versions.entrySet()) {
            if (Files.getLastModifiedTime(file(entry.getKey())).compareTo(buildStart) > 0) {
                entry.setValue(OUTDATED);
            }
        }
        storeIndex(versions);
    }

    void invalidate(Collection<String> names) throws IOException {
        Map<String, String> index = index();
        names.forEach(name -> index.replace(name, OUTDATED));
        storeIndex(index);
    }

    /** Records that the output reflects these versions of the named files. */
    void markCurrent(Collection<String> names, Map<String, String> versions) throws IOException {
        Map<String, String> index = index();
        names.forEach(name -> index.compute(name, (key, old) -> versions.get(key)));
        storeIndex(index);
    }

    private Map<String, String> index() throws IOException {
        Map<String, String> index = new TreeMap<>();
        for (String line : Files.readAllLines(indexFile)) {
            int space = line.indexOf(' ');
            index.put(line.substring(space + 1), line.substring(0, space));
        }
        return index;
    }

    private void storeIndex(Map<String, String> index) throws IOException {
        List<String> lines = new ArrayList<>();
        index.forEach((name, version) -> lines.add(version + " " + name));
        Path staged = Files.write(Path.of(indexFile + ".new"), lines);
        Files.move(staged, indexFile, StandardCopyOption.ATOMIC_MOVE);
    }

    static List<Path> filesBelow(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files =
                Files.find(folder, Integer.MAX_VALUE, (file, attributes) -> attributes.isRegularFile())) {
            return files.sorted().toList();
        }
    }
}
