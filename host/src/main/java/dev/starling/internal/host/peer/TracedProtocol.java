package dev.starling.internal.host.peer;

import dev.starling.core.TraceContext;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.VarintDecoder;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The tracing wrapper protocol (docs/protocol/tracing.md §2). A header of two lines, each prefixed with its length as a
 * varint, precedes the bytes of the wrapped protocol. The header has no response.
 */
final class TracedProtocol {
    static final String ID = "/starling/traced/1.0.0";

    private static final int LINE_BYTES_MAX = 1024;

    /** Every permitted length fits into two bytes. */
    private static final int PREFIX_BYTES_MAX = 2;

    /** The content of the header. */
    record Header(TraceContext context, String protocol) {}

    private TracedProtocol() {}

    static byte[] encodeHeader(TraceContext context, String protocol) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        line(out, context.traceparent());
        line(out, protocol);
        return out.toByteArray();
    }

    private static void line(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeBytes(Varint.encode(bytes.length));
        out.writeBytes(bytes);
    }

    /**
     * Reads the header.
     *
     * @throws PeerException with {@code PROTOCOL} if it is malformed
     */
    static Header read(Stream stream) {
        String parent = line(stream);
        String protocol = line(stream);
        return TraceContext.parse(parent)
                .map(context -> new Header(context, protocol))
                .orElseThrow(
                        () -> protocolError("the stream's trace header is not a valid W3C traceparent: " + parent));
    }

    private static String line(Stream stream) {
        VarintDecoder prefix = VarintDecoder.minimal(PREFIX_BYTES_MAX);
        try {
            do {
                prefix.add(stream.readExactly(1)[0]);
            } while (prefix.isIncomplete());
        } catch (IllegalArgumentException malformed) {
            throw invalidLength();
        }
        if (prefix.value() > LINE_BYTES_MAX) {
            throw invalidLength();
        }
        return new String(stream.readExactly((int) prefix.value()), StandardCharsets.UTF_8);
    }

    private static PeerException invalidLength() {
        return protocolError(
                "a header line must have at most " + LINE_BYTES_MAX + " bytes and a minimal length prefix");
    }

    private static PeerException protocolError(String what) {
        return new PeerException(PeerException.Code.PROTOCOL, ID + ": " + what);
    }
}
