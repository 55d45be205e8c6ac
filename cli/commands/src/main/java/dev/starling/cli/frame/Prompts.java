package dev.starling.cli.frame;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Prompts the user on the terminal. */
public final class Prompts {
    private Prompts() {}

    /** Prints a prompt on stderr and reads a line from stdin. Returns empty at the end of the input. */
    public static Optional<String> ask(Shell shell, String question) {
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
        } finally {
            shell.statusLine().promptAnswered();
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /** Asks a yes-or-no question. An empty answer means {@code usual}, and the end of the input means no. */
    public static boolean confirm(Shell shell, String question, boolean defaultAnswer) {
        while (true) {
            Optional<String> answer =
                    ask(shell, question + (defaultAnswer ? " [Y/n]" : " [y/N]")).map(String::strip);
            if (answer.isEmpty()) {
                return false;
            }
            switch (answer.get().toLowerCase(Locale.ROOT)) {
                case "" -> {
                    return defaultAnswer;
                }
                case "y", "yes" -> {
                    return true;
                }
                case "n", "no" -> {
                    return false;
                }
                default -> {
                    // Ask again.
                }
            }
        }
    }

    /**
     * Warns of a change's consequence, and on a terminal asks whether to make it. A script whose input or output is redirected is not asked.
     *
     * @throws CommandFailed if the user declines
     */
    public static void warnBefore(Shell shell, Console console, String consequence) {
        console.note(consequence);
        if (shell.worlds().isInteractive()
                && shell.outIsTerminal()
                && shell.errIsTerminal()
                && !console.json()
                && !confirm(shell, "Continue?", /* defaultAnswer= */ false)) {
            throw new CommandFailed("nothing was changed");
        }
    }
}
