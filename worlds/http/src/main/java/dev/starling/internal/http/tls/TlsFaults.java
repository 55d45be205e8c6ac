package dev.starling.internal.http.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Translates TLS exceptions into actionable messages. */
public final class TlsFaults {
    private static final int DEPTH_MAX = 10;

    private TlsFaults() {}

    /** Returns the message, or empty if the exception is not a TLS error. */
    public static Optional<String> why(Throwable cause) {
        SSLException tls = find(cause, SSLException.class);
        if (tls == null) {
            return Optional.empty();
        }
        if (tls instanceof NotSslRecordException) {
            return Optional.of("the other side does not speak TLS; without it the address ends with /ws");
        }
        if (find(tls, CertificateExpiredException.class) != null
                || find(tls, CertificateNotYetValidException.class) != null) {
            return Optional.of("its certificate is not valid today; it has to be renewed, unless this machine's clock"
                    + " is wrong");
        }
        if (find(tls, CertPathBuilderException.class) != null) {
            return Optional.of(
                    "its certificate was not issued by a trusted authority; if you trust it, add it to the trusted certificates");
        }
        // The JDK's check of the host name throws the base class, whereas its path validation throws subclasses.
        CertificateException refusal = find(tls, CertificateException.class);
        if (refusal != null && refusal.getClass() == CertificateException.class && refusal.getCause() == null) {
            return Optional.of("its certificate is for other names than the one that was dialed");
        }
        return Optional.of("the TLS handshake failed: " + tls.getMessage());
    }

    private static <T> @Nullable T find(Throwable from, Class<T> kind) {
        Throwable at = from;
        for (int i = 0; i < DEPTH_MAX && at != null; i++) {
            if (kind.isInstance(at)) {
                return kind.cast(at);
            }
            at = at.getCause();
        }
        return null;
    }
}
