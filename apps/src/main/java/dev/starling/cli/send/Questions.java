package dev.starling.cli.send;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Asks whoever sits at the terminal. */
final class Questions {
    private Questions() {}

    /** The next line of stdin, after a question on stderr; empty where there is none. */
    static Optional<String> ask(Shell shell, String question) {
        Console.write(shell, TerminalText.block(question) + " ");
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int one = shell.in().read(); one != '\n'; one = shell.in().read()) {
                if (one < 0) {
                    if (line.size() == 0) {
                        return Optional.empty();
                    }
                    break;
                }
                line.write(one);
            }
        } catch (IOException gone) {
            return Optional.empty();
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /** Yes or no; {@code usual} for an empty answer, no where nobody answers. */
    static boolean agrees(Shell shell, String question, boolean usual) {
        while (true) {
            Optional<String> answer =
                    ask(shell, question + (usual ? " [Y/n]" : " [y/N]")).map(String::strip);
            if (answer.isEmpty()) {
                return false;
            }
            switch (answer.get().toLowerCase(Locale.ROOT)) {
                case "" -> {
                    return usual;
                }
                case "y", "yes" -> {
                    return true;
                }
                case "n", "no" -> {
                    return false;
                }
                default -> {
                    // Once more.
                }
            }
        }
    }
}
