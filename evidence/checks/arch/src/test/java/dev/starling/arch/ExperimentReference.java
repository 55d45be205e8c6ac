package dev.starling.arch;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the comments of the experiments, which define their results, in Markdown. docs/build-site inserts them into the site. */
final class ExperimentReference {
    /** The comment of a top-level type, up to its first block tag. */
    private static final Pattern COMMENT = Pattern.compile("(?ms)^/\\*\\*(.*?)(?:^ \\* @|\\*/)");

    private ExperimentReference() {}

    public static void main(String[] arguments) {
        for (Path file : Sources.main()) {
            String name = file.getFileName().toString().replace(".java", "");
            if (name.matches("\\w+Experiment")) {
                Matcher comment = COMMENT.matcher(Sources.read(file));
                if (!comment.find()) {
                    throw new IllegalStateException(name + " has no comment that defines its results");
                }
                System.out.println("\n## `" + name + "`\n\n" + markdown(comment.group(1)));
            }
        }
    }

    private static String markdown(String javadoc) {
        return javadoc.replaceAll("\\s*\n \\* *", " ")
                .replaceAll("\\{@\\w+ #?([^}]*)}", "`$1`")
                .replaceAll(" *(<p>|</?ul>) *", "\n\n")
                .replaceAll(" *<li>", "\n- ")
                .strip();
    }
}
