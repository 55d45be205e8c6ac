package dev.starling.cli.frame;

import dev.starling.text.Texts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A secret that is the content of a file, as people and templates save it. */
public final class SecretFile {
    private static final int BYTES_MAX = 64 * 1024;

    private SecretFile() {}

    /** @throws CommandFailed when it cannot be read, or is empty */
    public static String read(Path file, CliCommand command) {
        String text;
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw command.usage("the secret in " + file + " is longer than " + BYTES_MAX + " bytes");
            }
            text = Texts.decode(bytes);
        } catch (IOException e) {
            throw new CommandFailed("cannot read the secret from " + file + ": " + Problems.text(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("the secret in " + file + " cannot be read: " + e.getMessage());
        }
        String secret = withoutLineEnds(text);
        if (secret.isEmpty()) {
            throw new CommandFailed("the secret file " + file + " is empty");
        }
        return secret;
    }

    /** Editors, templates and mounted files add line ends that nobody sees. */
    public static String withoutLineEnds(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return text.substring(0, end);
    }
}
