package dev.starling.internal.host.platform;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The syntax of the commands that Starling prints for a user to paste. */
public enum CommandShell {
    POSIX("sh"),
    POWERSHELL("PowerShell"),
    CMD("cmd.exe");

    private final String title;

    CommandShell(String title) {
        this.title = title;
    }

    /** Quotes text as one word, unless it needs no quotes. */
    public String quote(String text) {
        // PowerShell splits an option at a dot, and takes a comma for an array.
        if (text.matches(this == POSIX ? "[\\w./-][\\w./=,:@+-]*" : "[\\w./\\\\][\\w./\\\\:-]*|-[\\w-]+")) {
            return text;
        }
        return switch (this) {
            case POSIX -> "'" + text.replace("'", "'\\''") + "'";
            case POWERSHELL -> powerShellString(text);
            case CMD -> "\"" + text.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\"\"") + "\"";
        };
    }

    /** Single quotes mean nothing to cmd.exe, so only double quotes are harmless in the wrong shell. Typographic ones count too. */
    private static String powerShellString(String text) {
        return "\"" + text.replaceAll("[$`\u201c\u201d\u201e]", "`$0").replace("\"", "\"\"") + "\"";
    }

    /** Returns the name of a program in the current folder. */
    public String local(String program) {
        return (this == POSIX ? "./" : ".\\") + program;
    }

    /** Returns a command whose environment variables do not outlast it. */
    public String line(Map<String, String> variables, List<String> words) {
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        new TreeMap<>(variables).forEach((name, value) -> {
            switch (this) {
                case POSIX -> before.append(name + "=" + quote(value) + " ");
                case POWERSHELL -> {
                    before.append("$env:" + name + "=" + powerShellString(value) + "; ");
                    after.append("; $env:" + name + "=$null");
                }
                case CMD -> {
                    before.append("set \"" + name + "=" + value + "\" & ");
                    after.append(" & set \"" + name + "=\"");
                }
            }
        });
        return words.stream().map(this::quote).collect(Collectors.joining(" ", before, after));
    }

    @Override
    public String toString() {
        return title;
    }
}
