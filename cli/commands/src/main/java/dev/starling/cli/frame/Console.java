package dev.starling.cli.frame;

import dev.starling.internal.core.text.SettingHint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The output of a command: results go to stdout, and everything else to stderr. */
public final class Console {
    private final Shell shell;
    private final String commandName;
    private final Set<String> options;
    private final boolean json;
    private final TextStyle paint;
    private final Output output;
    private volatile @Nullable Consumer<String> editor;
    private volatile @Nullable Consumer<String> log;

    /**
     * Creates a console.
     *
     * @param commandName the prefix of each note
     * @param json whether results are JSON lines
     * @param color when to use color
     * @param options the names of the command's options
     */
    public Console(Shell shell, String commandName, boolean json, ColorMode color, Set<String> options) {
        this.options = options;
        this.shell = shell;
        this.commandName = commandName;
        this.json = json;
        paint = color.on(shell, shell.outIsTerminal()) ? TextStyle.ANSI : TextStyle.PLAIN;
        output = new Output(shell.outForResults());
    }

    /** Returns whether {@code --json} was given. */
    public boolean json() {
        return json;
    }

    /** Returns the text styles for stdout. */
    public TextStyle paint() {
        return paint;
    }

    public Output out() {
        return output;
    }

    /** Prints a result as JSON or as text, and flushes it. The text must already be safe for a terminal. */
    public void result(Supplier<JsonEvent> line, Supplier<String> text) {
        Consumer<String> above = editor;
        if (above == null) {
            output.lineNow(json ? line.get().toJson() : text.get());
        } else {
            above.accept(text.get());
        }
    }

    /** Redirects terminal output to a line editor, or ends the redirection if {@code above} is null. */
    void redirectTo(@Nullable Consumer<String> above) {
        shell.statusLine().erase();
        editor = above;
    }

    /** Passes all further notes to a log instead of printing them. */
    public void notesTo(Consumer<String> log) {
        this.log = log;
    }

    /** Prints one line on stderr. A line break in it is escaped, because the sentence may quote a remote peer. */
    public void note(String sentence) {
        note(List.of(sentence));
    }

    /** Prints several lines on stderr. */
    public void note(List<String> messages) {
        List<String> lines = messages.stream().map(this::withOptions).toList();
        Consumer<String> logged = log;
        if (logged != null) {
            lines.forEach(logged);
            return;
        }
        String line = commandName + ": " + TerminalText.lines(lines) + "\n";
        Consumer<String> above = editor;
        if (above != null && shell.errIsTerminal()) {
            above.accept(line);
        } else {
            write(shell, line);
        }
    }

    /** Makes a message of the library name this command's options. Notes and errors pass through this method, but results do not. */
    public String withOptions(String message) {
        return SettingHint.forCommand(message, options::contains);
    }

    /** Returns advice that names an option, or an empty string if this command lacks it. Code that several commands share needs this. */
    public String advice(String before, String option, String after) {
        return options.contains(option) ? before + option + after : "";
    }

    /** Writes to stderr and ignores failures. */
    public static void write(Shell shell, String text) {
        try {
            shell.err().write(text.getBytes(StandardCharsets.UTF_8));
            shell.err().flush();
        } catch (IOException ignored) {
            // There is nowhere left to report this.
        }
    }
}
