package dev.starling.cli.topic;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.LineEditor;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.node.input.LineInput;
import dev.starling.peer.World;
import java.util.Optional;

/** Reads the lines of a chat from the line editor or from stdin. */
record ChatInput(Shell shell, Console console, World world, StopSignal stop) {
    /** The receiver of the lines. */
    interface Handler {
        /** Handles a line that may be a command. */
        void typed(String line);

        /** Sends a line as a message, even if it begins with a slash. */
        void send(String line);

        void unreadable(String why);

        void quit();

        boolean isOver();
    }

    /** Returns when the user quits or stdin ends. */
    void run(Handler handler) {
        LineEditor.open(shell, console).ifPresentOrElse(editor -> edit(handler, editor), () -> read(handler));
    }

    /** Pasted text is untrusted, so it is never run as a command. */
    private void edit(Handler handler, LineEditor editor) {
        try (editor) {
            while (!handler.isOver()) {
                StoppableCall.of(world, stop, "input", () -> editor.next("> "))
                        .ifPresentOrElse(
                                entered -> entered.lines().forEach(entered.pasted() ? handler::send : handler::typed),
                                handler::quit);
            }
        } finally {
            // The editor has replaced the signal handlers, so install them again.
            shell.worlds().signalsTo(stop);
        }
    }

    private void read(Handler handler) {
        LineInput lines = new LineInput(shell.in());
        while (!handler.isOver()) {
            LineInput.Line line = StoppableCall.of(
                            world, stop, "input", () -> Optional.ofNullable(LinePublisher.next(lines)))
                    .orElse(null);
            if (line == null) {
                return;
            }
            if (line.problem() != LineInput.Problem.NONE) {
                handler.unreadable(line.problem().text);
            } else {
                handler.typed(line.text().replaceFirst("\r\\z", ""));
            }
        }
    }
}
