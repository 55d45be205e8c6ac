package dev.starling.cli.frame;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for WebSockets over TLS.
 *
 * @param certificate the listeners' certificate
 * @param key its private key, or null if the certificate's file contains it
 * @param trusted certificates to trust when dialing, in addition to the system's
 */
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path trusted) {
    public static final TlsFiles NONE = new TlsFiles(null, null, null);
}
