package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.P256;
import dev.starling.internal.core.crypto.X509;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.util.random.RandomGenerator;

/**
 * A self-signed ECDSA P-256 certificate with its private key. WebRTC trusts a certificate only through its fingerprint,
 * so the name and the validity period are constant. Instances are immutable.
 */
public final class DtlsCertificate {
    private static final int SERIAL_BYTES = 8;

    /** Chromium uses the same common name. */
    private static final String NAME = "WebRTC";

    /** This end means no expiry (RFC 5280 §4.1.2.5). */
    private static final X509.Validity VALIDITY =
            new X509.Validity(LocalDateTime.of(2020, 1, 1, 0, 0), LocalDateTime.of(9999, 12, 31, 23, 59, 59));

    private final P256 key;
    private final Bytes der;

    private DtlsCertificate(P256 key) {
        this.key = key;
        der = X509.selfSigned(key, SERIAL_BYTES, NAME, VALIDITY);
    }

    /** Creates a certificate with a new key. */
    public static DtlsCertificate generate(RandomGenerator random) {
        return new DtlsCertificate(P256.generate(random));
    }

    /**
     * Derives the certificate of a listener from its identity. The result must never change, because its hash is part
     * of addresses that users have stored.
     */
    public static DtlsCertificate derive(Identity identity) {
        return generate(new DerivedBytes(identity.seed()));
    }

    /** HKDF-SHA-256 of the identity's seed, with a counter for the rare draw that is not a valid scalar. */
    private static final class DerivedBytes implements RandomGenerator {
        private final Bytes seed;
        private int draws;

        DerivedBytes(Bytes seed) {
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] into) {
            Bytes info = Bytes.utf8("starling webrtc-direct certificate " + draws++);
            System.arraycopy(
                    Hashes.hkdfSha256(seed.backingArray(), info.backingArray(), into.length), 0, into, 0, into.length);
        }

        @Override
        public long nextLong() {
            byte[] bytes = new byte[Long.BYTES];
            nextBytes(bytes);
            return ByteBuffer.wrap(bytes).getLong();
        }
    }

    /** Returns the SHA-256 fingerprint. */
    public Fingerprint fingerprint() {
        return Fingerprint.of(der);
    }

    Bytes der() {
        return der;
    }

    byte[] sign(byte[] message) {
        return key.sign(message);
    }
}
