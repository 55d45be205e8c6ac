package dev.starling.internal.core.crypto.packet;

import javax.crypto.spec.SecretKeySpec;

/** The TLS 1.3 cipher suites that use SHA-256 and can protect QUIC packets. */
public enum CipherSuite {
    AES_128_GCM(0x1301, 16),
    CHACHA20_POLY1305(0x1303, 32);

    /** The code point in TLS (RFC 8446 appendix B.4). */
    public final int number;

    public final int keyBytes;

    CipherSuite(int number, int keyBytes) {
        this.number = number;
        this.keyBytes = keyBytes;
    }

    SecretKeySpec key(byte[] key) {
        return new SecretKeySpec(key, this == AES_128_GCM ? "AES" : "ChaCha20");
    }
}
