package dev.starling.rpc;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntConsumer;

/** The wire format of docs/protocol/rpc.md: a message is a header frame and a payload frame. */
final class RpcFrames {
    static final int HEADER_BYTES_MAX = 8192;

    private static final int TIMEOUT_MS = 1;
    private static final int ERROR_CODE = 2;
    private static final int ERROR_MESSAGE = 3;
    private static final int PIECE_BYTES = 16 << 10;

    private RpcFrames() {}

    static void writeRequest(Stream stream, Duration timeout, byte[] payload) {
        write(stream, requestHeader(timeout), payload);
    }

    static boolean isShort(byte[] payload) {
        return payload.length <= PIECE_BYTES;
    }

    /** Encodes a request whose payload {@linkplain #isShort is short}. */
    static byte[] shortRequest(Duration timeout, byte[] payload) {
        return firstPiece(requestHeader(timeout), payload);
    }

    /** The timeout is rounded up, so that the server's deadline is never before the caller's. */
    private static ProtoWriter requestHeader(Duration timeout) {
        return new ProtoWriter()
                .varint(TIMEOUT_MS, Math.max(1, timeout.plusNanos(999_999).toMillis()));
    }

    static void writeResponse(Stream stream, byte[] payload) {
        write(stream, new ProtoWriter(), payload);
    }

    static void writeError(Stream stream, RpcException error) {
        ProtoWriter header = new ProtoWriter()
                .text(ERROR_CODE, error.code())
                .text(ERROR_MESSAGE, String.valueOf(error.getMessage()));
        write(stream, header, new byte[0]);
    }

    private static void write(Stream stream, ProtoWriter header, byte[] payload) {
        // A short message is a single write, and therefore a single packet.
        stream.write(firstPiece(header, payload));
        if (!isShort(payload)) {
            stream.write(payload, PIECE_BYTES, payload.length - PIECE_BYTES);
        }
    }

    private static byte[] firstPiece(ProtoWriter header, byte[] payload) {
        int bytes = Math.min(payload.length, PIECE_BYTES);
        byte[] headerPrefix = Varint.encode(header.length());
        byte[] payloadPrefix = Varint.encode(payload.length);
        return ByteBuffer.allocate(headerPrefix.length + header.length() + payloadPrefix.length + bytes)
                .put(headerPrefix)
                .put(header.toArray())
                .put(payloadPrefix)
                .put(payload, 0, bytes)
                .array();
    }

    /** Reads the header of a request and returns the caller's timeout. */
    static Duration readRequestHeader(Stream stream) {
        ProtoReader header = ProtoReader.of(readFrame(stream, "request header", HEADER_BYTES_MAX));
        long timeoutMs = 0;
        try {
            while (header.next()) {
                if (header.field() == TIMEOUT_MS) {
                    timeoutMs = header.varint();
                }
            }
        } catch (IllegalArgumentException e) {
            throw malformed(stream, "request header", e);
        }
        // Numbers above 2^63 - 1 are negative here.
        return timeoutMs <= 0 ? Deadline.FOREVER : Duration.ofMillis(timeoutMs);
    }

    /**
     * Reads the header of a response.
     *
     * @throws RpcException if the response is an error
     */
    static void readResponseHeader(Stream stream) {
        ProtoReader header = ProtoReader.of(readFrame(stream, "response header", HEADER_BYTES_MAX));
        String code = "";
        String message = "";
        try {
            while (header.next()) {
                switch (header.field()) {
                    case ERROR_CODE -> code = header.text(RpcException.CODE_CHARS_MAX);
                    case ERROR_MESSAGE -> message = header.text(HEADER_BYTES_MAX);
                    default -> header.skip();
                }
            }
            if (!code.isEmpty()) {
                throw new RpcException(code, message, true);
            }
        } catch (IllegalArgumentException e) {
            throw malformed(stream, "response header", e);
        }
    }

    /**
     * Reads a frame. Memory is allocated as the bytes arrive, not when their number is announced.
     *
     * @throws PeerException with {@code TOO_LARGE}, {@code PROTOCOL} or the codes of {@link Stream#readExactly}
     */
    static byte[] readFrame(Stream stream, String name, int bytesMax) {
        return readFrame(stream, name, bytesMax, bytes -> {});
    }

    /** Reads a frame, and reports its size so far after each piece. The callback may throw to refuse the rest. */
    static byte[] readFrame(Stream stream, String name, int bytesMax, IntConsumer grown) {
        long length = readLength(stream, name);
        if (length > bytesMax) {
            throw tooLarge(name, stream.protocol(), length, bytesMax);
        }
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        while (frame.size() < length) {
            frame.writeBytes(stream.readExactly((int) Math.min(PIECE_BYTES, length - frame.size())));
            grown.accept(frame.size());
        }
        return frame.toByteArray();
    }

    private static long readLength(Stream stream, String name) {
        byte[] prefix = new byte[Varint.BYTES_MAX];
        long length = Varint.INCOMPLETE;
        for (int count = 0; length == Varint.INCOMPLETE; count++) {
            if (stream.read(prefix, count, 1) < 0) {
                throw new PeerException(
                        PeerException.Code.RESET, "the stream for " + stream.protocol() + " ended before the " + name);
            }
            try {
                length = Varint.tryDecode(prefix, 0, count + 1);
            } catch (IllegalArgumentException e) {
                throw malformed(stream, name, e);
            }
        }
        return length;
    }

    static PeerException tooLarge(String name, String protocol, long bytes, int bytesMax) {
        return new PeerException(
                PeerException.Code.TOO_LARGE,
                "the " + name + " of " + protocol + " has " + bytes + " bytes, but the limit is " + bytesMax);
    }

    private static PeerException malformed(Stream stream, String name, IllegalArgumentException cause) {
        return new PeerException(
                PeerException.Code.PROTOCOL,
                "the " + name + " of " + stream.protocol() + " is malformed: " + cause.getMessage(),
                cause);
    }
}
