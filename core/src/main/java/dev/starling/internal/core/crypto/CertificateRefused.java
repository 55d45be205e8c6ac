package dev.starling.internal.core.crypto;

/**
 * The exception thrown when a remote peer's TLS certificate fails validation. It has no stack trace and is safe to
 * share between threads.
 */
public final class CertificateRefused extends Exception {
    private static final long serialVersionUID = 1L;

    /** The code for a key or a signature algorithm that is not accepted. */
    public static final String UNSUPPORTED_KEY = "certificate-key";

    private final String code;

    CertificateRefused(String code, String reason) {
        // A remote peer can trigger this exception at will, so it skips the cost of a stack trace.
        super(reason, null, false, false);
        this.code = code;
    }

    /**
     * Returns the reason as an identifier for counters: {@code certificate-too-long}, {@code bad-certificate}
     * (malformed DER), {@code certificate-key} (an unsupported key type or size), {@code certificate-early},
     * {@code certificate-expired}, {@code critical-extension}, {@code no-extension}, {@code bad-extension},
     * {@code bad-self-signature} or {@code bad-signature} (the host key's signature is invalid).
     */
    public String code() {
        return code;
    }
}
