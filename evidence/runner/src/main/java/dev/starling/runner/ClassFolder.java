package dev.starling.runner;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** A folder of class files. A type is a top-level class with its nested classes, and has a name such as {@code dev/starling/core/Bytes}. */
record ClassFolder(Path root) {
    List<Path> files(String type) throws IOException {
        Path folder = root.resolve(type).getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> isClass(file) && typeOf(file).equals(type))
                    .sorted()
                    .toList();
        }
    }

    /** Returns what other files can be compiled against: the declarations and constants that are not private. */
    String declarations(String type) throws IOException {
        List<String> named = files(type).stream()
                .map(Path::toString)
                .filter(file -> !file.matches(".*\\$\\d[^/]*"))
                .toList();
        if (named.isEmpty()) {
            return "";
        }
        List<String> arguments = new ArrayList<>(List.of("-constants"));
        arguments.addAll(named);
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        ToolProvider.findFirst("javap").orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        return text.toString();
    }

    /** Returns the types whose class files name one of these types. javac also names the owner of a constant that it inlines. */
    Set<String> usersOf(Collection<String> types) throws IOException {
        Set<String> users = new TreeSet<>();
        for (Path file : SourceSet.filesBelow(root)) {
            if (isClass(file)) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (types.stream().anyMatch(type -> names(content, type))) {
                    users.add(typeOf(file));
                }
            }
        }
        return users;
    }

    private static boolean names(String content, String type) {
        for (int at = content.indexOf(type); at >= 0; at = content.indexOf(type, at + 1)) {
            int end = at + type.length();
            if (end == content.length() || !Character.isLetterOrDigit(content.charAt(end))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isClass(Path file) {
        return file.toString().endsWith(".class");
    }

    private String typeOf(Path file) {
        return root.relativize(file).toString().split("[$.]", 2)[0];
    }
}
