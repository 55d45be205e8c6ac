package dev.starling.arch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Java code of a block in the manual, as a complete class. A block is a whole class, a test method or a method body.
 *
 * @param runs false if a comment "Compiled only" precedes the block
 * @param output the {@code text} block that follows it
 * @param failure the failure that the page reports for a simulation test, which a {@code diff} block then fixes
 */
record Snippet(
        String page, String name, String source, boolean runs, Optional<String> output, Optional<String> failure) {
    private static final Pattern DIFF = Pattern.compile("```diff\n((?:-.*\n)+)((?:\\+.*\n)+)```");
    private static final Pattern FAILURE = Pattern.compile("Seed \\d+ failed at .*? s: (.*)");

    private static final Pattern BLOCK =
            Pattern.compile("(?s)(<!-- Compiled only[^>]*>\n)?```java\n(.*?)```(?:[^`#]*```text\n(.*?)```)?");
    private static final Pattern CLASS_NAME = Pattern.compile("public class (\\w+)");
    private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern HEADER = Pattern.compile("// (From|Compiled only, from) (\\S+)\n");
    private static final String WRAPPER = """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import static org.assertj.core.api.Assertions.assertThat;

            %simport java.nio.file.Files;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.CopyOnWriteArrayList;

            public class %s {
                public static void main(String[] arguments) throws Exception {
                    Path path = Path.of(arguments[0]);
            %s    }
            %s}
            """;

    /** Returns the snippets of the README and the manual. */
    static List<Snippet> ofManual() {
        List<Snippet> all = new ArrayList<>();
        read(Sources.repositoryFile("README.md"), all);
        for (String part :
                List.of("docs/tutorials", "docs/how-to", "docs/concepts", "docs/reference", "docs/protocol")) {
            files(Sources.repositoryFile(part), ".md").forEach(page -> read(page, all));
        }
        return all;
    }

    private static void read(Path page, List<Snippet> all) {
        Matcher block = BLOCK.matcher(Sources.read(page));
        while (block.find()) {
            String code = block.group(2);
            Matcher declared = CLASS_NAME.matcher(code);
            boolean whole = declared.find();
            String name = whole ? declared.group(1) : "Example" + all.size();
            String source = whole ? code : wrap(name, code);
            Matcher diff = DIFF.matcher(Sources.read(page));
            Optional<String> failure = Optional.empty();
            if (diff.find()) {
                String fixed = source.replace(
                                diff.group(1).replaceAll("(?m)^-", ""),
                                diff.group(2).replaceAll("(?m)^\\+", ""))
                        .replace(name, "Fixed" + name);
                all.add(new Snippet(Sources.name(page), "Fixed" + name, fixed, true, Optional.empty(), failure));
                failure = FAILURE.matcher(Sources.read(page))
                        .results()
                        .map(match -> match.group(1))
                        .findFirst();
            }
            all.add(new Snippet(
                    Sources.name(page),
                    name,
                    source,
                    block.group(1) == null,
                    Optional.ofNullable(block.group(3)),
                    failure));
        }
    }

    private static String wrap(String name, String code) {
        return code.startsWith("@")
                ? WRAPPER.formatted(imports(code), name, "", "\n" + indent(code, 4))
                : WRAPPER.formatted(imports(code), name, indent(code, 8), "");
    }

    private static String indent(String code, int spaces) {
        return code.replaceAll("(?m)^(?=.)", " ".repeat(spaces));
    }

    /** Imports each type by its name, so that a frozen copy notices a move to another package. */
    private static String imports(String code) {
        return TYPE_NAME
                .matcher(code)
                .results()
                .flatMap(type -> Modules.EXPORTED.stream().map(name -> name + "." + type.group()))
                .distinct()
                .filter(Snippet::isPublicType)
                .sorted()
                .map(type -> "import " + type + ";\n")
                .collect(Collectors.joining());
    }

    private static boolean isPublicType(String name) {
        try {
            return Modifier.isPublic(
                    Class.forName(name, false, Snippet.class.getClassLoader()).getModifiers());
        } catch (ClassNotFoundException | NoClassDefFoundError absent) {
            return false;
        }
    }

    /** Writes the snippets of today's manual into the folder that the argument names, for {@link #frozen}. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        for (Snippet snippet : ofManual()) {
            String header = "// " + (snippet.runs ? "From " : "Compiled only, from ") + snippet.page + "\n";
            Files.writeString(folder.resolve(snippet.name + ".java"), header + snippet.source);
            if (snippet.output.isPresent()) {
                Files.writeString(folder.resolve(snippet.name + ".output"), snippet.output.get());
            }
            if (snippet.failure.isPresent()) {
                Files.writeString(folder.resolve(snippet.name + ".failure"), snippet.failure.get());
            }
        }
    }

    /** Returns the snippets that {@link #main} has written. */
    static List<Snippet> frozen(Path folder) {
        List<Snippet> all = new ArrayList<>();
        for (Path file : files(folder, ".java")) {
            String name = file.getFileName().toString().replace(".java", "");
            String source = Sources.read(file);
            Matcher header = HEADER.matcher(source);
            if (!header.lookingAt()) {
                throw new IllegalArgumentException(file + " does not begin with the name of its page");
            }
            all.add(new Snippet(
                    header.group(2),
                    name,
                    source,
                    header.group(1).equals("From"),
                    readIfPresent(folder.resolve(name + ".output")),
                    readIfPresent(folder.resolve(name + ".failure"))));
        }
        return all;
    }

    private static Optional<String> readIfPresent(Path file) {
        return Optional.of(file).filter(Files::exists).map(Sources::read);
    }

    private static List<Path> files(Path folder, String suffix) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
