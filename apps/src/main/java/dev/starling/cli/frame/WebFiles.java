package dev.starling.cli.frame;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * PEM files for WebSockets over TLS, as the user has named them.
 *
 * @param certificate of listeners
 * @param key its private key; where it is missing, the certificate's file has it
 * @param trusted certificates that are trusted when dialing, beside the usual ones
 */
public record WebFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path trusted) {
    public static final WebFiles NONE = new WebFiles(null, null, null);
}
