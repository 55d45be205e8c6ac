package dev.starling.internal.libp2p.security.handshake;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.util.Arrays;

/** The TLS 1.3 key schedule with SHA-256 and without pre-shared keys (RFC 8446 §7.1). */
public final class TlsKeySchedule {
    public static final int HASH_BYTES = 32;
    public static final byte[] NO_CONTEXT = {};

    private static final byte[] ZEROS = new byte[HASH_BYTES];
    private static final byte[] EMPTY_HASH = Hashes.sha256(NO_CONTEXT);
    private static final byte[] EARLY = Hashes.hmacSha256(ZEROS, ZEROS);
    private static final byte[] BEFORE_HANDSHAKE = expandLabel(EARLY, "derived", EMPTY_HASH, HASH_BYTES);

    public final byte[] clientHandshake;
    public final byte[] serverHandshake;
    private final byte[] master;

    /**
     * Derives the secrets from the shared secret of the key exchange.
     *
     * @param helloHash the transcript hash up to and including ServerHello
     */
    public TlsKeySchedule(byte[] shared, byte[] helloHash) {
        byte[] handshake = Hashes.hmacSha256(BEFORE_HANDSHAKE, shared);
        clientHandshake = expandLabel(handshake, "c hs traffic", helloHash, HASH_BYTES);
        serverHandshake = expandLabel(handshake, "s hs traffic", helloHash, HASH_BYTES);
        master = Hashes.hmacSha256(expandLabel(handshake, "derived", EMPTY_HASH, HASH_BYTES), ZEROS);
    }

    /** Returns the client's application traffic secret, given the transcript hash up to the server's Finished. */
    public byte[] clientTraffic(byte[] finishedHash) {
        return expandLabel(master, "c ap traffic", finishedHash, HASH_BYTES);
    }

    /** Returns the server's application traffic secret. */
    public byte[] serverTraffic(byte[] finishedHash) {
        return expandLabel(master, "s ap traffic", finishedHash, HASH_BYTES);
    }

    /** Returns the verify_data of a Finished message (RFC 8446 §4.4.4), given its sender's handshake secret. */
    static byte[] verifyData(byte[] handshakeSecret, byte[] transcriptHash) {
        return Hashes.hmacSha256(expandLabel(handshakeSecret, "finished", NO_CONTEXT, HASH_BYTES), transcriptHash);
    }

    /** Computes HKDF-Expand-Label for up to 32 bytes, which is one block of HKDF-Expand. */
    public static byte[] expandLabel(byte[] secret, String label, byte[] context, int length) {
        byte[] info = new TlsStructWriter()
                .number(2, length)
                .opaque(1, ("tls13 " + label).getBytes(US_ASCII))
                .opaque(1, context)
                .number(1, 1) // The HKDF-Expand block counter starts at 1.
                .toArray();
        return Arrays.copyOf(Hashes.hmacSha256(secret, info), length);
    }
}
