package dev.starling.cli.frame;

import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a secret from a file or the environment, ignoring trailing line breaks. */
public final class SecretFile {
    public static final String VARIABLE = "STARLING_SECRET";

    private static final int BYTES_MAX = 64 * 1024;

    private SecretFile() {}

    /**
     * Reads the secret in a file.
     *
     * @throws CommandFailed if the file is unreadable or empty
     */
    public static String read(Path file, CliCommand command) {
        String text;
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw command.usage("the secret in " + file + " is longer than " + BYTES_MAX
                        + " bytes; check that this is the right file, or use a shorter secret");
            }
            text = Texts.decode(bytes);
        } catch (IOException e) {
            throw new CommandFailed("cannot read the secret from " + file + ": " + FileProblems.text(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("the secret in " + file + " cannot be read: " + e.getMessage());
        }
        String secret = withoutLineEnds(text);
        if (secret.isEmpty()) {
            throw new CommandFailed("the secret file " + file + " is empty; write the secret into it");
        }
        return checked(secret, "the secret in " + file, command);
    }

    /** Returns the secret in {@link #VARIABLE}, if that is set. */
    public static Optional<String> variable(CliCommand command) {
        String value = command.shell().environment().get(VARIABLE);
        if (value == null) {
            return Optional.empty();
        }
        String secret = withoutLineEnds(value);
        if (secret.isEmpty()) {
            throw command.usage("STARLING_SECRET is set but empty; put the secret into it, or unset it");
        }
        // The JVM replaces the bytes that it cannot decode, so different secrets would become the same one.
        if (secret.indexOf('\ufffd') >= 0) {
            throw command.usage(
                    "STARLING_SECRET has characters that this locale cannot read; set LC_ALL=C.UTF-8, or use --secret-file");
        }
        return Optional.of(checked(secret, VARIABLE, command));
    }

    /** Warns of white space around a secret. It stays a part of the secret, because existing groups may depend on it. */
    private static String checked(String secret, String source, CliCommand command) {
        if (!Texts.stripped(secret).equals(secret)) {
            note(
                    command,
                    source + " begins or ends with a blank or an empty line. That is a part of the"
                            + " secret, so remove it unless the other peers have it too.");
        }
        return secret;
    }

    private static void note(CliCommand command, String text) {
        Console.write(command.shell(), TerminalText.inline("note: " + text) + "\n");
    }

    /** Removes the trailing line breaks that editors, templates and mounted files add. */
    private static String withoutLineEnds(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return text.substring(0, end);
    }
}
