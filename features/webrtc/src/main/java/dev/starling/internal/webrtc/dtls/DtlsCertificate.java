package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.P256;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A self-signed ECDSA P-256 certificate with its private key. WebRTC trusts a certificate only through its fingerprint,
 * so the name and the validity period are constant. Instances are immutable.
 */
public final class DtlsCertificate {
    private static final int SEQUENCE = 0x30;
    private static final int BIT_STRING = 0x03;
    private static final int SERIAL_BYTES = 8;
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    /** The distinguished name {@code CN=WebRTC}, which Chromium also uses. */
    private static final String NAME = "3011310f300d06035504030c06576562525443";
    /** From 2020-01-01 (UTCTime) to 9999-12-31 (GeneralizedTime), which means no expiry (RFC 5280 §4.1.2.5). */
    private static final String VALIDITY = "3020170d3230303130313030303030305a180f39393939313233313233353935395a";

    private static final String P256_KEY_PREFIX = "3059301306072a8648ce3d020106082a8648ce3d030107034200";
    private static final String VERSION_3_AND_SERIAL_TAG = "a0030201020208";

    private final P256 key;
    private final Bytes der;

    private DtlsCertificate(P256 key) {
        this.key = key;
        byte[] serial = Arrays.copyOf(Hashes.sha256(key.point().backingArray()), SERIAL_BYTES);
        serial[0] = (byte) ((serial[0] & 0x3f) | 0x40); // Positive, with a fixed length.
        Bytes signed = element(
                SEQUENCE,
                Bytes.fromHex(VERSION_3_AND_SERIAL_TAG),
                Bytes.wrap(serial),
                Bytes.fromHex(ECDSA_WITH_SHA256 + NAME + VALIDITY + NAME + P256_KEY_PREFIX),
                key.point());
        Bytes signature = element(BIT_STRING, Bytes.of((byte) 0), Bytes.wrap(key.sign(signed.backingArray())));
        der = element(SEQUENCE, signed, Bytes.fromHex(ECDSA_WITH_SHA256), signature);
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

    private static Bytes element(int tag, Bytes... parts) {
        byte[] content = Bytes.concat(parts).backingArray();
        TlsStructWriter out = new TlsStructWriter().number(1, tag);
        int lengthBytes = content.length < 0x100 ? 1 : 2;
        if (content.length >= 0x80) {
            out.number(1, 0x80 | lengthBytes);
        }
        return Bytes.wrap(out.opaque(lengthBytes, content).toArray());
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
