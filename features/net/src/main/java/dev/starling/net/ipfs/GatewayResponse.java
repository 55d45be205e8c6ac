package dev.starling.net.ipfs;

import dev.starling.display.VisibleText;
import dev.starling.encoding.Cid;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsEntry;
import dev.starling.ipfs.IpfsPath;
import dev.starling.net.http.ByteRange;
import dev.starling.net.http.ContentDisposition;
import dev.starling.net.http.HttpExchange;
import dev.starling.net.http.RequestTarget;
import dev.starling.peer.PeerException;
import dev.starling.peer.flow.ByteBudget;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The response to one request of the gateway. */
final class GatewayResponse {
    private static final String RAW = "application/vnd.ipld.raw";
    private static final String CAR = "application/vnd.ipld.car";
    private static final String INDEX = "index.html";
    /** A streamed response holds one block beside its read-ahead, and importers make blocks of at most this size. */
    private static final int BLOCK_BYTES = 1 << 20;
    /** A response of at most this size is served even if memory is exhausted. */
    private static final int SMALL_BYTES = 64 << 10;

    /** The media types that select a format. A client that asks for one must not mistake the content itself for it. */
    private static final Map<String, String> FORMATS = Map.ofEntries(
            Map.entry(RAW, "raw"),
            Map.entry(CAR, "car"),
            Map.entry("application/x-tar", "tar"),
            Map.entry("application/vnd.ipld.dag-json", "dag-json"),
            Map.entry("application/vnd.ipld.dag-cbor", "dag-cbor"),
            Map.entry("application/vnd.ipfs.ipns-record", "ipns-record"));

    private final Ipfs ipfs;
    private final HttpExchange exchange;
    private final RequestTarget target;
    private final boolean isolated;
    private final ByteBudget.Lease memory;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private boolean begun;

    /** Creates a response, which is sandboxed unless the request has come to the root's own origin. */
    GatewayResponse(Ipfs ipfs, HttpExchange exchange, RequestTarget target, boolean isolated, ByteBudget.Lease memory) {
        this.memory = memory;
        this.ipfs = ipfs;
        this.exchange = exchange;
        this.target = target;
        this.isolated = isolated;
        resetHeaders();
    }

    private void resetHeaders() {
        headers.clear();
        headers.put("X-Content-Type-Options", "nosniff");
        if (!isolated) {
            headers.put("Content-Security-Policy", "sandbox allow-scripts allow-downloads");
        }
    }

    GatewayResponse header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    void text(int status, String sentence) throws IOException {
        header("Content-Type", ContentTypes.TEXT).header("Cache-Control", "no-store");
        exchange.respond(status, headers, (VisibleText.inline(sentence) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** After the head, closing the connection is the only means to tell the client that the body is incomplete. */
    void fail(int status, String reason) throws IOException {
        if (begun) {
            exchange.close();
        } else {
            resetHeaders();
            if (status == 503) {
                header("Retry-After", "5");
            }
            text(status, reason);
        }
    }

    /** Reserves the memory that this response holds while its client reads. */
    private void reserve(long bytes) {
        if (bytes > SMALL_BYTES && !isHead() && !memory.resize(bytes)) {
            throw new PeerException(
                    PeerException.Code.BUSY,
                    "the gateway has no memory for another download; try again later, or give it a larger heap");
        }
    }

    /** Redirects to a percent-encoded location, with the request's query. */
    void redirect(String location) throws IOException {
        int mark = exchange.target().indexOf('?');
        String query = mark < 0 ? "" : exchange.target().substring(mark).replaceAll("[^!-~]", "");
        exchange.respond(301, header("Location", location + query).headers, new byte[0]);
    }

    /** Returns the part of a path that follows its root, percent-encoded and beginning with a slash. */
    static String encoded(IpfsPath path, boolean finalSlash) {
        String joined = path.segments().stream().map(DirectoryPage::encoded).collect(Collectors.joining("/"));
        return "/" + joined + (finalSlash && !joined.isEmpty() ? "/" : "");
    }

    /**
     * Sends content.
     *
     * @param resolved the requested path, with a CID instead of its IPNS name
     */
    void content(IpfsPath requested, IpfsPath resolved) throws IOException {
        header(
                "Cache-Control",
                requested.cid().isPresent() ? "public, max-age=29030400, immutable" : "public, max-age=60");
        header("Vary", "Accept");
        String format = format();
        if (!isolated && exchange.hasHeader("service-worker")) {
            fail(403, "A service worker would control all roots of this origin.");
        } else if (format.equals("raw")) {
            block(resolved);
        } else if (format.equals("car")) {
            car(resolved);
        } else if (!format.isEmpty()) {
            fail(400, "The format must be raw or car, not \"" + format + "\".");
        } else {
            IpfsEntry entry = ipfs.stat(resolved);
            switch (entry.type()) {
                case FILE -> file(resolved, entry);
                case DIRECTORY -> directory(requested, resolved, entry);
                case SYMLINK ->
                    whole(
                            entry.cid().toString(),
                            "inode/symlink",
                            entry.target().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** Returns the name of the requested format, or an empty string for the content itself. The query takes precedence over Accept. */
    String format() {
        return target.query()
                .getOrDefault(
                        "format",
                        acceptedFormat()
                                .map(type -> FORMATS.get(type.getFirst()))
                                .orElse(""));
    }

    /** Returns the media type and the parameters of the first format in the Accept header, and prefers one that is supported. */
    private Optional<List<String>> acceptedFormat() {
        return exchange.head().tokens("accept").stream()
                .map(type -> List.of(type.toLowerCase(Locale.ROOT).split("\\s*;\\s*", -1)))
                .filter(type -> FORMATS.containsKey(type.getFirst()))
                .filter(type -> type.stream().noneMatch(parameter -> parameter.matches("q=0(\\.0*)?")))
                .min(Comparator.comparing(type -> !isSupported(type)));
    }

    private static boolean isSupported(List<String> type) {
        return type.getFirst().equals(RAW) || (type.getFirst().equals(CAR) && !type.contains("version=2"));
    }

    private void block(IpfsPath path) throws IOException {
        Cid cid = path.segments().isEmpty()
                ? path.cid().orElseThrow()
                : ipfs.stat(path).cid();
        header("Content-Disposition", "attachment; filename=\"" + cid + ".bin\"");
        whole(cid + ".raw", RAW, ipfs.block(path).backingArray());
    }

    private void car(IpfsPath path) throws IOException {
        if (!path.segments().isEmpty()
                || !target.query().getOrDefault("dag-scope", "all").equals("all")
                || target.query().containsKey("entity-bytes")) {
            fail(
                    501,
                    "This gateway exports only whole DAGs; request the CID without a path, dag-scope or entity-bytes.");
            return;
        }
        boolean versionTwo =
                acceptedFormat().filter(type -> type.contains("version=2")).isPresent();
        if (!target.query().getOrDefault("car-version", versionTwo ? "2" : "1").equals("1")) {
            fail(400, "This gateway writes only CAR files of version 1.");
            return;
        }
        reserve(BLOCK_BYTES);
        ipfs.block(path);
        header("ETag", "\"" + path.lastElement() + ".car\"");
        header("Content-Type", CAR + "; version=1; order=dfs; dups=n");
        header("Content-Disposition", "attachment; filename=\"" + path.lastElement() + ".car\"");
        begun = true;
        OutputStream out = new BufferedOutputStream(exchange.respondChunked(headers), 64 << 10);
        if (!isHead()) {
            ipfs.exportCar(path, out);
        }
        // Closing marks the body as complete, so it does not happen after a failure.
        out.close();
    }

    private void directory(IpfsPath requested, IpfsPath resolved, IpfsEntry entry) throws IOException {
        if (!target.path().endsWith("/")) {
            // A relative location cannot name another host, whatever the path contains.
            // The client resolves it against the path that it has sent, in which %2F does not separate elements.
            String sent = exchange.target().split("\\?", 2)[0];
            String last = RequestTarget.parse(sent.substring(sent.lastIndexOf('/') + 1))
                    .path();
            redirect("./"
                    + Stream.of(last.split("/", -1)).map(DirectoryPage::encoded).collect(Collectors.joining("/"))
                    + "/");
            return;
        }
        IpfsPath index = resolved.resolve(INDEX);
        IpfsEntry page = null;
        try {
            page = ipfs.stat(index);
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.NOT_FOUND) {
                throw e;
            }
        }
        if (page != null && page.type() == IpfsEntry.Type.FILE) {
            file(index, page);
        } else {
            headers.merge(
                    "Content-Security-Policy",
                    "default-src 'none'; style-src 'unsafe-inline'",
                    (sandbox, own) -> sandbox + "; " + own);
            header("Cache-Control", "no-cache");
            whole("DirIndex-" + entry.cid(), ContentTypes.HTML, DirectoryPage.render(requested, ipfs.links(resolved)));
        }
    }

    private void whole(String version, String type, byte[] body) throws IOException {
        if (!isNotModified(version, body.length)) {
            reserve(body.length);
            exchange.respond(200, header("Content-Type", type).headers, body);
        }
    }

    /** Sets the ETag, and responds if the client has this version. A 304 has no body, and its length is that of the 200. */
    private boolean isNotModified(String version, long bytes) throws IOException {
        String tag = "\"" + version + "\"";
        header("ETag", tag);
        boolean current = exchange.head().tokens("if-none-match").stream()
                .anyMatch(known -> known.equals("*") || known.equals(tag) || known.equals("W/" + tag));
        if (current) {
            exchange.respond(304, headers, bytes).flush();
        }
        return current;
    }

    private void file(IpfsPath path, IpfsEntry entry) throws IOException {
        if (isNotModified(entry.cid().toString(), entry.bytes())) {
            return;
        }
        // Ranges are for GET alone (RFC 9110 §14.2).
        boolean ranged = !isHead()
                && exchange.header("if-range")
                        .map(tag -> tag.equals(headers.get("ETag")))
                        .orElse(true);
        ByteRange range = ByteRange.parse(ranged ? exchange.header("range").orElse("") : "", entry.bytes());
        if (range == null) {
            resetHeaders();
            header("Content-Range", "bytes */" + entry.bytes()).text(416, "The file has " + entry.bytes() + " bytes.");
            return;
        }
        reserve(Math.min(BLOCK_BYTES, entry.bytes()));
        String name = target.query().getOrDefault("filename", entry.name());
        header("Accept-Ranges", "bytes").header("Content-Type", contentType(path, name));
        boolean download = "true".equals(target.query().get("download"));
        if (download || target.query().containsKey("filename")) {
            header("Content-Disposition", ContentDisposition.of(download, name));
        }
        long bytes = range.to() - range.from();
        boolean partial = bytes < entry.bytes()
                || (bytes > 0 && ranged && exchange.header("range").orElse("").matches("bytes=0-[0-9]*"));
        if (partial) {
            header("Content-Range", "bytes " + range.from() + "-" + (range.to() - 1) + "/" + entry.bytes());
        }
        try (DeferredBody body = new DeferredBody(partial ? 206 : 200, bytes)) {
            if (!isHead()) {
                ipfs.copyRange(path, range.from(), bytes, body);
            }
            body.begin();
        }
    }

    private String contentType(IpfsPath path, String name) throws IOException {
        Optional<String> known = ContentTypes.ofName(name);
        if (known.isPresent()) {
            return known.get();
        }
        ByteArrayOutputStream beginning = new ByteArrayOutputStream();
        ipfs.copyRange(path, 0, ContentTypes.SNIFFED_BYTES, beginning);
        return ContentTypes.ofContent(beginning.toByteArray());
    }

    private boolean isHead() {
        return exchange.method().equals("HEAD");
    }

    /** Sends the head only with the first bytes, so that content which cannot be fetched at all gets an error status. */
    private final class DeferredBody extends OutputStream {
        private final int status;
        private final long bytes;
        private @Nullable OutputStream out;

        DeferredBody(int status, long bytes) {
            this.status = status;
            this.bytes = bytes;
        }

        OutputStream begin() throws IOException {
            if (out == null) {
                begun = true;
                out = exchange.respond(status, headers, bytes);
            }
            return out;
        }

        @Override
        public void write(int one) throws IOException {
            begin().write(one);
        }

        @Override
        public void write(byte[] data, int offset, int length) throws IOException {
            begin().write(data, offset, length);
        }

        @Override
        public void close() throws IOException {
            if (out != null) {
                out.flush();
            }
        }
    }
}
