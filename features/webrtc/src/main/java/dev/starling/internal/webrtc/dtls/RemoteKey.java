package dev.starling.internal.webrtc.dtls;

import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.X509;
import java.util.List;

/** The public key in the remote peer's certificate. The rest of the certificate has no meaning in WebRTC. */
record RemoteKey(PublicKey key, int scheme) {
    static final int ECDSA_SHA256 = 0x0403;
    static final int RSA_PKCS1_SHA256 = 0x0401;
    /** The signature schemes that {@link #verify} accepts. */
    static final List<Integer> SCHEMES = List.of(ECDSA_SHA256, RSA_PKCS1_SHA256);

    static RemoteKey of(byte[] certificate) throws DtlsException {
        X509.SubjectKey found;
        try {
            found = X509.subjectKey(certificate);
        } catch (IllegalArgumentException e) {
            throw DtlsException.malformed("the remote certificate is not in DER: " + e.getMessage());
        }
        KeyType type = found.type();
        if (type == null) {
            throw unsupported("it has another algorithm");
        }
        try {
            return new RemoteKey(
                    new PublicKey(type, found.der()), type == KeyType.ECDSA ? ECDSA_SHA256 : RSA_PKCS1_SHA256);
        } catch (IllegalArgumentException e) {
            throw unsupported(String.valueOf(e.getMessage()));
        }
    }

    private static DtlsException unsupported(String reason) {
        return new DtlsException(
                DtlsException.UNSUPPORTED_CERTIFICATE,
                "dtls-unsupported",
                "the key of the remote certificate is not a usable ECDSA or RSA key: " + reason);
    }

    /** Reads the digitally-signed structure that ends a message (RFC 5246 §4.7), and verifies it. */
    void verify(StructReader in, byte[] signed) throws DtlsException {
        int used = in.number(2);
        byte[] signature = in.vector(2).rest();
        in.finish();
        if (used != scheme) {
            throw DtlsException.illegal("the remote peer signs with the scheme 0x" + Integer.toHexString(used)
                    + ", but only ECDSA and RSA PKCS #1 with SHA-256 are supported");
        }
        if (!key.verify(signed, signature)) {
            throw new DtlsException(
                    DtlsException.DECRYPT_ERROR,
                    "dtls-bad-signature",
                    "the handshake is not signed by the key of the remote certificate");
        }
    }
}
