package dev.starling.node.profile;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines of one table header or one key-value pair, which need not be valid TOML.
 *
 * @param from the index of the first line
 * @param to the index after the last line
 */
record TomlStatement(int from, int to, String text) {
    private static final String NAME = "[\\p{L}\\p{M}\\p{N}_-]++";
    private static final String QUOTED = "\"(?:[^\"\\\\\n]++|\\\\.)*+\"|'[^'\n]*+'";

    /** A few characters that were typed before a header, such as a command of an editor. */
    private static final String STRAY = "[^\\s\\[=#]{1,4}+ ?(?=\\[\\w[\\w.\"-]*+]\\s*+(?:#.*)?$)";

    /** A header may have lost its brackets or gained characters, and the keys below it still do not belong to the table above. */
    private static final Pattern HEADER = Pattern.compile(
            "[\\s\\p{Z}\\p{Cf}]*+(?:(?:" + STRAY + ")?\\[.*|[\\w-]++(?:\\.[\\w.\"-]++]*+|]++)\\s*+(?:#.*)?)");

    /** A header behind a separate word or a comment marker, as in {@code REM [a]} or {@code %[a]}. The user means to disable the table. */
    private static final Pattern DISABLED = Pattern.compile("(?:[^\\s\\[]++ |[%!*/<-]++)\\[");

    private static final Pattern ASSIGNMENT = Pattern.compile("\\s*+(?:" + NAME + "|" + QUOTED + "|\\.)++\\s*+=.*");
    private static final Pattern TOKEN =
            Pattern.compile("(?s:\"\"\".*?\"\"\"|'{3}.*?'{3})|" + QUOTED + "|#[^\n]*+|[\\[\\]{}\n]");
    private static final Pattern KEY_PART = Pattern.compile(QUOTED + "|" + NAME);
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}_./:-]++");

    /** A comment, also in the syntax of another language. The user means to withdraw what it names. */
    private static final Pattern COMMENT =
            Pattern.compile("(?:#|(?<![^\\s,\\[])(?://|;|--))[^\n]*+|(?s:/\\*.*?(?:\\*/|\\z))");

    /** Divides a text into statements. A bracket that is never closed ends before the next header or key. */
    static List<TomlStatement> split(String text) {
        List<String> lines = List.of(text.split("\n", -1));
        List<TomlStatement> all = new ArrayList<>();
        Matcher tokens = TOKEN.matcher(text + "\n");
        int from = 0;
        int next = 0;
        int depth = 0;
        while (tokens.find()) {
            String token = tokens.group();
            next += (int) token.chars().filter(character -> character == '\n').count();
            depth += switch (token) {
                case "[", "{" -> 1;
                case "]", "}" -> -1;
                default -> 0;
            };
            if (token.equals("\n") && (depth <= 0 || next == lines.size() || beginsStatement(lines.get(next)))) {
                String statement = String.join("\n", lines.subList(from, next));
                if (!statement.isBlank() && !statement.strip().startsWith("#")) {
                    all.add(new TomlStatement(from, next, statement));
                }
                from = next;
                depth = 0;
            }
        }
        return all;
    }

    private static boolean beginsStatement(String line) {
        return HEADER.matcher(line).matches() || ASSIGNMENT.matcher(line).matches();
    }

    boolean isHeader() {
        return HEADER.matcher(firstLine()).matches();
    }

    /** Returns whether the statement has a bracket and a name, and no value. */
    boolean isBracketedName() {
        String line = firstLine().split("#", 2)[0];
        return line.matches("[^=]*[\\[\\]][^=]*") && WORD.matcher(line).find();
    }

    private String firstLine() {
        return text.lines().findFirst().orElse("");
    }

    /** Returns the dotted name with which the statement appears to begin. It has at least one part. */
    List<String> apparentName() {
        String code = withoutComments().strip();
        if (isHeader() && DISABLED.matcher(code).lookingAt()) {
            return List.of("?");
        }
        String name =
                isHeader() ? code.replaceFirst("^" + STRAY, "").split("[\\]=\n]", 2)[0] : code.split("[\\s=:]", 2)[0];
        List<String> parts = KEY_PART.matcher(name)
                .results()
                .map(part -> part.group().replaceAll("[\"']", ""))
                .toList();
        return parts.isEmpty() ? List.of("?") : parts;
    }

    /** Returns the words after the key, up to the end of a list and without comments. */
    List<String> apparentValues() {
        String value =
                withoutComments().replaceFirst("^\\s*[^\\s=:]*\\s*[=:]?", "").split("]", 2)[0];
        return WORD.matcher(value).results().map(word -> word.group()).toList();
    }

    private String withoutComments() {
        return COMMENT.matcher(text).replaceAll("");
    }
}
