package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.core.crypto.AesGcm;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Frames, encrypts and decrypts the records of epochs 0 and 1 (RFC 6347 §4.1, RFC 5288 §3). */
final class RecordLayer {
    static final int CHANGE_CIPHER_SPEC = 20;
    static final int ALERT = 21;
    static final int HANDSHAKE = 22;
    static final int APPLICATION_DATA = 23;

    static final int DTLS_1_0 = 0xfeff;
    static final int DTLS_1_2 = 0xfefd;
    static final int HEADER_BYTES = 13;
    /** The offset of the epoch, which forms one 64-bit number with the sequence number after it. */
    static final int EPOCH_AT = 3;

    static final int LENGTH_AT = 11;
    static final int KEY_BLOCK_BYTES = 40;

    private static final int NONCE_BYTES = 8;
    static final int OVERHEAD_BYTES = HEADER_BYTES + NONCE_BYTES + AesGcm.TAG_BYTES;

    private static final int PLAINTEXT_BYTES_MAX = 1 << 14;
    private static final int SALT_BYTES = 4;
    private static final long EPOCH_1 = 1L << 48;

    private final ByteBuffer additionalData = ByteBuffer.allocate(HEADER_BYTES);
    private long plainSequence;
    private long sealedSequence = EPOCH_1;
    private @Nullable AesGcm sealer;
    private @Nullable AesGcm opener;
    /** The highest authenticated sequence number, and a bit for it and each of the 63 before it (§4.1.2.6). */
    private long highest = EPOCH_1 - 1;

    private long replayWindow;

    /** Continues after the record numbers that the stateless cookie exchange has used (§4.2.1). */
    void startAt(long sequence) {
        plainSequence = sequence;
    }

    void installKeys(byte[] keyBlock, boolean client) {
        sealer = cipher(keyBlock, client ? 0 : 1);
        opener = cipher(keyBlock, client ? 1 : 0);
    }

    private static AesGcm cipher(byte[] keyBlock, int side) {
        // The explicit nonce is XORed into the zeros that follow the salt.
        byte[] iv = new byte[AesGcm.IV_BYTES];
        System.arraycopy(keyBlock, 2 * AesGcm.KEY_BYTES + side * SALT_BYTES, iv, 0, SALT_BYTES);
        return new AesGcm(Arrays.copyOfRange(keyBlock, side * AesGcm.KEY_BYTES, (side + 1) * AesGcm.KEY_BYTES), iv);
    }

    boolean hasKeys() {
        return opener != null;
    }

    /** Releases the JDK's ciphers until the next record. */
    void rest() {
        if (sealer != null && opener != null) {
            sealer.releaseCipher();
            opener.releaseCipher();
        }
    }

    byte[] plain(int type, byte[] content) {
        return plain(type, DTLS_1_2, plainSequence++ & (EPOCH_1 - 1), content);
    }

    static byte[] plain(int type, int version, long sequence, byte[] content) {
        return header(new byte[HEADER_BYTES + content.length], type, version, sequence)
                .put(content)
                .array();
    }

    private static ByteBuffer header(byte[] record, int type, int version, long sequence) {
        return ByteBuffer.wrap(record)
                .put((byte) type)
                .putShort((short) version)
                .putLong(sequence)
                .putShort((short) (record.length - HEADER_BYTES));
    }

    byte[] seal(int type, byte[] content, int length) {
        long sequence = sealedSequence++;
        byte[] record = new byte[OVERHEAD_BYTES + length];
        header(record, type, DTLS_1_2, sequence).putLong(sequence);
        byte[] ad = additionalData(sequence, type, length);
        Objects.requireNonNull(sealer)
                .seal(sequence, ad, 0, ad.length, content, 0, length, record, HEADER_BYTES + NONCE_BYTES);
        return record;
    }

    private byte[] additionalData(long sequence, int type, int length) {
        return additionalData
                .clear()
                .putLong(sequence)
                .put((byte) type)
                .putShort((short) DTLS_1_2)
                .putShort((short) length)
                .array();
    }

    /** Returns whether a record of epoch 1 has been received before, or is too old to decide that. */
    boolean isReplay(long sequence) {
        long age = highest - sequence;
        return age >= Long.SIZE || (age >= 0 && ((replayWindow >>> age) & 1) != 0);
    }

    /** Returns the plaintext of the record between two offsets, or null if it is invalid or not authentic. */
    byte @Nullable [] open(byte[] datagram, int from, int to) {
        int length = to - from - OVERHEAD_BYTES;
        ByteBuffer in = ByteBuffer.wrap(datagram);
        if (opener == null || length < 0 || length > PLAINTEXT_BYTES_MAX || in.getChar(from + 1) != DTLS_1_2) {
            return null;
        }
        long sequence = in.getLong(from + EPOCH_AT);
        long nonce = in.getLong(from + HEADER_BYTES);
        byte[] ad = additionalData(sequence, datagram[from], length);
        byte[] plain = new byte[length];
        int sealedAt = from + HEADER_BYTES + NONCE_BYTES;
        if (opener.open(nonce, ad, 0, ad.length, datagram, sealedAt, to - sealedAt, plain, 0) < 0) {
            return null;
        }
        if (sequence > highest) {
            replayWindow = sequence - highest >= Long.SIZE ? 0 : replayWindow << (sequence - highest);
            highest = sequence;
        }
        replayWindow |= 1L << (highest - sequence);
        return plain;
    }
}
