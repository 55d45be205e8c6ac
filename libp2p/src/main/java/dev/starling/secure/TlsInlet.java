package dev.starling.secure;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** The receiving half of the TLS record layer (RFC 8446 §5). It decrypts records and reassembles handshake messages. */
final class TlsInlet {
    /** The maximum size of a received record: 2^14 bytes of plaintext, plus 256 for content type, padding and tag. */
    static final int RECORD_BYTES_MAX = TlsOutlet.PLAINTEXT_BYTES_MAX + 256;

    private static final int GATHERED_BYTES_MAX = TlsOutlet.RECORDS_AT_ONCE * RECORD_BYTES_MAX;
    /** Records up to this size get an array of their own, so that an idle connection holds only one small array. */
    private static final int SMALL_BYTES = 4096;
    /** The number of consecutive small records after which the large array is released. */
    private static final int SMALL_IN_TURN = 8;

    private static final byte[] NOTHING = {};

    private final FrameReader frames = FrameReader.withHeaders(TlsOutlet.HEADER_BYTES);
    private final TlsMessages messages;
    private @Nullable TlsKeys keys;
    private byte[] in = NOTHING;
    private ByteBuffer lent = ByteBuffer.wrap(in);
    /**
     * The amount of application data at the start of {@link #in} that has not been passed up yet. The current record
     * follows it.
     */
    private int gathered;

    private int from;
    private int length;
    private int smallInTurn;

    TlsInlet(int messageBytesMax) {
        messages = new TlsMessages(messageBytesMax);
    }

    /** Uses the given keys for all further records. A handshake message must not span the key change. */
    void openWith(TlsKeys next) throws TlsFailure {
        if (messages.midMessage()) {
            throw TlsFailure.unexpected("a handshake message spans a key change");
        }
        keys = next;
    }

    /** Switches to the next keys after the remote peer's KeyUpdate. */
    void keyUpdated() throws TlsFailure {
        TlsKeys present = keys;
        if (present == null) {
            throw new IllegalStateException("cannot update the keys before any are set");
        }
        openWith(present.next());
    }

    /** Advances to the next record. Returns false if {@code data} has been consumed and more bytes are needed. */
    boolean next(ByteBuffer data) throws ChannelFailure {
        return frames.next(data, 0, RECORD_BYTES_MAX);
    }

    /** Returns the content type in the record's header. */
    int headerType() {
        return frames.array()[frames.from() - TlsOutlet.HEADER_BYTES] & 0xff;
    }

    /** Returns the size of the record including its header. */
    int recordBytes() {
        return TlsOutlet.HEADER_BYTES + frames.length();
    }

    /** Returns whether this is the change_cipher_spec record of middlebox compatibility mode (RFC 8446 §5). */
    boolean isCompatibilityRecord() {
        return headerType() == TlsOutlet.CHANGE_CIPHER_SPEC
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
    int open(boolean alertsInClear) throws TlsFailure {
        int type = headerType();
        TlsKeys present = keys;
        makeRoom(frames.length());
        from = gathered;
        if (present == null || (alertsInClear && type == TlsOutlet.ALERT && frames.length() == 2)) {
            length = frames.length();
            System.arraycopy(frames.array(), frames.from(), in, from, length);
            return checked(type);
        }
        if (type != TlsOutlet.APPLICATION_DATA) {
            throw TlsFailure.unexpected("received an unencrypted record of type " + type);
        }
        int opened = present.open(frames.array(), TlsOutlet.HEADER_BYTES, frames.from(), frames.length(), in, from);
        if (opened < 0) {
            throw new TlsFailure(
                    TlsAlert.BAD_RECORD_MAC,
                    "bad-mac",
                    "record " + (present.records() - 1) + " of " + frames.length() + " bytes failed authentication");
        }
        return innerType(opened);
    }

    /** Returns the inner content type, which follows the content and may be padded with zeros (RFC 8446 §5.2). */
    private int innerType(int opened) throws TlsFailure {
        int last = from + opened - 1;
        while (last >= from && in[last] == 0) {
            last--;
        }
        if (last < from) {
            throw TlsFailure.unexpected("received a record that contains only padding");
        }
        length = last - from;
        return checked(in[last] & 0xff);
    }

    private int checked(int type) throws TlsFailure {
        if (length > TlsOutlet.PLAINTEXT_BYTES_MAX) {
            throw new TlsFailure(
                    TlsAlert.RECORD_OVERFLOW,
                    "frame-too-long",
                    "the record's plaintext of " + length + " bytes is too long");
        }
        boolean handshake = type == TlsOutlet.HANDSHAKE;
        if (messages.midMessage() && !handshake) {
            throw TlsFailure.unexpected("received a record of type " + type + " inside a handshake message");
        }
        if (length == 0 && type != TlsOutlet.APPLICATION_DATA) {
            throw TlsFailure.unexpected("received an empty record of type " + type);
        }
        if (handshake) {
            messages.add(in, from, length);
        }
        return type;
    }

    /** Returns the content of the record. The buffer is valid until the next record. */
    ByteBuffer plaintext() {
        return lend(from, length);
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
        return lend(0, bytes);
    }

    private ByteBuffer lend(int at, int bytes) {
        return lent.clear().order(ByteOrder.BIG_ENDIAN).limit(at + bytes).position(at);
    }

    /** Returns the next complete handshake message, or null. */
    byte @Nullable [] message() throws TlsFailure {
        return messages.next();
    }

    /** Returns whether an incomplete record or handshake message has been received. */
    boolean midway() {
        return frames.midFrame() || messages.midMessage();
    }

    /** Sizes the buffer according to the recent records. */
    private void makeRoom(int recordBytes) {
        int bytes = gathered + recordBytes;
        smallInTurn = bytes <= SMALL_BYTES ? smallInTurn + 1 : 0;
        boolean large = in.length > SMALL_BYTES && smallInTurn <= SMALL_IN_TURN;
        if (large && in.length >= bytes) {
            return;
        }
        int doubled = bytes <= SMALL_BYTES ? 0 : Math.min(2 * in.length, GATHERED_BYTES_MAX);
        byte[] larger = new byte[Math.max(bytes, doubled)];
        System.arraycopy(in, 0, larger, 0, gathered);
        in = larger;
        lent = ByteBuffer.wrap(in);
    }

    /** Releases the buffers and the cipher, which are recreated on demand. */
    void rest() {
        frames.rest();
        in = NOTHING;
        lent = ByteBuffer.wrap(in);
        if (keys != null) {
            keys.rest();
        }
    }

    /** Returns the total size of the buffers. */
    int capacity() {
        return frames.capacity() + in.length;
    }
}
