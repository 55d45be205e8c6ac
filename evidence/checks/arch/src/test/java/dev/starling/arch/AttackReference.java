package dev.starling.arch;

import java.nio.file.Path;
import java.util.regex.Pattern;

/** Prints the tests of attacks in Markdown. docs/build-site inserts them into the site. */
final class AttackReference {
    private static final Pattern TEST = Pattern.compile("(?m)^ {4}void (\\w+_\\w+)\\(");

    private AttackReference() {}

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        StringBuilder text = new StringBuilder("\n## All tests of attacks\n");
        for (Path file : Sources.all()) {
            String name = file.getFileName().toString().replace(".java", "");
            if (name.endsWith("AttackTest")) {
                text.append("\n### `" + name + "`\n\n");
                TEST.matcher(Sources.read(file)).results().forEach(test -> text.append("- `" + test.group(1) + "`\n"));
            }
        }
        return text.toString();
    }
}
