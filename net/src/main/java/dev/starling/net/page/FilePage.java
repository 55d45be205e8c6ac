package dev.starling.net.page;

import dev.starling.core.Bytes;
import dev.starling.net.http.HttpException;
import dev.starling.net.http.HttpExchange;
import dev.starling.net.http.HttpServer;
import dev.starling.net.http.RequestGuard;
import dev.starling.net.http.RequestTarget;
import dev.starling.net.http.ServerLimits;
import dev.starling.net.web.ListeningSocket;
import dev.starling.net.web.LocalServer;
import dev.starling.net.web.Token;
import dev.starling.peer.PeerException;
import dev.starling.text.Texts;
import dev.starling.transfer.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
 * code controls access. The traffic is not encrypted, because browsers require a publicly certified name for TLS, so an
 * eavesdropper on the network can read it.
 */
public final class FilePage implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    private static final int CONNECTIONS_FROM_ONE_MAX = 32;
    private static final int CODE_BYTES_MAX = 1000;
    private static final int PEOPLE_MAX = 1000;
    private static final int PARTS_MAX = 100;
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
    public interface Watch {
        /** Called when a visitor has entered the right code. */
        void entered(String who);

        /** Called when a visitor has downloaded a file or the zip archive. */
        void gave(String what, long bytes, String who);

        /** Called when a visitor has downloaded everything. */
        void hasAll(String who);

        /** Called when a visitor has uploaded a file. */
        void took(String where, long bytes, String who);

        /** Reports a problem in human-readable form. */
        void problem(String what);
    }

    /**
     * The settings of a page.
     *
     * @param host the local address to listen on; {@code 0.0.0.0} for all
     * @param port the port, or 0 for any free one
     * @param from the name of this machine, which the page shows
     * @param into the folder for uploads
     */
    public record Settings(String host, int port, String code, String from, Path into, Watch watch) {}

    private final HttpServer server;
    private final RequestGuard guard;
    private final Settings settings;
    private final String text;
    private final GivenFiles given;
    private final LeftFiles left;
    private final AtomicInteger refused = new AtomicInteger();

    private final Map<String, Person> people = new ConcurrentHashMap<>();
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
        given = new GivenFiles(contents, settings.watch());
        left = new LeftFiles(settings.into(), settings.watch());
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
        page.server.start("file page", page.new Requests());
        Thread.ofVirtual().name("file page reporter").start(page::reportRefusals);
        return page;
    }

    /** Returns the bound port. */
    public int port() {
        return server.port();
    }

    /** Tests whether an upload is in progress. */
    public boolean isTaking() {
        return left.isTaking();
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
        public void handle(HttpExchange exchange) throws IOException, HttpException {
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
        // HTTP/1.0 has no Host header, and no browser uses it.
        if (!host.isEmpty() && !guard.allowsHost(host)) {
            say(
                    exchange,
                    403,
                    "This page is not served under that name. Open it by the address that the sender shows, or ask the sender to allow the name with --allow-host.");
            return;
        }
        if (exchange.header("origin")
                .filter(origin -> !guard.allowsOrigin(origin, host) && !origin.equals("https://" + host))
                .isPresent()) {
            say(exchange, 403, "Requests from other pages are not answered.");
            return;
        }
        RequestTarget target = RequestTarget.parse(exchange.target());
        String path = target.path();
        boolean reads = exchange.method().equals("GET") || exchange.method().equals("HEAD");
        if (path.equals("/enter")) {
            enter(exchange);
        } else if (path.startsWith("/k/")) {
            String[] names = path.split("/", -1);
            Person person = people.get(names[2]);
            if (person == null || names.length < 4) {
                say(exchange, 403, "The page was restarted. Enter the code again.");
            } else if (names[3].equals("leave")) {
                left.answer(exchange, target.query(), person);
            } else if (reads) {
                given.answer(exchange, names[3], person);
            } else {
                onlyRead(exchange);
            }
        } else if (reads) {
            file(exchange, path.equals("/") ? "index.html" : path.substring(1));
        } else {
            onlyRead(exchange);
        }
    }

    static void say(HttpExchange exchange, int status, String text) throws IOException {
        exchange.respond(status, headers("text/plain; charset=utf-8"), text.getBytes(StandardCharsets.UTF_8));
    }

    private static void onlyRead(HttpExchange exchange) throws IOException {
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
            say(exchange, 404, "not found");
        } else {
            exchange.respond(
                    200, headers(TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain")), file);
        }
    }

    /**
     * Checks a typed code. The custom header prevents cross-site requests, because another site cannot send it without
     * a CORS preflight.
     */
    private void enter(HttpExchange exchange) throws IOException {
        if (!exchange.method().equals("POST") || exchange.header("x-starling").isEmpty()) {
            say(exchange, 400, "enter the code on the page");
            return;
        }
        if (exchange.bodyBytes() > CODE_BYTES_MAX) {
            say(exchange, 413, "the code is too long");
            return;
        }
        InetAddress address = exchange.remote().getAddress();
        int status = guess(address, new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8));
        if (status == 429) {
            say(exchange, 429, "Too many wrong codes came from this address. Ask the sender to restart the page.");
            return;
        }
        if (status == 403) {
            say(exchange, 403, "That is not the code.");
            return;
        }
        // After a reload, the browser sends its earlier key, so that the visitor keeps the download progress.
        Person person = people.get(exchange.header("x-starling").orElse(""));
        if (person == null) {
            if (people.size() >= PEOPLE_MAX) {
                say(exchange, 503, "the page has too many visitors");
                return;
            }
            person = new Person(Token.random(), address.getHostAddress(), given.files());
            people.put(person.key, person);
            settings.watch().entered(person.who);
        }
        say(exchange, 200, given.list(person, settings.from(), text));
        if (given.files() == 0 && !text.isEmpty() && person.tellsAll()) {
            settings.watch().hasAll(person.who);
        }
    }

    /** Checks one guess. Guesses are serialized, so parallel requests cannot exceed the limits. */
    private synchronized int guess(InetAddress address, String said) {
        if (guesses.getOrDefault(address, 0) >= GUESSES_OF_ONE_MAX || allGuesses >= GUESSES_MAX) {
            return 429;
        }
        if (RequestGuard.tokenMatches(plain(said), plain(settings.code()))) {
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
    private static String plain(String code) {
        return Texts.pasted(code).toLowerCase(Locale.ROOT).replaceAll("[\\s\u2010-\u2015_-]+", "-");
    }

    /** Frees the port and aborts the transfers in progress. Partial uploads remain, so that they can be resumed. */
    @Override
    public void close() {
        server.close();
        left.close();
    }

    /** One browser that has entered the code. */
    static final class Person {
        final String key;
        final String who;
        private final int files;
        private final BitSet whole = new BitSet();
        /**
         * The downloaded ranges of each incomplete file, from start to end. Some browsers fetch several ranges at once.
         */
        private final Map<Integer, NavigableMap<Long, Long>> parts = new HashMap<>();

        private boolean told;

        Person(String key, String who, int files) {
            this.key = key;
            this.who = who;
            this.files = files;
        }

        /** Records a downloaded range, and returns whether it completes the file. */
        synchronized boolean has(int file, long from, long to, long bytes) {
            if (whole.get(file)) {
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
                whole.set(file);
                return true;
            }
            if (own.size() > PARTS_MAX) {
                own.pollLastEntry();
            }
            return false;
        }

        synchronized void hasAll() {
            whole.set(0, files);
            parts.clear();
        }

        /** Returns true once, when the visitor has downloaded all files. */
        synchronized boolean tellsAll() {
            boolean first = !told && whole.cardinality() == files;
            told |= first;
            return first;
        }
    }
}
