package dev.starling.internal.libp2p.security;

import dev.starling.internal.libp2p.security.handshake.SecureChannelException;
import dev.starling.internal.libp2p.security.handshake.TlsAlert;
import dev.starling.internal.libp2p.security.handshake.TlsException;
import dev.starling.internal.libp2p.security.handshake.TlsHandshakeMessages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** The receiving half of the TLS record layer (RFC 8446 §5). It decrypts records and reassembles handshake messages. */
final class TlsRecordReader {
    /** The maximum size of a received record: 2^14 bytes of plaintext, plus 256 for content type, padding and tag. */
    static final int RECORD_BYTES_MAX = TlsRecordWriter.PLAINTEXT_BYTES_MAX + 256;

    private static final int GATHERED_BYTES_MAX = TlsRecordWriter.RECORDS_AT_ONCE * RECORD_BYTES_MAX;
    /** Records up to this size get an array of their own, so that an idle connection holds only one small array. */
    private static final int SMALL_BYTES = 4096;
    /** The number of consecutive small records after which the large array is released. */
    private static final int SMALL_RECORDS_MAX = 8;

    private static final byte[] NOTHING = {};

    private final FrameReader frames = FrameReader.withHeaders(TlsRecordWriter.HEADER_BYTES);
    private final TlsHandshakeMessages messages;
    private @Nullable TlsTrafficKeys keys;
    private byte[] in = NOTHING;
    private ByteBuffer view = ByteBuffer.wrap(in);
    /**
     * The amount of application data at the start of {@link #in} that has not been passed up yet. The current record
     * follows it.
     */
    private int gathered;

    private int from;
    private int length;
    private int consecutiveSmall;

    TlsRecordReader(int messageBytesMax) {
        messages = new TlsHandshakeMessages(messageBytesMax);
    }

    /** Uses the given keys for all further records. A handshake message must not span the key change. */
    void setKeys(TlsTrafficKeys next) throws TlsException {
        if (messages.midMessage()) {
            throw TlsException.unexpected("a handshake message spans a key change");
        }
        keys = next;
    }

    /** Switches to the next keys after the remote peer's KeyUpdate. */
    void keyUpdated() throws TlsException {
        TlsTrafficKeys current = keys;
        if (current == null) {
            throw new IllegalStateException("cannot update the keys before any are set");
        }
        setKeys(current.next());
    }

    /** Advances to the next record. Returns false if {@code data} has been consumed and more bytes are needed. */
    boolean next(ByteBuffer data) throws SecureChannelException {
        return frames.next(data, 0, RECORD_BYTES_MAX);
    }

    /** Returns the content type in the record's header. */
    int headerType() {
        return frames.array()[frames.from() - TlsRecordWriter.HEADER_BYTES] & 0xff;
    }

    /** Returns the size of the record including its header. */
    int recordBytes() {
        return TlsRecordWriter.HEADER_BYTES + frames.length();
    }

    /** Returns whether this is the change_cipher_spec record of middlebox compatibility mode (RFC 8446 §5). */
    boolean isCompatibilityRecord() {
        return headerType() == TlsRecordWriter.CHANGE_CIPHER_SPEC
                && frames.length() == 1
                && frames.array()[frames.from()] == 1;
    }

    /**
     * Decrypts the record if keys are set, and returns its content type. {@link #plaintext} then returns the content.
     *
     * @param alertsInClear whether unencrypted alerts are accepted. This applies during the handshake, where the remote
     *     peer may fail before it has keys. An attacker who can forge an alert then could equally cut the connection.
     *     Later, a forged alert must have no effect, least of all as close_notify
     */
    int open(boolean alertsInClear) throws TlsException {
        int type = headerType();
        TlsTrafficKeys current = keys;
        ensureCapacity(frames.length());
        from = gathered;
        if (current == null || (alertsInClear && type == TlsRecordWriter.ALERT && frames.length() == 2)) {
            length = frames.length();
            System.arraycopy(frames.array(), frames.from(), in, from, length);
            return checked(type);
        }
        if (type != TlsRecordWriter.APPLICATION_DATA) {
            throw TlsException.unexpected("received an unencrypted record of type " + type);
        }
        int opened =
                current.open(frames.array(), TlsRecordWriter.HEADER_BYTES, frames.from(), frames.length(), in, from);
        if (opened < 0) {
            throw new TlsException(
                    TlsAlert.BAD_RECORD_MAC,
                    "bad-mac",
                    "record " + (current.records() - 1) + " of " + frames.length() + " bytes failed authentication");
        }
        return innerType(opened);
    }

    /** Returns the inner content type, which follows the content and may be padded with zeros (RFC 8446 §5.2). */
    private int innerType(int opened) throws TlsException {
        int last = from + opened - 1;
        while (last >= from && in[last] == 0) {
            last--;
        }
        if (last < from) {
            throw TlsException.unexpected("received a TLS record that contains only padding");
        }
        length = last - from;
        return checked(in[last] & 0xff);
    }

    private int checked(int type) throws TlsException {
        if (length > TlsRecordWriter.PLAINTEXT_BYTES_MAX) {
            throw new TlsException(
                    TlsAlert.RECORD_OVERFLOW,
                    "frame-too-long",
                    "the TLS record's plaintext of " + length + " bytes is too long");
        }
        boolean handshake = type == TlsRecordWriter.HANDSHAKE;
        if (messages.midMessage() && !handshake) {
            throw TlsException.unexpected("received a TLS record of type " + type + " inside a handshake message");
        }
        if (length == 0 && type != TlsRecordWriter.APPLICATION_DATA) {
            throw TlsException.unexpected("received an empty record of type " + type);
        }
        if (handshake) {
            messages.add(in, from, length);
        }
        return type;
    }

    /** Returns the content of the record. The buffer is valid until the next record. */
    ByteBuffer plaintext() {
        return viewOf(from, length);
    }

    /** Appends the record's content to the gathered application data. Returns false if the record is empty. */
    boolean gather() {
        gathered += length;
        return length > 0;
    }

    /** Returns whether the current record fits into the buffer after the gathered data. */
    boolean hasRoom() {
        return gathered + frames.length() <= GATHERED_BYTES_MAX;
    }

    boolean hasGathered() {
        return gathered > 0;
    }

    /** Removes and returns the gathered data. The buffer is valid until the next record is decrypted. */
    ByteBuffer takeGathered() {
        int bytes = gathered;
        gathered = 0;
        return viewOf(0, bytes);
    }

    private ByteBuffer viewOf(int at, int bytes) {
        return view.clear().order(ByteOrder.BIG_ENDIAN).limit(at + bytes).position(at);
    }

    /** Returns the next complete handshake message, or null. */
    byte @Nullable [] message() throws TlsException {
        return messages.next();
    }

    /** Sizes the buffer according to the recent records. */
    private void ensureCapacity(int recordBytes) {
        int bytes = gathered + recordBytes;
        consecutiveSmall = bytes <= SMALL_BYTES ? consecutiveSmall + 1 : 0;
        boolean large = in.length > SMALL_BYTES && consecutiveSmall <= SMALL_RECORDS_MAX;
        if (large && in.length >= bytes) {
            return;
        }
        int doubled = bytes <= SMALL_BYTES ? 0 : Math.min(2 * in.length, GATHERED_BYTES_MAX);
        byte[] larger = new byte[Math.max(bytes, doubled)];
        System.arraycopy(in, 0, larger, 0, gathered);
        in = larger;
        view = ByteBuffer.wrap(in);
    }

    /** Releases the buffers and the cipher, which are recreated on demand. */
    void releaseBuffers() {
        frames.releaseBuffer();
        in = NOTHING;
        view = ByteBuffer.wrap(in);
        if (keys != null) {
            keys.releaseCipher();
        }
    }

    /** Returns the total size of the buffers. */
    int capacity() {
        return frames.capacity() + in.length;
    }
}
