package dev.starling.internal.libp2p.security;

import dev.starling.core.Env;
import dev.starling.core.LayerOutput;
import dev.starling.internal.core.crypto.AesGcm;
import dev.starling.internal.libp2p.security.handshake.TlsAlert;
import dev.starling.internal.libp2p.security.handshake.TlsHandshakeMessages;
import dev.starling.internal.libp2p.security.handshake.TlsHello;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of the TLS record layer (RFC 8446 §5). Handshake messages are collected until the keys change or the
 * flight is complete, so that a flight is sent as one output. One buffer is reused for all records.
 */
final class TlsRecordWriter {
    static final int HEADER_BYTES = 5;
    /** The maximum plaintext size of a record. */
    static final int PLAINTEXT_BYTES_MAX = 1 << 14;

    /**
     * The number of records that are passed to an adjacent layer together. This cuts the calls to a quarter, and
     * matches the size of one Noise frame.
     */
    static final int RECORDS_AT_ONCE = 4;

    static final int CHANGE_CIPHER_SPEC = 20;
    static final int ALERT = 21;
    static final int HANDSHAKE = 22;
    static final int APPLICATION_DATA = 23;

    /** The bytes that encryption appends to the plaintext: the content type and the tag. */
    private static final int OVERHEAD_BYTES = 1 + AesGcm.TAG_BYTES;

    private static final int FATAL = 2;
    private static final int WARNING = 1;
    private static final int CAPACITY_BYTES_MIN = 256;
    private static final byte[] KEY_UPDATE = {TlsHandshakeMessages.KEY_UPDATE, 0, 0, 1, 0};
    /** The buffer is retained between outputs only if it is larger than this. */
    private static final int RETAINED_BYTES_MIN = 4096;

    private static final byte[] NOTHING = {};
    private static final ByteBuffer EMPTY_VIEW = ByteBuffer.wrap(NOTHING);

    private final long recordsPerKeyMax;
    /** The pending messages of the current handshake flight, or null. */
    private @Nullable ByteArrayOutputStream messages;

    private @Nullable TlsTrafficKeys keys;
    private byte[] out = NOTHING;
    private ByteBuffer view = EMPTY_VIEW;
    private int length;

    TlsRecordWriter(long recordsPerKeyMax) {
        this.recordsPerKeyMax = recordsPerKeyMax;
    }

    /** Adds a handshake message to the current flight. */
    void message(byte[] message) {
        if (messages == null) {
            messages = new ByteArrayOutputStream();
        }
        messages.writeBytes(message);
    }

    /** Uses the given keys for all further records. */
    void setKeys(TlsTrafficKeys next) {
        flushFlight();
        keys = next;
    }

    private void flushFlight() {
        if (messages == null) {
            return;
        }
        byte[] all = messages.toByteArray();
        messages = null;
        for (int at = 0; at < all.length; at += PLAINTEXT_BYTES_MAX) {
            record(HANDSHAKE, ByteBuffer.wrap(all, at, Math.min(PLAINTEXT_BYTES_MAX, all.length - at)));
        }
    }

    /** Passes the buffered records down. */
    void flush(Env<? super LayerOutput<Secured>> env) {
        flushFlight();
        if (length > 0) {
            view.clear().order(ByteOrder.BIG_ENDIAN).limit(length);
            length = 0;
            env.out(new LayerOutput.Down<>(view));
            if (out.length <= RETAINED_BYTES_MIN) {
                dropBuffer();
            }
        }
    }

    /** Sends all of {@code data}, in records of the maximum size. */
    void data(ByteBuffer data, Env<? super LayerOutput<Secured>> env) {
        int limit = data.limit();
        for (int records = 1; data.hasRemaining(); records++) {
            updateKeyIfExhausted();
            data.limit(data.position() + Math.min(PLAINTEXT_BYTES_MAX, data.remaining()));
            record(APPLICATION_DATA, data);
            data.limit(limit);
            if (records % RECORDS_AT_ONCE == 0 || !data.hasRemaining()) {
                flush(env);
            }
        }
    }

    /** Sends an alert. */
    void alert(TlsAlert alert, Env<? super LayerOutput<Secured>> env) {
        // The level is only a formality, because a TLS 1.3 receiver acts on the description alone (RFC 8446 §6).
        int level = alert == TlsAlert.CLOSE_NOTIFY ? WARNING : FATAL;
        flushFlight();
        record(ALERT, ByteBuffer.wrap(new byte[] {(byte) level, (byte) alert.number}));
        flush(env);
    }

    /** Sends a KeyUpdate and switches to the next keys. */
    void updateKey() {
        TlsTrafficKeys current = keys;
        if (current == null) {
            throw new IllegalStateException("cannot update the keys before any are set");
        }
        record(HANDSHAKE, ByteBuffer.wrap(KEY_UPDATE));
        keys = current.next();
    }

    private void updateKeyIfExhausted() {
        if (keys != null && keys.records() >= recordsPerKeyMax) {
            updateKey();
        }
    }

    /** Appends one record that contains all of {@code plaintext}. */
    void record(int type, ByteBuffer plaintext) {
        int bytes = plaintext.remaining();
        ensureCapacity(HEADER_BYTES + bytes + OVERHEAD_BYTES);
        int at = length;
        plaintext.get(out, at + HEADER_BYTES, bytes);
        TlsTrafficKeys current = keys;
        if (current == null) {
            header(at, type, bytes);
            length = at + HEADER_BYTES + bytes;
            return;
        }
        out[at + HEADER_BYTES + bytes] = (byte) type;
        header(at, APPLICATION_DATA, bytes + OVERHEAD_BYTES);
        current.seal(out, at, HEADER_BYTES, bytes + 1);
        length = at + HEADER_BYTES + bytes + OVERHEAD_BYTES;
    }

    private void header(int at, int type, int bytes) {
        out[at] = (byte) type;
        out[at + 1] = (byte) (TlsHello.TLS_1_2 >> 8);
        out[at + 2] = (byte) TlsHello.TLS_1_2;
        out[at + 3] = (byte) (bytes >> 8);
        out[at + 4] = (byte) bytes;
    }

    /** Grows the buffer on demand, so that a connection with small records needs little memory. */
    private void ensureCapacity(int bytes) {
        int needed = length + bytes;
        if (out.length < needed) {
            int doubled =
                    Math.min(2 * out.length, RECORDS_AT_ONCE * (HEADER_BYTES + PLAINTEXT_BYTES_MAX + OVERHEAD_BYTES));
            out = Arrays.copyOf(out, Math.max(CAPACITY_BYTES_MIN, Math.max(needed, doubled)));
            view = ByteBuffer.wrap(out);
        }
    }

    /** Releases the buffer and the cipher, which are recreated on demand. No records may be pending. */
    void releaseBuffers() {
        dropBuffer();
        if (keys != null) {
            keys.releaseCipher();
        }
    }

    private void dropBuffer() {
        out = NOTHING;
        view = EMPTY_VIEW;
    }

    /** Returns the size of the buffer. */
    int capacity() {
        return out.length;
    }
}
