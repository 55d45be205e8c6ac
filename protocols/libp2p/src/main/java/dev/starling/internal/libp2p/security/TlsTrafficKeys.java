package dev.starling.internal.libp2p.security;

import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.libp2p.security.handshake.TlsKeySchedule;
import org.jspecify.annotations.Nullable;

/**
 * The traffic keys of one direction and the sequence number of the next record (RFC 8446 §5.3, §7.3). The keys are
 * derived on demand, so an idle connection stores only the secret.
 */
final class TlsTrafficKeys {
    private final byte[] secret;
    private @Nullable AesGcm aead;
    private long sequence;

    TlsTrafficKeys(byte[] secret) {
        this.secret = secret;
    }

    private AesGcm aead() {
        AesGcm ready = aead;
        if (ready == null) {
            ready = new AesGcm(
                    TlsKeySchedule.expandLabel(secret, "key", TlsKeySchedule.NO_CONTEXT, AesGcm.KEY_BYTES),
                    TlsKeySchedule.expandLabel(secret, "iv", TlsKeySchedule.NO_CONTEXT, AesGcm.IV_BYTES));
            aead = ready;
        }
        return ready;
    }

    /** Returns the keys that apply after a KeyUpdate (RFC 8446 §7.2). */
    TlsTrafficKeys next() {
        return new TlsTrafficKeys(TlsKeySchedule.expandLabel(
                secret, "traffic upd", TlsKeySchedule.NO_CONTEXT, TlsKeySchedule.HASH_BYTES));
    }

    /** Returns the number of records processed with these keys. */
    long records() {
        return sequence;
    }

    /** Encrypts in place the {@code length} bytes that follow a header. The array must have room for the tag. */
    void seal(byte[] record, int headerAt, int headerBytes, int length) {
        int from = headerAt + headerBytes;
        aead().seal(sequence++, record, headerAt, headerBytes, record, from, length, record, from);
    }

    /** Decrypts a record body into {@code out}. Returns the plaintext length, or −1 if authentication fails. */
    int open(byte[] in, int headerBytes, int from, int length, byte[] out, int to) {
        return aead().open(sequence++, in, from - headerBytes, headerBytes, in, from, length, out, to);
    }

    /** Releases the cipher, which is recreated on demand. */
    void releaseCipher() {
        aead = null;
    }
}
