package dev.starling.internal.transfer.web;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.identity.Identity;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.RequestGuard;
import dev.starling.internal.http.RequestTarget;
import dev.starling.internal.http.ServerLimits;
import dev.starling.internal.http.address.HostAddresses;
import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Token;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A web page through which any browser on the local network downloads the offered files and uploads its own. A short
 * code controls access. Other machines must be in the local network and use HTTPS, with a self-signed
 * certificate, so the code never crosses a network in the clear.
 *
 * <p>An upload is unsent until the command confirms it, and continues after a lost connection, a reload or a closed tab. A file of more
 * than 256 MiB must be chosen again after a reload, and then resumes.
 *
 * <p>To prevent DNS rebinding, the page accepts only IP addresses and local names in the {@code Host} header. Allow a DNS name with
 * {@code --allow-host files.example.org}, which may be repeated. A reverse proxy must pass {@code Host} on unchanged.
 */
public final class FilePage implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    private static final int CONNECTIONS_FROM_ONE_MAX = 32;
    private static final int CODE_BYTES_MAX = 1000;
    private static final int VISITORS_MAX = 1000;
    private static final int PARTS_MAX = 100;
    private static final int IPV6_LINK_BITS = 64;
    /** The limits on wrong codes, for one address and in total. A code of two words has 65,536 possibilities. */
    private static final int GUESSES_OF_ONE_MAX = 10;

    private static final int GUESSES_MAX = 100;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /** Receives the page's events, on many threads. */
    public interface Listener {
        /** Called when a visitor has entered the right code. */
        void entered(String who);

        /** Called when a visitor has downloaded a file or the zip archive. */
        void downloaded(String what, long bytes, String who);

        /** Called when a visitor has downloaded everything. */
        void hasAll(String who);

        /** Called when a visitor has uploaded a file. */
        void uploaded(String where, long bytes, String who);

        /** Reports a problem in human-readable form. */
        void problem(String what);
    }

    /**
     * The settings of a page.
     *
     * @param host the local address to listen on; {@code 0.0.0.0} for all
     * @param port the port, or 0 for any free one
     * @param from the name of this machine, which the page shows
     * @param into the folder for uploads; if it does not exist, the first upload creates it
     */
    public record Settings(String host, int port, String code, String from, Path into, Listener watch) {}

    private final HttpServer server;
    private final RequestGuard guard;
    private final List<IpAddress> localAddresses = HostAddresses.localAddresses();
    private final Settings settings;
    private final String text;
    private final PageDownloads downloads;
    private final PageUploads uploads;
    private final EndNotifier end = new EndNotifier();
    private final OpenPages pages = new OpenPages(System::nanoTime);
    private final AtomicInteger refused = new AtomicInteger();

    private final Map<String, Visitor> visitors = new ConcurrentHashMap<>();
    private final Map<InetAddress, Integer> guesses = new HashMap<>();
    private int allGuesses;

    private FilePage(
            ServerSocket listening,
            Settings settings,
            @Nullable Contents contents,
            String text,
            Set<String> hostNames) {
        guard = RequestGuard.forLocalNetwork(hostNames);
        server = new HttpServer(List.of(listening), ServerLimits.forNetwork(CONNECTIONS_MAX, CONNECTIONS_FROM_ONE_MAX));
        this.settings = settings;
        this.text = text;
        downloads = new PageDownloads(contents, settings.watch(), end::wake);
        uploads = new PageUploads(settings.into(), settings.watch());
    }

    /**
     * Starts the server.
     *
     * @param contents the files to offer, or null for none
     * @param text a message that every visitor sees, or the empty string
     * @throws LocalServer.PortTaken if the port is in use
     */
    public static FilePage open(Settings settings, @Nullable Contents contents, String text) throws IOException {
        return open(settings, contents, text, Set.of());
    }

    /** Like {@link #open(Settings, Contents, String)}, but also accepts these public DNS names in the Host header. */
    public static FilePage open(Settings settings, @Nullable Contents contents, String text, Set<String> hostNames)
            throws IOException {
        ServerSocket socket = ListeningSocket.open(settings.host(), settings.port());
        FilePage page = new FilePage(socket, settings, contents, text, hostNames);
        page.server.acceptTls(Identity.generate(new SecureRandom()));
        page.server.start("file page", page.new Requests());
        Thread.ofVirtual().name("file page reporter").start(page::reportRefusals);
        return page;
    }

    /** Returns the bound port. */
    public int port() {
        return server.port();
    }

    /** Tests whether an upload is in progress. */
    public boolean isUploading() {
        return uploads.isUploading();
    }

    /** Tests whether a download is in progress. */
    public boolean isDownloading() {
        return downloads.isDownloading();
    }

    /** Tests whether a visitor has the page open in a browser and has not pressed its Done button. */
    public boolean isOpenInBrowser() {
        return pages.isAnyOpen();
    }

    /** Reports refused connections in batches, so that a flood does not fill the terminal. */
    private void reportRefusals() {
        while (server.isListening()) {
            LockSupport.parkNanos(REPORT_INTERVAL.toNanos());
            int count = refused.getAndSet(0);
            if (count > 0) {
                settings.watch().problem("too many connections at once; " + count + " were refused");
            }
        }
    }

    private final class Requests implements HttpServer.Handler {
        @Override
        public void handle(HttpExchange exchange) throws IOException {
            exchange.requireHost();
            exchange.requireKnownLength();
            try {
                answer(exchange);
            } catch (PeerException e) {
                settings.watch().problem(String.valueOf(e.getMessage()));
            }
        }

        @Override
        public void overloaded() {
            refused.incrementAndGet();
        }
    }

    // ---- routing

    private void answer(HttpExchange exchange) throws IOException {
        String host = exchange.header("host").orElse("");
        InetAddress client = exchange.remote().getAddress();
        if (!isInLocalNetwork(IpAddress.of(client.getAddress()), localAddresses)) {
            respondText(exchange, 403, "This page serves only the sender's local network.");
            return;
        }
        // HTTP/1.0 has no Host header, and no browser uses it.
        if (!host.isEmpty() && !guard.allowsHost(host)) {
            respondText(
                    exchange,
                    403,
                    "This page is not served under that name. Open it by the address that the sender shows, or ask the sender to allow the name with --allow-host.");
            return;
        }
        if (!exchange.isEncrypted() && !client.isLoopbackAddress()) {
            redirectToHttps(exchange, host);
            return;
        }
        if (exchange.header("origin")
                .filter(origin -> !guard.allowsOrigin(origin, host) && !origin.equals("https://" + host))
                .isPresent()) {
            respondText(exchange, 403, "Requests from other pages are not answered.");
            return;
        }
        RequestTarget target = RequestTarget.parse(exchange.target());
        String path = target.path();
        boolean reads = exchange.method().equals("GET") || exchange.method().equals("HEAD");
        if (path.equals("/enter")) {
            enter(exchange, target.query().containsKey("stays"));
        } else if (path.startsWith("/k/")) {
            String[] names = path.split("/", -1);
            Visitor visitor = visitors.get(names[2]);
            if (visitor == null || names.length < 4) {
                respondText(exchange, 403, "The page was restarted. Enter the code again.");
            } else {
                answerVisitor(exchange, names[3], target, visitor, reads);
            }
        } else if (reads) {
            file(exchange, path.equals("/") ? "index.html" : path.substring(1));
        } else {
            rejectMethod(exchange);
        }
    }

    private void answerVisitor(
            HttpExchange exchange, String route, RequestTarget target, Visitor visitor, boolean reads)
            throws IOException {
        boolean posts = exchange.method().equals("POST");
        if (route.equals("leave")) {
            uploads.answer(exchange, target.query(), visitor);
        } else if (posts && route.equals("done")) {
            respondText(exchange, 200, "");
            pages.finished(visitor.key);
        } else if (posts && route.equals("closed")) {
            pages.closed(visitor.key);
            // Another tab of this visitor then asks again, which shows that it is still open.
            end.wake(visitor);
            respondText(exchange, 200, "");
        } else if (reads && route.equals("end")) {
            pages.heard(visitor.key);
            end.answer(exchange, visitor);
        } else if (reads) {
            downloads.answer(exchange, route, visitor);
        } else {
            rejectMethod(exchange);
        }
    }

    /** Private addresses count, and so do this machine's own and the others of its IPv6 links, which have no NAT. */
    static boolean isInLocalNetwork(IpAddress client, List<IpAddress> own) {
        return client.isLoopback()
                || client.isPrivate()
                || own.stream()
                        .anyMatch(ip -> ip.v4() ? ip.equals(client) : new Subnet(ip, IPV6_LINK_BITS).contains(client));
    }

    /** The browser keeps the URL's fragment, which holds the code. */
    private static void redirectToHttps(HttpExchange exchange, String host) throws IOException {
        Map<String, String> headers = headers("text/plain; charset=utf-8");
        boolean redirects = exchange.method().equals("GET") && !host.isEmpty();
        if (redirects) {
            headers.put("Location", "https://" + host + "/");
        }
        exchange.respond(
                redirects ? 302 : 403,
                headers,
                Bytes.utf8("Open this page with https.").toArray());
    }

    static void respondText(HttpExchange exchange, int status, String text) throws IOException {
        exchange.respond(status, headers("text/plain; charset=utf-8"), text.getBytes(StandardCharsets.UTF_8));
    }

    private static void rejectMethod(HttpExchange exchange) throws IOException {
        Map<String, String> headers = headers("text/plain; charset=utf-8");
        headers.put("Allow", "GET, HEAD");
        exchange.respond(
                405, headers, Bytes.utf8("only GET and HEAD are allowed").toArray());
    }

    static Map<String, String> headers(String type) {
        Map<String, String> headers = new HashMap<>(Map.of(
                "Content-Security-Policy",
                "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; object-src 'none'",
                "X-Content-Type-Options",
                "nosniff",
                "Referrer-Policy",
                "no-referrer",
                "Cache-Control",
                "no-store"));
        headers.put("Content-Type", type);
        return headers;
    }

    /** Serves a static resource. Names consist of letters only, which rules out path traversal. */
    private static void file(HttpExchange exchange, String name) throws IOException {
        byte[] file = null;
        if (name.matches("[a-z]{1,20}\\.(html|js|css|svg)")) {
            try (InputStream in = FilePage.class.getResourceAsStream(name)) {
                file = in == null ? null : in.readAllBytes();
            }
        }
        if (file == null) {
            respondText(exchange, 404, "not found");
        } else {
            exchange.respond(
                    200, headers(TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain")), file);
        }
    }

    /**
     * Checks a typed code. The custom header prevents cross-site requests, because another site cannot send it without
     * a CORS preflight.
     *
     * @param stays whether the client is the page's script, which reports when its visitor has finished
     */
    private void enter(HttpExchange exchange, boolean stays) throws IOException {
        if (!exchange.method().equals("POST") || exchange.header("x-starling").isEmpty()) {
            respondText(exchange, 400, "enter the code on the page");
            return;
        }
        if (exchange.bodyBytes() > CODE_BYTES_MAX) {
            respondText(exchange, 413, "the code is too long");
            return;
        }
        InetAddress address = exchange.remote().getAddress();
        int status = guess(address, new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8));
        if (status == 429) {
            respondText(
                    exchange, 429, "Too many wrong codes came from this address. Ask the sender to restart the page.");
            return;
        }
        if (status == 403) {
            respondText(exchange, 403, "That is not the code.");
            return;
        }
        // After a reload, the browser sends its earlier key, so that the visitor keeps the download progress.
        Visitor visitor = visitors.get(exchange.header("x-starling").orElse(""));
        if (visitor == null) {
            if (visitors.size() >= VISITORS_MAX) {
                respondText(exchange, 503, "the page has too many visitors");
                return;
            }
            visitor = new Visitor(Token.random(), address.getHostAddress(), downloads.files());
            visitors.put(visitor.key, visitor);
            settings.watch().entered(visitor.address);
        }
        if (stays) {
            pages.opened(visitor.key);
        }
        respondText(exchange, 200, downloads.list(visitor, settings.from(), text));
        if (downloads.files() == 0 && !text.isEmpty() && visitor.hasJustCompleted()) {
            settings.watch().hasAll(visitor.address);
        }
    }

    /** Checks one guess. Guesses are serialized, so parallel requests cannot exceed the limits. */
    private synchronized int guess(InetAddress address, String typed) {
        if (guesses.getOrDefault(address, 0) >= GUESSES_OF_ONE_MAX || allGuesses >= GUESSES_MAX) {
            return 429;
        }
        if (RequestGuard.tokenMatches(normalize(typed), normalize(settings.code()))) {
            return 200;
        }
        if (guesses.merge(address, 1, Integer::sum) == GUESSES_OF_ONE_MAX) {
            settings.watch()
                    .problem(address.getHostAddress() + " sent " + GUESSES_OF_ONE_MAX
                            + " wrong codes and is locked out; restart the command to admit it again");
        }
        if (++allGuesses == GUESSES_MAX) {
            settings.watch().problem("too many wrong codes; no more visitors are admitted");
        }
        return 403;
    }

    /** Normalizes case, spaces and dashes. */
    private static String normalize(String code) {
        return Texts.pasted(code).toLowerCase(Locale.ROOT).replaceAll("[\\s\u2010-\u2015_-]+", "-");
    }

    /** Frees the port and aborts the transfers in progress. Partial uploads remain, so that they can be resumed. */
    @Override
    public void close() {
        end.close();
        server.close();
        uploads.close();
    }

    /** One browser that has entered the code. */
    static final class Visitor {
        final String key;
        final String address;
        private final int files;
        private final BitSet completeFiles = new BitSet();
        /**
         * The downloaded ranges of each incomplete file, from start to end. Some browsers fetch several ranges at once.
         */
        private final Map<Integer, NavigableMap<Long, Long>> parts = new HashMap<>();

        private boolean completionReported;
        /** The name of a download that has failed since the page last asked, or the empty string. */
        private String failedDownload = "";

        Visitor(String key, String address, int files) {
            this.key = key;
            this.address = address;
            this.files = files;
        }

        /** Records a downloaded range, and returns whether it completes the file. */
        synchronized boolean has(int file, long from, long to, long bytes) {
            if (completeFiles.get(file)) {
                return false;
            }
            NavigableMap<Long, Long> own = parts.computeIfAbsent(file, unused -> new TreeMap<>());
            long first = from;
            long last = to;
            for (Map.Entry<Long, Long> near = own.floorEntry(last);
                    near != null && near.getValue() >= first;
                    near = own.floorEntry(last)) {
                own.remove(near.getKey());
                first = Math.min(first, near.getKey());
                last = Math.max(last, near.getValue());
            }
            own.put(first, last);
            if (first == 0 && last == bytes) {
                parts.remove(file);
                completeFiles.set(file);
                return true;
            }
            if (own.size() > PARTS_MAX) {
                own.pollLastEntry();
            }
            return false;
        }

        synchronized void downloadFailed(String name) {
            failedDownload = name;
        }

        synchronized boolean hasFailedDownload() {
            return !failedDownload.isEmpty();
        }

        synchronized String takeFailedDownload() {
            String name = failedDownload;
            failedDownload = "";
            return name;
        }

        synchronized void hasAll() {
            completeFiles.set(0, files);
            parts.clear();
        }

        /** Returns true once, when the visitor has downloaded all files. */
        synchronized boolean hasJustCompleted() {
            boolean first = !completionReported && completeFiles.cardinality() == files;
            completionReported |= first;
            return first;
        }
    }
}
