package dev.starling.internal.http.websocket;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * An incremental decoder of WebSocket frames (RFC 6455 §5). It passes data on as it arrives and buffers only a header
 * and a control frame's payload, so long frames need no memory.
 */
public final class FrameDecoder {
    /** The maximum frame length. Frames are not buffered, so this is only a sanity limit. */
    public static final long FRAME_BYTES_MAX = 1L << 30;

    private static final int HEAD_BYTES_MAX = 14;
    private static final int FINAL = 0x80;
    private static final int RESERVED = 0x70;
    private static final int CONTROL = 0x08;
    private static final int MASKED = 0x80;
    private static final byte[] NOTHING = {};

    /** Receives the decoded data. Each read makes at most one call, plus one for the end of a message. */
    public interface Sink {
        /** Receives a non-empty part of a payload. The buffer is valid only during the call. */
        void data(ByteBuffer piece);

        /** Signals the end of a message, which a byte stream ignores. */
        default void end(boolean text) {}

        void ping(byte[] payload);

        /**
         * Receives a Close frame.
         *
         * @param code the status code, or 1005 if the frame had none
         */
        void close(int code, String reason);
    }

    private final boolean masked;
    private final boolean texts;
    private final Sink sink;

    private final byte[] head = new byte[HEAD_BYTES_MAX];
    private int headLength;
    private boolean inPayload;
    private boolean inMessage;
    private boolean inText;
    private boolean closed;
    private long left;
    private int mask;
    private byte[] control = NOTHING;

    /**
     * Creates a decoder for binary messages.
     *
     * @param masked whether the frames come from a client, which masks them
     */
    public FrameDecoder(boolean masked, Sink sink) {
        this(masked, false, sink);
    }

    /**
     * Creates a decoder.
     *
     * @param texts whether text messages are allowed
     */
    public FrameDecoder(boolean masked, boolean texts, Sink sink) {
        this.masked = masked;
        this.texts = texts;
        this.sink = sink;
    }

    /**
     * Consumes the rest of a header or the available part of a payload. The caller repeats this until the buffer is
     * empty. Bytes after a Close frame are discarded.
     *
     * @param in the input, which is unmasked in place
     */
    public void read(ByteBuffer in) throws FrameException {
        if (closed) {
            in.position(in.limit());
        } else if (!inPayload) {
            readHead(in);
        } else if (isControl()) {
            readControl(in);
        } else {
            readData(in);
        }
    }

    private void readHead(ByteBuffer in) throws FrameException {
        while (in.hasRemaining() && headLength < headNeeded()) {
            head[headLength++] = in.get();
            if (headLength == 2) {
                checkStart();
            }
        }
        if (headLength < headNeeded()) {
            return;
        }
        left = payloadLength();
        mask = 0;
        for (int i = headLength - (masked ? 4 : 0); i < headLength; i++) {
            mask = (mask << 8) | (head[i] & 0xff);
        }
        inPayload = true;
        if (!isControl()) {
            inText = (head[0] & 0x0f) == FrameEncoder.CONTINUATION ? inText : (head[0] & 0x0f) == FrameEncoder.TEXT;
            inMessage = (head[0] & FINAL) == 0;
        } else if (left > 0) {
            control = new byte[(int) left];
        }
        if (left == 0) {
            complete();
        }
    }

    private int headNeeded() {
        if (headLength < 2) {
            return 2;
        }
        int code = head[1] & 0x7f;
        return 2 + (code == 126 ? 2 : code == 127 ? 8 : 0) + (masked ? 4 : 0);
    }

    private void checkStart() throws FrameException {
        int opcode = head[0] & 0x0f;
        require((head[0] & RESERVED) == 0, "a reserved bit is set, and no extension was agreed");
        require(
                (head[1] & MASKED) != 0 == masked,
                masked ? "a client's frame is not masked" : "a server's frame is masked");
        switch (opcode) {
            case FrameEncoder.CONTINUATION -> require(inMessage, "a continuation without a message");
            case FrameEncoder.BINARY -> require(!inMessage, "a message inside a message");
            case FrameEncoder.TEXT -> {
                if (!texts) {
                    throw new FrameException(
                            FrameException.UNSUPPORTED_DATA, "a text message; libp2p sends binary ones");
                }
                require(!inMessage, "a message inside a message");
            }
            case FrameEncoder.CLOSE, FrameEncoder.PING, FrameEncoder.PONG -> {
                require((head[0] & FINAL) != 0, "a control frame in fragments");
                require((head[1] & 0x7f) <= FrameEncoder.CONTROL_BYTES_MAX, "a control frame of more than 125 bytes");
            }
            default -> require(false, "unknown opcode " + opcode);
        }
    }

    private long payloadLength() throws FrameException {
        int code = head[1] & 0x7f;
        int extended = code == 126 ? 2 : code == 127 ? 8 : 0;
        if (extended == 0) {
            return code;
        }
        long length = 0;
        for (int i = 2; i < 2 + extended; i++) {
            length = (length << 8) | (head[i] & 0xff);
        }
        require(length >= 0, "a length with its uppermost bit set");
        require(length > (extended == 2 ? 125 : 0xffff), "a length " + length + " in more bytes than it needs");
        if (length > FRAME_BYTES_MAX) {
            throw new FrameException(
                    FrameException.TOO_BIG, "a frame of " + length + " bytes, more than " + FRAME_BYTES_MAX);
        }
        return length;
    }

    private boolean isControl() {
        return (head[0] & CONTROL) != 0;
    }

    private void readData(ByteBuffer in) {
        int length = (int) Math.min(left, in.remaining());
        if (length == 0) {
            return;
        }
        ByteBuffer piece = in.slice(in.position(), length);
        if (masked) {
            FrameEncoder.xor(piece, mask);
            mask = Integer.rotateLeft(mask, 8 * (length & 3));
        }
        in.position(in.position() + length);
        left -= length;
        boolean complete = left == 0 && !inMessage;
        if (left == 0) {
            next();
        }
        sink.data(piece);
        if (complete) {
            sink.end(inText);
        }
    }

    private void readControl(ByteBuffer in) throws FrameException {
        int length = (int) Math.min(left, in.remaining());
        in.get(control, control.length - (int) left, length);
        left -= length;
        if (left == 0) {
            complete();
        }
    }

    private void next() {
        inPayload = false;
        headLength = 0;
    }

    /** Completes a control frame or an empty frame. */
    private void complete() throws FrameException {
        int opcode = head[0] & 0x0f;
        byte[] payload = control;
        control = NOTHING;
        next();
        if (masked) {
            FrameEncoder.xor(ByteBuffer.wrap(payload), mask);
        }
        if (opcode == FrameEncoder.PING) {
            sink.ping(payload);
        } else if (opcode == FrameEncoder.CLOSE) {
            closed = true;
            close(payload);
        } else if (opcode < CONTROL && !inMessage) {
            sink.end(inText);
        }
    }

    private void close(byte[] payload) throws FrameException {
        if (payload.length == 0) {
            sink.close(1005, "");
            return;
        }
        require(payload.length > 1, "a Close with half a code");
        int code = ((payload[0] & 0xff) << 8) | (payload[1] & 0xff);
        boolean valid = (code >= 1000 && code <= 1014 && code != 1004 && code != 1005 && code != 1006)
                || (code >= 3000 && code <= 4999);
        require(valid, "a Close with code " + code);
        sink.close(code, text(ByteBuffer.wrap(payload, 2, payload.length - 2)));
    }

    /** Decodes a text message or a close reason. Invalid UTF-8 must fail the connection (RFC 6455 §8.1). */
    static String text(ByteBuffer bytes) throws FrameException {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException invalid) {
            throw new FrameException(FrameException.INVALID_DATA, "the text is not valid UTF-8");
        }
    }

    private static void require(boolean condition, String message) throws FrameException {
        if (!condition) {
            throw new FrameException(FrameException.PROTOCOL_ERROR, message);
        }
    }
}
