package dev.starling.internal.http.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for secure WebSockets.
 *
 * @param certificate the listener's certificate chain, which is reloaded when it changes
 * @param key its private key, or null if the certificate's file contains it
 * @param trusted the certificates that dialers trust in addition to the JVM's
 */
public record WebTlsOptions(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path trusted) {
    public static final WebTlsOptions NONE = new WebTlsOptions(null, null, null);

    /** Returns a copy with this certificate for listeners. */
    public WebTlsOptions certificate(Path chain, @Nullable Path itsKey) {
        return new WebTlsOptions(chain, itsKey, trusted);
    }

    /** Returns a copy with these additional trusted certificates. */
    public WebTlsOptions trusted(@Nullable Path certificates) {
        return new WebTlsOptions(certificate, key, certificates);
    }
}
