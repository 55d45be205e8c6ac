package dev.starling.internal.http;

import dev.starling.internal.http.netty.CallerThread;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseDecoder;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The start line and the header fields of an HTTP/1.x request or response (RFC 9112 §2 to §5).
 *
 * @param line the first line
 * @param headers the values by lower-case name, in order of arrival
 */
public record HttpHead(String line, Map<String, List<String>> headers) {
    public static final int LINE_BYTES_MAX = 4096;
    public static final int HEADERS_BYTES_MAX = 8192;
    public static final int HEADERS_MAX = 100;

    /** Reads a head byte by byte, so that whatever follows it stays in the socket. Leaves the timeout set on the socket. */
    public static HttpHead read(Socket socket, Duration timeout) throws IOException, HttpException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        socket.setSoTimeout((int) timeout.toMillis());
        Collector collector = new Collector();
        byte[] one = new byte[1];
        do {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new SocketTimeoutException("no response within " + timeout.toSeconds() + " s");
            }
            if (socket.getInputStream().read(one) < 0) {
                throw new EOFException("the server closed the connection without a complete response");
            }
        } while (!collector.take(Unpooled.wrappedBuffer(one)));
        return CallerThread.call(collector::head);
    }

    /** Returns all values of a header, split at commas and stripped. */
    public List<String> tokens(String name) {
        List<String> tokens = new ArrayList<>();
        for (String value : headers.getOrDefault(name, List.of())) {
            for (String token : value.split(",", -1)) {
                tokens.add(token.strip());
            }
        }
        return tokens;
    }

    /** Tests whether a header contains a token, ignoring case. */
    public boolean has(String name, String token) {
        return tokens(name).stream().anyMatch(token::equalsIgnoreCase);
    }

    /** Returns the value of a header that occurs exactly once, and the empty string otherwise. */
    public String only(String name) {
        List<String> values = headers.getOrDefault(name, List.of());
        return values.size() == 1 ? values.getFirst() : "";
    }

    /**
     * Collects a head from bytes that arrive in any pieces, and has Netty's decoder parse it.
     *
     * <p>The decoder judges only complete lines and accepts obsolete line folding. The collector therefore rejects folding, and
     * it rejects bad line ends and control characters as they arrive, so that a client that speaks TLS or libp2p gets its error at once.
     */
    public static final class Collector {
        private final int lineBytesMax;
        private final int headBytesMax;
        private final int headersBytesMax;
        private final int headersMax;
        private byte[] bytes = new byte[512];
        private int length;
        private int lineLength;
        private boolean isFolded;
        private int emptyLinesAllowed;

        /** Creates a collector with the default limits. */
        public Collector() {
            this(LINE_BYTES_MAX, LINE_BYTES_MAX + HEADERS_BYTES_MAX, HEADERS_MAX);
        }

        Collector(int lineBytesMax, int headBytesMax, int headersMax) {
            this.lineBytesMax = lineBytesMax;
            this.headBytesMax = headBytesMax;
            headersBytesMax = Math.max(HEADERS_BYTES_MAX, headBytesMax - lineBytesMax);
            this.headersMax = headersMax;
        }

        /** Ignores up to this many empty lines before the start line, as a server should (RFC 9112 §2.2). */
        void allowEmptyLines(int count) {
            emptyLinesAllowed = count;
        }

        /**
         * Consumes bytes up to the end of the head and leaves the rest.
         *
         * @return whether the head is complete
         * @throws HttpException if the head exceeds a limit or has a byte that is not allowed
         */
        @SuppressWarnings("exports") // Only this module calls it.
        public boolean take(ByteBuf in) throws HttpException {
            while (in.isReadable()) {
                byte next = in.readByte();
                add(next);
                byte previous = length < 2 ? 0 : bytes[length - 2];
                if (next == '\n') {
                    if (previous != '\r') {
                        throw new HttpException(400, "a line without CR LF at its end");
                    }
                    if (length == 2 && emptyLinesAllowed > 0) {
                        emptyLinesAllowed--;
                        length = 0;
                    } else if (lineLength == 0) {
                        lineLength = length;
                    } else if (length >= 4 && bytes[length - 3] == '\n') {
                        return true;
                    }
                } else if (previous == '\r') {
                    throw new HttpException(400, "a CR that no LF follows");
                } else if (next >= 0 && next < ' ' && next != '\r' && next != '\t') {
                    throw new HttpException(400, "a control character in the head");
                } else if (previous == '\n' && (next == ' ' || next == '\t')) {
                    isFolded = true;
                }
            }
            return false;
        }

        private void add(byte next) throws HttpException {
            if (lineLength == 0 && length == lineBytesMax) {
                throw new HttpException(414, "a first line of more than " + lineBytesMax + " bytes");
            }
            if (lineLength > 0 && (length - lineLength == headersBytesMax || length == headBytesMax)) {
                throw new HttpException(431, "headers of more than " + (length - lineLength) + " bytes");
            }
            if (length == bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * length);
            }
            bytes[length++] = next;
        }

        /** Returns the first byte, or -1 if none has arrived. */
        public int first() {
            return length == 0 ? -1 : bytes[0] & 0xff;
        }

        /** Parses the head, which must be complete. */
        public HttpHead head() throws HttpException {
            HttpMessage message = decode();
            if (message == null || message.decoderResult().isFailure() || isFolded) {
                throw new HttpException(400, "the start line or a header is not valid HTTP");
            }
            if (message.headers().size() > headersMax) {
                throw new HttpException(431, message.headers().size() + " headers, more than " + headersMax);
            }
            Map<String, List<String>> headers = new TreeMap<>();
            for (Map.Entry<String, String> field : message.headers()) {
                headers.computeIfAbsent(field.getKey().toLowerCase(Locale.ROOT), name -> new ArrayList<>())
                        .add(field.getValue());
            }
            return new HttpHead(new String(bytes, 0, lineLength - 2, StandardCharsets.ISO_8859_1), headers);
        }

        private @Nullable HttpMessage decode() {
            boolean isResponse = new String(bytes, 0, 5, StandardCharsets.ISO_8859_1).equals("HTTP/");
            HttpDecoderConfig config = new HttpDecoderConfig()
                    .setMaxInitialLineLength(lineBytesMax)
                    .setMaxHeaderSize(headersBytesMax);
            ByteBuf head = Unpooled.wrappedBuffer(bytes, 0, length);
            if (!isResponse) {
                return new RequestDecoder(config).decode(head);
            }
            EmbeddedChannel decoder = new EmbeddedChannel(new HttpResponseDecoder(config));
            try {
                decoder.writeInbound(head);
                return decoder.readInbound();
            } finally {
                decoder.finishAndReleaseAll();
            }
        }
    }

    /** Decodes one complete head without a channel, whose set-up would take longer than the decoding. It uses only heap buffers. */
    private static final class RequestDecoder extends HttpRequestDecoder {
        RequestDecoder(HttpDecoderConfig config) {
            super(config);
        }

        @Nullable
        HttpMessage decode(ByteBuf head) {
            List<Object> decoded = new ArrayList<>(2);
            try {
                decode(null, head, decoded);
            } catch (Exception invalid) {
                return null;
            }
            return !decoded.isEmpty() && decoded.getFirst() instanceof HttpMessage message ? message : null;
        }
    }
}
