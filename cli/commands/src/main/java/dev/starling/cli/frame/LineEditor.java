package dev.starling.cli.frame;

import dev.starling.cli.terminal.StandardDescriptor;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jline.keymap.KeyMap;
import org.jline.reader.Binding;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Reference;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;

/** An editable input line of any length on the terminal. Other output is printed above it. */
public final class LineEditor implements AutoCloseable {
    private static final int SIGINT = 2;
    private static final String PASTES_MARKED = "\u001b[?2004h";
    private static final String PASTES_UNMARKED = "\u001b[?2004l";

    /**
     * The input up to Enter.
     *
     * @param pasted whether the terminal reported that its beginning was pasted; always true for several lines
     */
    public record Entered(List<String> lines, boolean pasted) {}

    private final Terminal terminal;
    private final LineReader reader;
    private final Console console;
    private boolean pasted;

    private LineEditor(Terminal terminal, Console console) {
        this.terminal = terminal;
        this.console = console;
        reader = LineReaderBuilder.builder()
                .terminal(terminal)
                // The input is plain text, not a shell command, so '!' and '\' have no special meaning.
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .parser(new DefaultParser().escapeChars(null).quoteChars(new char[0]))
                .variable(LineReader.DISABLE_COMPLETION, true)
                .build();
        Attributes usual = terminal.getAttributes();
        KeyMap<Binding> keys = reader.getKeyMaps().get(LineReader.MAIN);
        Objects.requireNonNull(keys).bind(new Reference(LineReader.SELF_INSERT), "\t");
        keys.bind((Widget) () -> suspend(usual), KeyMap.ctrl('Z'));
        Widget paste = Objects.requireNonNull(reader.getWidgets().get(LineReader.BEGIN_PASTE));
        reader.getWidgets().put(LineReader.BEGIN_PASTE, () -> {
            pasted |= reader.getBuffer().cursor() == 0;
            return paste.apply();
        });
    }

    /**
     * Suspends the process for Ctrl-Z, which arrives as an ordinary key during editing. Returns when the process
     * resumes.
     */
    private boolean suspend(Attributes usual) {
        Attributes editing = terminal.getAttributes();
        leaveLine();
        terminal.setAttributes(usual);
        try {
            new ProcessBuilder("sh", "-c", "kill -TSTP 0").start().onExit().join();
        } catch (IOException noShell) {
            terminal.writer().println("Ctrl-Z does nothing here: " + noShell.getMessage());
        }
        terminal.setAttributes(editing);
        terminal.writer().print(PASTES_MARKED);
        terminal.puts(Capability.keypad_xmit);
        reader.callWidget(LineReader.REDRAW_LINE);
        return true;
    }

    private void leaveLine() {
        terminal.puts(Capability.keypad_local);
        terminal.writer().println(PASTES_UNMARKED);
        terminal.flush();
    }

    /** Opens an editor, or returns empty if stdin is not a capable terminal. The caller then reads stdin directly. */
    public static Optional<LineEditor> open(Shell shell, Console console) {
        if (!shell.worlds().isInteractive()
                || !shell.outIsTerminal()
                || console.json()
                || shell.variable("TERM").matches("|dumb")) {
            return Optional.empty();
        }
        try {
            Terminal terminal = TerminalBuilder.builder()
                    .system(true)
                    .provider(TerminalBuilder.PROP_PROVIDER_FFM)
                    .dumb(false)
                    .graphemeCluster(false)
                    .encoding(StandardDescriptor.OUT.terminalEncoding())
                    .build();
            LineEditor editor = new LineEditor(terminal, console);
            console.redirectTo(editor.reader::printAbove);
            return Optional.of(editor);
        } catch (IOException | IllegalStateException cannot) {
            console.note("lines cannot be edited in this terminal: " + cannot.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Waits for Enter.
     *
     * @return the input, or empty on Ctrl-D or if the terminal has closed
     * @throws StopSignal.Stopped on Ctrl-C
     */
    public Optional<Entered> next(String prompt) {
        try {
            pasted = false;
            List<String> lines = reader.readLine(prompt).lines().toList();
            return Optional.of(new Entered(lines, pasted || lines.size() > 1));
        } catch (EndOfFileException | IOError over) {
            return Optional.empty();
        } catch (UserInterruptException stopped) {
            throw new StopSignal.Stopped(ExitCode.SIGNAL + SIGINT);
        }
    }

    /** Restores the terminal's settings, also in the middle of a line. */
    @Override
    public void close() {
        console.redirectTo(null);
        try (terminal) {
            if (reader.isReading()) {
                leaveLine();
            }
        } catch (IOException | IOError gone) {
            // A terminal that has hung up needs no restoring.
        }
    }
}
