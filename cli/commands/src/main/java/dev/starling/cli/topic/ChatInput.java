package dev.starling.cli.topic;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.LineEditor;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.peer.World;
import java.util.Optional;

/** Reads the lines of a chat from the line editor or from stdin, and separates commands from messages. */
final class ChatInput {
    /** The receiver of the lines. */
    interface Handler {
        /** Runs a command other than {@code /quit}. The name includes the slash, and the argument may be empty. */
        void command(String name, String argument);

        /** Sends a line that is not blank as a message. */
        void send(String line);

        void unreadable(String why);
    }

    private final Shell shell;
    private final World world;
    private final StopSignal stop;
    private final Handler handler;
    /** Whether lines that begin with a slash are commands. Piped input may contain untrusted text. */
    private final boolean commands;

    private boolean quit;

    ChatInput(Shell shell, World world, StopSignal stop, Handler handler, boolean commands) {
        this.shell = shell;
        this.world = world;
        this.stop = stop;
        this.handler = handler;
        this.commands = commands;
    }

    /** Returns true when the user quits, or false when piped input ends. */
    boolean run(Console console) {
        LineEditor.open(shell, console).ifPresentOrElse(this::edit, this::read);
        return quit;
    }

    /** Pasted text is untrusted, so it is never run as a command. */
    private void edit(LineEditor editor) {
        try (editor) {
            while (!quit) {
                StoppableCall.of(world, stop, "input", () -> editor.next("> "))
                        .ifPresentOrElse(
                                entered -> entered.lines().forEach(entered.pasted() ? this::send : this::typed),
                                () -> quit = true);
            }
        } finally {
            // The editor has replaced the signal handlers, so install them again.
            shell.worlds().signalsTo(stop);
        }
    }

    private void read() {
        LineInput lines = new LineInput(shell.in());
        while (!quit) {
            LineInput.Line line = StoppableCall.of(
                            world, stop, "input", () -> Optional.ofNullable(LinePublisher.next(lines)))
                    .orElse(null);
            if (line == null) {
                return;
            }
            if (line.problem() != LineInput.Problem.NONE) {
                handler.unreadable(line.problem().text);
            } else {
                typed(line.text().replaceFirst("\r\\z", ""));
            }
        }
    }

    private void typed(String line) {
        if (!commands || !line.startsWith("/")) {
            send(line);
        } else if (line.startsWith("//")) {
            send(line.substring(1));
        } else {
            String[] words = line.strip().split("\\s+", 2);
            switch (words[0]) {
                case "/quit", "/exit" -> quit = true;
                default -> handler.command(words[0], words.length > 1 ? words[1] : "");
            }
        }
    }

    private void send(String line) {
        if (!line.isBlank()) {
            handler.send(line);
        }
    }
}
