package dev.starling.net.web;

import dev.starling.config.ImmutableSettings;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserSession;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.RequestTarget;
import dev.starling.internal.http.ServerLimits;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.internal.http.websocket.MemoryBudget;
import dev.starling.internal.http.websocket.WebSocketConnection;
import dev.starling.internal.http.websocket.WsHandshake;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The room server for browsers. It serves pages over HTTP, {@code y-websocket} at
 * {@code ws://HOST:PORT/ROOM?password=…}, and {@code y-webrtc} signalling at {@code ws://HOST:PORT/?password=…}. Its
 * own page sends the password in headers instead (docs/protocol/rooms.md).
 *
 * <p>The same port serves HTTPS with a self-signed certificate, which another machine must use if it sends a password. On the internet,
 * the server needs a reverse proxy with a certificate that browsers trust.
 *
 * <p>It sends a WebSocket ping after every 32 KiB, also within a message, so that a slow reader's pongs keep its connection alive.
 */
public final class RoomServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 1_000;
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    private static final int WAITING_BYTES_MAX = 64 << 20;

    private static final int PING_INTERVAL_MS = 5_000;
    private static final int MESSAGES_PER_SECOND_MAX = 500;
    /** The WebSocket close code for an oversized message. */
    private static final int TOO_BIG = 1009;
    /**
     * The close code that makes {@code y-websocket} give up. After a code outside 4400 to 4499 it reconnects and resends the
     * message.
     */
    private static final int TOO_BIG_FINAL = 4413;

    private static final int GOING_AWAY = 1001;

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'self'; connect-src 'self' http: https: ws: wss:; img-src 'self' data:; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; object-src 'none'; style-src 'self' 'unsafe-inline'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cache-Control",
            "no-cache");

    /** Other sites may embed the scripts, and the origin policy decides what they may do there. A page may name a room, so they cannot read it. */
    private static final Map<String, String> EMBEDDING_HEADERS =
            Map.of("Access-Control-Allow-Origin", "*", "Cross-Origin-Resource-Policy", "cross-origin");

    /** Lets a page of another origin send the password in a header. The origin policy has been applied before. */
    private static final Map<String, String> PREFLIGHT_HEADERS =
            Map.of("Access-Control-Allow-Origin", "*", "Access-Control-Allow-Headers", RoomPassword.HEADER);

    /** The settings of a server. */
    public static final class Settings extends ImmutableSettings<Settings> {
        private static final Settings DEFAULT = new Settings();

        private String host = "127.0.0.1";
        private int port = 0;
        private Set<String> origins = Set.of();
        private Consumer<String> refused = why -> {};

        private Settings() {}

        @Override
        protected void validate() {
            if (port < 0 || port > 65_535) {
                throw new IllegalArgumentException("the port must be from 0 to 65535, not " + port);
            }
        }

        /** Returns a local address, or {@code 0.0.0.0} for all. */
        public String host() {
            return host;
        }

        /** Returns a copy with another value for {@link #host()}. */
        public Settings host(String value) {
            return with(copy -> copy.host = value);
        }

        /** Returns the port, or 0 for any free one. */
        public int port() {
            return port;
        }

        /** Returns a copy with another value for {@link #port()}. */
        public Settings port(int value) {
            return with(copy -> copy.port = value);
        }

        /**
         * Returns the allowed origins, such as {@code https://example.org}, or {@code *} for all; this server's and
         * those of other peers in the same rooms are always allowed.
         */
        public Set<String> origins() {
            return origins;
        }

        /** Returns a copy with another value for {@link #origins()}. */
        public Settings origins(Set<String> value) {
            return with(copy -> copy.origins = Set.copyOf(value));
        }

        /** Returns the listener that receives a human-readable reason for each rejection. */
        public Consumer<String> refused() {
            return refused;
        }

        /** Returns a copy with another value for {@link #refused()}. */
        public Settings refused(Consumer<String> value) {
            return with(copy -> copy.refused = value);
        }

        /** Returns settings that allow no additional origins. */
        public static Settings of(String host, int port) {
            return DEFAULT.host(host).port(port);
        }
    }

    private final HttpServer server;
    private final Settings settings;
    private final BrowserRooms rooms;
    private final Site site;
    private final List<String> addresses;
    private final OriginPolicy originPolicy;
    private final Set<WebSocketConnection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicLong refusals = new AtomicLong();
    private final MemoryBudget backlog;
    /** The latest entry that has not finished, by room and password. */
    private final Map<List<String>, CompletableFuture<BrowserSession>> entries = new ConcurrentHashMap<>();
    /** Few rooms may wait to be opened, and each takes one thread, so the threads stay few. Each ends after a second without work. */
    private final Executor entering = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("starling-rooms").daemon().factory());

    private RoomServer(
            ServerSocket listening,
            Settings settings,
            BrowserRooms rooms,
            Site site,
            MemoryBudget backlog,
            Predicate<InetAddress> thisMachine) {
        this.backlog = backlog;
        server = new HttpServer(List.of(listening), ServerLimits.forNetwork(CONNECTIONS_MAX, CONNECTIONS_MAX));
        this.settings = settings;
        this.rooms = rooms;
        this.site = site;
        originPolicy = new OriginPolicy(settings.origins(), rooms::isPeerOrigin, thisMachine);
        addresses = addresses(listening);
    }

    /** Returns the URLs at which browsers reach a socket. */
    private static List<String> addresses(ServerSocket socket) {
        List<IpAddress> own = socket.getInetAddress().isAnyLocalAddress()
                ? InterfaceAddresses.own().stream().filter(IpAddress::v4).toList()
                : List.of(IpAddress.of(socket.getInetAddress().getAddress()));
        boolean alone = own.stream().allMatch(IpAddress::isLoopback);
        return own.stream()
                .filter(address -> alone || !address.isLoopback())
                .map(address -> "http://" + (address.v4() ? address.toString() : "[" + address + "]") + ":"
                        + socket.getLocalPort())
                .toList();
    }

    /**
     * Starts the server and announces its URLs to the rooms.
     *
     * @throws IOException if the port is in use or cannot be opened
     */
    public static RoomServer open(BrowserRooms rooms, Settings settings, RoomPage page) throws IOException {
        return open(rooms, settings, page::answer, defaultBacklog());
    }

    static RoomServer open(BrowserRooms rooms, Settings settings, Site site, MemoryBudget backlog) throws IOException {
        return start(
                rooms, settings, site, backlog, Identity.generate(new SecureRandom()), InetAddress::isLoopbackAddress);
    }

    /** Starts a server that takes every client for another machine, which a test on loopback cannot be otherwise. */
    static RoomServer openForOtherMachines(BrowserRooms rooms, Settings settings, Site site) throws IOException {
        return start(rooms, settings, site, defaultBacklog(), Identity.generate(new SecureRandom()), address -> false);
    }

    /**
     * Starts like {@link #open}, with a certificate that stays the same for one identity, so that a browser asks its user only once.
     */
    public static RoomServer openWithHttps(BrowserRooms rooms, Settings settings, RoomPage page, Identity identity)
            throws IOException {
        return start(rooms, settings, page::answer, defaultBacklog(), identity, InetAddress::isLoopbackAddress);
    }

    static MemoryBudget defaultBacklog() {
        return new MemoryBudget(WAITING_BYTES_MAX, HeapBudgets.PROCESS.limitBytes(HeapBudgets.Use.ROOM_QUEUES));
    }

    private static RoomServer start(
            BrowserRooms rooms,
            Settings settings,
            Site site,
            MemoryBudget backlog,
            Identity tls,
            Predicate<InetAddress> thisMachine)
            throws IOException {
        ServerSocket socket = ListeningSocket.open(settings.host(), settings.port());
        RoomServer opened = new RoomServer(socket, settings, rooms, site, backlog, thisMachine);
        opened.server.acceptTls(tls);
        rooms.updateListenUrls(opened.addresses, true);
        opened.server.start("room server", opened.new Requests());
        return opened;
    }

    /** Returns the bound port. */
    public int port() {
        return server.port();
    }

    /** Returns the number of rejected requests and connections. */
    public long refusals() {
        return refusals.get();
    }

    private static void pause() {
        try {
            Thread.sleep(10);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void refused(String why) {
        refusals.incrementAndGet();
        settings.refused().accept(why);
    }

    private final class Requests implements HttpServer.Handler {
        @Override
        public void handle(HttpExchange exchange) throws IOException {
            exchange.requireNoBody();
            RequestTarget target = RoomPassword.merge(exchange, RequestTarget.parse(exchange.target()));
            String refusal = originPolicy.refusal(exchange, target);
            if (!refusal.isEmpty()) {
                refused(refusal);
                respond(exchange, WebAnswer.error(403, refusal));
            } else if (exchange.hasHeader("upgrade")) {
                upgrade(exchange, target);
            } else if (exchange.method().equals("OPTIONS") && exchange.hasHeader("access-control-request-method")) {
                exchange.respond(200, PREFLIGHT_HEADERS, new byte[0]);
            } else {
                respond(exchange, page(exchange, target));
            }
        }

        @Override
        public void rejected(String reason) {
            refused(reason);
        }

        @Override
        public void overloaded() {
            rooms.onConnectionRefused(CONNECTIONS_MAX);
            refused("more than " + CONNECTIONS_MAX + " connections");
        }
    }

    private void upgrade(HttpExchange exchange, RequestTarget target) throws IOException {
        String subprotocol = RoomPassword.confirmation(exchange).orElse(WsHandshake.subprotocol(exchange.head()));
        WebSocketConnection connection =
                WebSocketConnection.forRequest(exchange, subprotocol, MESSAGE_BYTES_MAX, backlog);
        connections.add(connection);
        try (connection) {
            if (!server.isListening()) {
                connection.dismiss(GOING_AWAY, "this peer is leaving");
            }
            visit(connection, exchange, target);
        } finally {
            connections.remove(connection);
        }
    }

    // ---- pages

    private WebAnswer page(HttpExchange request, RequestTarget target) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return WebAnswer.error(405, "only GET and HEAD are served");
        }
        if (target.path().equals("/-/server.json")) {
            return WebAnswer.json(Bytes.utf8("{\"httpsPort\":" + port() + "}").toArray());
        }
        try {
            return site.answer(new WebRequest("GET", target.path(), target.query(), ""));
        } catch (RuntimeException e) {
            return WebAnswer.error(500, "internal error: " + e.getClass().getSimpleName());
        }
    }

    private static void respond(HttpExchange request, WebAnswer answer) throws IOException {
        if (!(answer instanceof WebAnswer.Content(int status, String type, byte[] body))) {
            throw new IllegalStateException("this server does not support server-sent events");
        }
        Map<String, String> headers = new LinkedHashMap<>(HEADERS);
        if (!type.startsWith("text/html")) {
            headers.putAll(EMBEDDING_HEADERS);
        }
        headers.put("Content-Type", type);
        request.respond(status, headers, body);
    }

    // ---- rooms

    /** A connected browser. It also forwards rejections to the callback in the settings. */
    private final class BrowserConnection implements Browser {
        private final WebSocketConnection connection;
        private final String who;

        BrowserConnection(WebSocketConnection connection, String room) {
            this.connection = connection;
            who = room.isEmpty() ? "a browser at the signalling" : "a browser in the room \"" + room + "\"";
        }

        @Override
        public void send(Bytes message) {
            connection.send(message.backingArray());
        }

        @Override
        public void send(String text) {
            connection.send(text);
        }

        @Override
        public void disconnect(int code, String why) {
            if (code != GOING_AWAY) {
                refused(why);
            }
            connection.dismiss(code, why);
        }

        @Override
        public void refused(String why) {
            RoomServer.this.refused(who + ": " + why);
        }
    }

    private void visit(WebSocketConnection connection, HttpExchange request, RequestTarget target) throws IOException {
        String room = target.path().substring(1);
        String password = target.query().getOrDefault("password", "");
        BrowserConnection browser = new BrowserConnection(connection, room);
        boolean signals = room.isEmpty();
        Optional<BrowserSession> signalling = signals ? rooms.joinSignalling(password, browser) : Optional.empty();
        if (signals && signalling.isEmpty()) {
            // The upgrade is refused, because y-webrtc reconnects without backoff after a connection that was open.
            String why = "the password is missing or wrong; give it as in ws://HOST:PORT/?password=SECRET";
            browser.refused(why);
            respond(request, WebAnswer.error(403, why));
            return;
        }
        connection.start();
        RateLimiter limiter = new RateLimiter();
        BrowserSession visit = signalling.orElseGet(() -> enter(room, password, browser));
        try {
            connection.read(
                    new WebSocketConnection.Listener() {
                        @Override
                        public void binary(byte[] message) {
                            limiter.acquire();
                            visit.onMessage(Bytes.wrap(message));
                        }

                        @Override
                        public void text(String message) {
                            limiter.acquire();
                            visit.onMessage(message);
                        }

                        @Override
                        public void refused(int code, String why) {
                            if (code == TOO_BIG) {
                                rooms.onMessageTooLong(MESSAGE_BYTES_MAX);
                            }
                            browser.disconnect(code == TOO_BIG ? TOO_BIG_FINAL : code, why);
                        }
                    },
                    PING_INTERVAL_MS);
        } finally {
            if (connection.isDropped()) {
                refused(browser.who + " reads too slowly");
                visit.onSlowReader();
            }
            visit.onClose();
        }
    }

    /**
     * Enters a room on a platform thread. Deriving a room's key takes 100 ms, which would block a virtual thread's
     * carrier. The browsers of one room enter one after the other.
     */
    private BrowserSession enter(String room, String password, Browser browser) {
        List<String> key = List.of(room, password);
        CompletableFuture<BrowserSession> entry = new CompletableFuture<>();
        CompletableFuture<BrowserSession> earlier = entries.put(key, entry);
        try {
            if (earlier != null) {
                var unused = earlier.handle((session, failure) -> true).join();
            }
            return entry.completeAsync(() -> rooms.joinRoom(room, password, browser), entering)
                    .join();
        } finally {
            // If no thread could be started, the next browser must not wait.
            entry.cancel(false);
            entries.remove(key, entry);
        }
    }

    /** Throttles a client that exceeds the message rate. TCP backpressure holds back the rest. */
    private static final class RateLimiter {
        private long secondNs = System.nanoTime();
        private int count;

        void acquire() {
            long past = System.nanoTime() - secondNs;
            if (past >= 1_000_000_000L) {
                secondNs += past;
                count = 0;
            } else if (++count > MESSAGES_PER_SECOND_MAX) {
                pause();
            }
        }
    }

    /** Frees the port and disconnects all browsers. The rooms stay open. */
    @Override
    public void close() {
        rooms.updateListenUrls(addresses, false);
        server.stopListening();
        for (WebSocketConnection connection : List.copyOf(connections)) {
            connection.dismiss(GOING_AWAY, "this peer is leaving");
        }
    }
}
