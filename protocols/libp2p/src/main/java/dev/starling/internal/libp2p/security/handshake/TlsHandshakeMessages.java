package dev.starling.internal.libp2p.security.handshake;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles handshake messages from records, which may contain fragments of one or several messages (RFC 8446 §5.1).
 * It also defines the message types.
 */
public final class TlsHandshakeMessages {
    public static final int CLIENT_HELLO = 1;
    public static final int SERVER_HELLO = 2;
    public static final int NEW_SESSION_TICKET = 4;
    public static final int ENCRYPTED_EXTENSIONS = 8;
    public static final int CERTIFICATE = 11;
    public static final int CERTIFICATE_REQUEST = 13;
    public static final int CERTIFICATE_VERIFY = 15;
    public static final int FINISHED = 20;
    public static final int KEY_UPDATE = 24;
    /** The type that replaces the first ClientHello in the transcript after a HelloRetryRequest (RFC 8446 §4.4.1). */
    static final int MESSAGE_HASH = 254;

    /** The size of a message header, which holds the type and the length. */
    static final int HEADER_BYTES = 4;

    private static final byte[] NOTHING = {};

    private final int messageBytesMax;
    private byte[] buffer = NOTHING;
    private int from;
    private int buffered;

    public TlsHandshakeMessages(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    /** Appends the content of a record. */
    public void add(byte[] data, int at, int length) {
        byte[] joined = new byte[buffered + length];
        System.arraycopy(buffer, from, joined, 0, buffered);
        System.arraycopy(data, at, joined, buffered, length);
        buffer = joined;
        from = 0;
        buffered += length;
    }

    /** Returns the next complete message including its header, or null if more bytes are needed. */
    public byte @Nullable [] next() throws TlsException {
        if (buffered < HEADER_BYTES) {
            return null;
        }
        int length = (buffer[from + 1] & 0xff) << 16 | (buffer[from + 2] & 0xff) << 8 | (buffer[from + 3] & 0xff);
        if (length > messageBytesMax) {
            throw new TlsException(
                    TlsAlert.ILLEGAL_PARAMETER,
                    "handshake-too-long",
                    "the handshake message has " + length + " bytes; the limit is " + messageBytesMax);
        }
        int end = from + HEADER_BYTES + length;
        if (buffered < HEADER_BYTES + length) {
            return null;
        }
        byte[] message = Arrays.copyOfRange(buffer, from, end);
        buffered -= message.length;
        from = end;
        if (buffered == 0) {
            buffer = NOTHING;
            from = 0;
        }
        return message;
    }

    /**
     * Returns whether an incomplete message has been received. In that state, other record types and key changes are
     * forbidden.
     */
    public boolean midMessage() {
        return buffered > 0;
    }
}
