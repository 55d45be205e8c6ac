package dev.starling.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Prints the index of the design decisions in Markdown. docs/build-site inserts it into the site. */
final class DecisionReference {
    private DecisionReference() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println();
        try (Stream<Path> files = Files.list(Sources.repositoryFile("docs/adr"))) {
            files.filter(file -> file.getFileName().toString().matches("\\d+-.*\\.md"))
                    .sorted()
                    .forEach(file -> System.out.println("- [" + title(file) + "](" + file.getFileName() + ")"));
        }
    }

    private static String title(Path file) {
        return Sources.read(file).lines().findFirst().orElseThrow().substring("# ".length());
    }
}
