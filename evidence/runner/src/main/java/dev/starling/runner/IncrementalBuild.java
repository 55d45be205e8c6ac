package dev.starling.runner;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/**
 * Brings the copy of Maven's classes up to date. It compiles the files that have changed, and then the files that use a type whose
 * declarations have changed.
 *
 * <p>The copy has a list {@code modules}, and for each module the folders {@code classes} and {@code test-classes} and the file {@code
 * classpath}. Its file {@code started} has the time at which Maven started.
 */
public final class IncrementalBuild {
    private static final Pattern RELEASE = Pattern.compile("<maven.compiler.release>(\\d+)<");

    /** The files that javac compiles together, and the class path for them, which starts with their own output. */
    private record Unit(String module, SourceSet files, List<String> classPath) {}

    private final Path repository;
    private final Path copy;
    private final PrintStream log;
    private final Map<String, Unit> unitsByOutput = new LinkedHashMap<>();

    IncrementalBuild(Path repository, Path copy, PrintStream log) throws IOException {
        this.repository = repository;
        this.copy = copy;
        this.log = log;
        for (String module : Files.readAllLines(copy.resolve("modules"))) {
            List<String> classPath = classPath(module);
            add(module, "src/main", classPath.subList(1, classPath.size()));
            add(module, "src/test", classPath);
        }
    }

    /** Takes the repository, the copy, and either {@code --index} or the modules whose tests are about to run. */
    public static void main(String[] arguments) throws IOException {
        IncrementalBuild build = new IncrementalBuild(Path.of(arguments[0]), Path.of(arguments[1]), System.err);
        List<String> modules = List.of(arguments).subList(2, arguments.length);
        if (modules.equals(List.of("--index"))) {
            build.startIndexes();
        } else if (!build.update(modules)) {
            System.exit(1);
        }
    }

    private List<String> classPath(String module) throws IOException {
        return List.of(Files.readString(copy.resolve(module).resolve("classpath"))
                .strip()
                .split(File.pathSeparator));
    }

    private void add(String module, String sources, List<String> classPath) {
        SourceSet files = new SourceSet(repository.resolve(module).resolve(sources), Path.of(classPath.getFirst()));
        unitsByOutput.put(classPath.getFirst(), new Unit(module, files, classPath));
    }

    void startIndexes() throws IOException {
        for (Unit unit : unitsByOutput.values()) {
            unit.files().startIndex(Files.getLastModifiedTime(copy.resolve("started")));
        }
    }

    /** Updates all that the tests of these modules need, and returns false if a file does not compile. */
    boolean update(List<String> modules) throws IOException {
        List<String> needed = new ArrayList<>();
        for (String module : modules) {
            needed.addAll(classPath(module));
        }
        Map<String, Integer> depths = new LinkedHashMap<>();
        List<Unit> units = unitsByOutput.values().stream()
                .filter(unit -> needed.contains(unit.classPath().getFirst()))
                .sorted(Comparator.comparingInt(unit -> depth(unit.classPath().getFirst(), depths)))
                .toList();
        for (Unit unit : units) {
            if (!update(unit)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the length of the longest chain of units below an entry of a class path. */
    private int depth(String entry, Map<String, Integer> known) {
        Unit unit = unitsByOutput.get(entry);
        if (unit != null && !known.containsKey(entry)) {
            known.put(
                    entry,
                    1
                            + unit.classPath().stream()
                                    .skip(1)
                                    .mapToInt(below -> depth(below, known))
                                    .max()
                                    .orElse(0));
        }
        return known.getOrDefault(entry, 0);
    }

    private boolean update(Unit unit) throws IOException {
        SourceSet files = unit.files();
        Map<String, String> versions = files.versions();
        for (List<String> changes = files.changes(versions); !changes.isEmpty(); changes = files.changes(versions)) {
            List<String> types = new ArrayList<>();
            for (String name : changes) {
                String path = name.substring(name.indexOf('/') + 1);
                if (name.startsWith("java/")) {
                    types.add(path.substring(0, path.length() - ".java".length()));
                } else if (versions.containsKey(name)) {
                    copy(files.file(name), files.output().resolve(path));
                } else {
                    Files.deleteIfExists(files.output().resolve(path));
                }
            }
            if (!rebuild(unit, types)) {
                return false;
            }
            files.markCurrent(changes, versions);
        }
        return true;
    }

    /** Invalidates the users of a type before it replaces that type's classes, so that an interruption loses no change. */
    private boolean rebuild(Unit unit, List<String> types) throws IOException {
        ClassFolder current = new ClassFolder(unit.files().output());
        ClassFolder staged = new ClassFolder(copy.resolve("staged"));
        delete(SourceSet.filesBelow(staged.root()));
        List<String> removed = types.stream()
                .filter(type -> !Files.exists(unit.files().file(source(type))))
                .toList();
        List<String> present =
                types.stream().filter(type -> !removed.contains(type)).toList();
        invalidateUsers(unit, removed);
        for (String type : removed) {
            delete(current.files(type));
        }
        if (!present.isEmpty() && !compile(unit, present, staged.root())) {
            return false;
        }
        List<String> redeclared = new ArrayList<>();
        for (String type : present) {
            if (!current.declarations(type).equals(staged.declarations(type))) {
                redeclared.add(type);
            }
        }
        invalidateUsers(unit, redeclared);
        for (String type : present) {
            delete(current.files(type));
        }
        for (Path file : SourceSet.filesBelow(staged.root())) {
            copy(file, current.root().resolve(staged.root().relativize(file)));
        }
        return true;
    }

    private boolean compile(Unit unit, List<String> types, Path output) throws IOException {
        log.printf("Compiling %d %s of %s.%n", types.size(), types.size() == 1 ? "file" : "files", unit.module());
        List<String> arguments =
                new ArrayList<>(List.of("-g", "-parameters", "-proc:none", "-Xlint:none", "-d", output.toString()));
        arguments.addAll(List.of("-cp", String.join(File.pathSeparator, unit.classPath())));
        Matcher release = RELEASE.matcher(
                Files.readString(repository.resolve(unit.module()).resolve("pom.xml")));
        if (release.find()) {
            arguments.addAll(List.of("--release", release.group(1)));
        }
        types.forEach(type -> arguments.add(unit.files().file(source(type)).toString()));
        return ToolProvider.findFirst("javac").orElseThrow().run(log, log, arguments.toArray(String[]::new)) == 0;
    }

    /** This includes modules that the current tests do not need. They are compiled when a later test needs them. */
    private void invalidateUsers(Unit owner, List<String> types) throws IOException {
        for (Unit unit : unitsByOutput.values()) {
            if (!types.isEmpty() && unit.classPath().contains(owner.classPath().getFirst())) {
                ClassFolder classes = new ClassFolder(unit.files().output());
                unit.files()
                        .invalidate(classes.usersOf(types).stream()
                                .map(IncrementalBuild::source)
                                .toList());
            }
        }
    }

    private static String source(String type) {
        return "java/" + type + ".java";
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolveSibling(""));
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void delete(List<Path> files) throws IOException {
        for (Path file : files) {
            Files.delete(file);
        }
    }
}
