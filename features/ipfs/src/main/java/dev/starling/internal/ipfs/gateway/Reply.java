package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.http.ByteRange;
import dev.starling.internal.http.HttpExchange;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The HTTP side of one response: its headers, validators, ranges and framing. */
final class Reply {
    /** A streamed response holds one block beside its read-ahead, and importers make blocks of at most this size. */
    private static final int BLOCK_BYTES = 1 << 20;
    /** A response of at most this size is served even if memory is exhausted. */
    private static final int SMALL_BYTES = 64 << 10;
    /** Proxies limit the size of a response's head, so the optional list of a very deep path's CIDs is left out. */
    private static final int ROOTS_MAX = 32;

    /** The source of the memory that a response holds. */
    static final ByteBudget BUDGET = HeapBudgets.PROCESS.get(HeapBudgets.Use.MESSAGES);

    /** The bytes of a representation, which are fetched when they are read. */
    interface Content {
        void copy(ByteRange range, OutputStream out) throws IOException;
    }

    /** Writes a body of unknown length. */
    interface Generator {
        void write(OutputStream out) throws IOException;
    }

    private final HttpExchange exchange;
    private final Site site;
    private final ProtocolHost host;
    private final ByteBudget.Lease memory;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private @Nullable ResponseBody body;

    Reply(HttpExchange exchange, Site site, ByteBudget.Lease memory, ProtocolHost host) {
        this.host = host;
        this.exchange = exchange;
        this.site = site;
        this.memory = memory;
        resetHeaders();
    }

    private void resetHeaders() {
        headers.clear();
        headers.put("X-Content-Type-Options", "nosniff");
        // The access policy has refused all other origins. Vary keeps a browser's cache from serving them.
        headers.put("Access-Control-Allow-Origin", "*");
        headers.put(
                "Access-Control-Expose-Headers",
                "Content-Disposition, Content-Length, Content-Location, Content-Range, ETag, X-Ipfs-Path, X-Ipfs-Roots");
        headers.put("Vary", "Accept, Origin");
        if (!site.isIsolated()) {
            headers.put("Content-Security-Policy", "sandbox allow-scripts allow-downloads");
        }
    }

    Reply header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Names the CIDs along the path, with which a cache can tell which responses a new version has changed. */
    void roots(List<Cid> cids) {
        if (cids.size() <= ROOTS_MAX) {
            header("X-Ipfs-Roots", cids.stream().map(Cid::toString).collect(Collectors.joining(",")));
        }
    }

    void preflight(String methods) throws IOException {
        header("Allow", methods)
                .header("Access-Control-Allow-Methods", methods)
                .header(
                        "Access-Control-Allow-Headers",
                        "Accept, Cache-Control, Content-Type, If-None-Match, If-Range, Range, User-Agent, X-Requested-With");
        exchange.respond(200, headers, new byte[0]);
    }

    void text(int status, String sentence) throws IOException {
        header("Content-Type", ContentTypes.TEXT).header("Cache-Control", "no-store");
        exchange.respond(status, headers, (VisibleText.inline(sentence) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Redirects to a percent-encoded location. */
    void redirect(int status, String location) throws IOException {
        exchange.respond(status, header("Location", location).headers, new byte[0]);
    }

    /** After the head, closing the connection is the only means to tell the client that the body is incomplete. */
    void fail(int status, String reason) throws IOException {
        if (body != null && body.hasBegun()) {
            try (exchange) {
                body.flush();
            }
        } else {
            resetHeaders();
            if (status >= 502 && status <= 504) {
                header("Retry-After", "5");
            }
            text(status, reason);
        }
    }

    /** Sets the entity tag, and responds with 304 if the client has this version. */
    boolean isNotModified(String tag) throws IOException {
        header("ETag", tag);
        String opaque = withoutWeakness(tag);
        for (String known : exchange.head().tokens("if-none-match")) {
            if (known.equals("*") || withoutWeakness(known).equals(opaque)) {
                exchange.respond(304, headers, new byte[0]);
                return true;
            }
        }
        return false;
    }

    private static String withoutWeakness(String tag) {
        return tag.startsWith("W/") ? tag.substring(2) : tag;
    }

    /** Sends one of the gateway's own pages, which need no scripts. */
    void page(byte[] html) throws IOException {
        reserve(html.length);
        headers.merge(
                "Content-Security-Policy",
                "default-src 'none'; style-src 'unsafe-inline'",
                (sandbox, own) -> sandbox + "; " + own);
        exchange.respond(200, header("Content-Type", ContentTypes.HTML).headers, html);
    }

    /** Sends bytes that are in memory, or the requested ranges of them. */
    void send(String type, byte[] bytes) throws IOException {
        reserve(bytes.length);
        send(
                200,
                Optional.of(type),
                bytes.length,
                (range, out) -> out.write(bytes, (int) range.from(), (int) range.length()));
    }

    /**
     * Sends a representation. With status 200, it sends only the requested ranges.
     *
     * @param type the media type, or empty if it is to be found from the content
     */
    void send(int status, Optional<String> type, long bytes, Content content) throws IOException {
        Optional<List<ByteRange>> ranges = status == 200 ? requestedRanges(bytes) : Optional.empty();
        if (ranges.isPresent() && ranges.get().isEmpty()) {
            resetHeaders();
            header("Content-Range", "bytes */" + bytes).text(416, "The content has " + bytes + " bytes.");
            return;
        }
        reserve(Math.max(memory.bytes(), Math.min(BLOCK_BYTES, bytes)));
        header("Accept-Ranges", "bytes");
        if (ranges.isPresent() && ranges.get().size() > 1) {
            sendParts(type.isPresent() ? type.get() : ContentTypes.sniff(content, bytes), bytes, ranges.get(), content);
            return;
        }
        ByteRange range = ranges.map(List::getFirst).orElse(new ByteRange(0, bytes));
        ranges.ifPresent(one -> header("Content-Range", range.contentRange(bytes)));
        Consumer<byte[]> labeller = beginning -> {};
        if (type.isPresent()) {
            header("Content-Type", type.get());
        } else if (range.length() == bytes && !exchange.isHead()) {
            // The body passes by anyway, so its first block need not be read twice.
            labeller = beginning -> header("Content-Type", ContentTypes.ofContent(beginning));
        } else {
            header("Content-Type", ContentTypes.sniff(content, bytes));
        }
        write(ranges.isPresent() ? 206 : status, range.length(), labeller, out -> content.copy(range, out));
    }

    /** Ranges are for GET alone (RFC 9110 §14.2). */
    private Optional<List<ByteRange>> requestedRanges(long bytes) {
        boolean current = exchange.header("if-range")
                .map(tag -> tag.equals(headers.get("ETag")))
                .orElse(true);
        return exchange.isHead() || !current
                ? Optional.empty()
                : exchange.header("range").flatMap(header -> ByteRange.parseAll(header, bytes));
    }

    /** Sends several ranges as {@code multipart/byteranges} (RFC 9110 §14.6). */
    private void sendParts(String type, long bytes, List<ByteRange> ranges, Content content) throws IOException {
        String boundary = UUID.randomUUID().toString();
        List<byte[]> heads = new ArrayList<>();
        byte[] end = ("\r\n--" + boundary + "--\r\n").getBytes(StandardCharsets.US_ASCII);
        long length = end.length;
        for (ByteRange range : ranges) {
            String head = (heads.isEmpty() ? "--" : "\r\n--") + boundary + "\r\nContent-Type: " + type
                    + "\r\nContent-Range: " + range.contentRange(bytes) + "\r\n\r\n";
            heads.add(head.getBytes(StandardCharsets.US_ASCII));
            length += head.length() + range.length();
        }
        header("Content-Type", "multipart/byteranges; boundary=" + boundary);
        write(206, length, beginning -> {}, out -> {
            for (int part = 0; part < ranges.size(); part++) {
                out.write(heads.get(part));
                content.copy(ranges.get(part), out);
            }
            out.write(end);
        });
    }

    /** Sends a body whose length is unknown until its end. */
    void stream(String type, Generator generator) throws IOException {
        reserve(BLOCK_BYTES);
        header("Content-Type", type).header("Accept-Ranges", "none");
        write(200, ResponseBody.UNKNOWN_LENGTH, beginning -> {}, generator);
    }

    private void write(int status, long length, Consumer<byte[]> labeller, Generator generator) throws IOException {
        ResponseBody out = new ResponseBody(exchange, status, headers, length, labeller);
        body = out;
        if (!exchange.isHead()) {
            if (length > 2 * BLOCK_BYTES && !BUDGET.isScarce() && memory.resize(2 * BLOCK_BYTES)) {
                out.overlapWrites();
            }
            generator.write(out);
        }
        out.finish();
    }

    /** Reserves the memory that this response holds while it is built and while its client reads. */
    void reserve(long bytes) {
        if (bytes > SMALL_BYTES && !exchange.isHead() && !memory.resize(bytes)) {
            InternalHost.of(host)
                    .reached(MemoryLimits.of(
                            "gateway-memory", "responded to a download from the gateway with status 503", BUDGET));
            throw new PeerException(
                    PeerException.Code.BUSY,
                    "the gateway has no memory for another download; try again later, or give it a larger heap");
        }
    }
}
