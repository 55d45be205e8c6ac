package dev.starling.internal.http.site;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.ServerLimits;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP server that listens only on 127.0.0.1 and [::1], and checks the host, origin and token of each request. It
 * allows 64 connections, request heads of 8 KiB, and ten seconds per request.
 */
public final class LocalServer implements AutoCloseable {
    static final ServerLimits LIMITS = new ServerLimits(64, 32, Duration.ofSeconds(10), 8 << 10, 8 << 10, 64, true);

    private static final int PORT_TRIES = 16;
    private static final Pattern PARAMETER = Pattern.compile("([a-zA-Z]{1,32})=([^&]{0,4096})");
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cache-Control",
            "no-store",
            "X-Frame-Options",
            "DENY");

    /**
     * The settings of a server.
     *
     * @param host {@code localhost}, {@code 127.0.0.1} or {@code ::1}
     * @param port the port, or 0 for any free one
     * @param token the {@link Token} that API requests must carry
     */
    public record Settings(String host, int port, String token, int bodyBytesMax) {
        /** Rejects a host that is not loopback, and an invalid port. */
        public Settings {
            if (!Set.of("localhost", "127.0.0.1", "::1", "[::1]").contains(host)) {
                throw new IllegalArgumentException(
                        "the page is for this machine only: it listens on localhost, 127.0.0.1 or" + " ::1, not on \""
                                + host + "\"; forward the port (ssh -L) to look from elsewhere");
            }
            if (port < 0 || port > 65_535) {
                throw new IllegalArgumentException("the port must be from 0 to 65535, not " + port);
            }
        }
    }

    /** Thrown when a port is in use. */
    public static final class PortTaken extends IOException {
        private static final long serialVersionUID = 1;

        PortTaken(int port, Throwable cause) {
            super("port " + port + " is taken by another program", cause);
        }
    }

    private final List<ServerSocket> listeners;
    private final HttpServer server;
    private final LocalAccessControl accessControl;
    private final Site site;
    private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();

    private LocalServer(List<ServerSocket> listeners, ServerLimits limits, Settings settings, Site site) {
        this.listeners = listeners;
        this.site = site;
        server = new HttpServer(listeners, limits);
        accessControl = new LocalAccessControl(settings.token(), server.port(), settings.bodyBytesMax());
    }

    /**
     * Starts the server.
     *
     * @throws PortTaken if another program listens on the port
     */
    public static LocalServer open(Settings settings, Site site) throws IOException {
        return open(settings, site, LIMITS);
    }

    static LocalServer open(Settings settings, Site site, ServerLimits limits) throws IOException {
        LocalServer local = new LocalServer(bind(settings), limits, settings, site);
        local.server.start("local server", local::handle);
        return local;
    }

    /** Binds the same port on both loopback addresses, or only on 127.0.0.1 if the machine has no IPv6. */
    private static List<ServerSocket> bind(Settings settings) throws IOException {
        IOException last =
                new BindException("no port is free for the web page; choose another port, or 0 for any free port");
        for (int i = 0; i < (settings.port() == 0 ? PORT_TRIES : 1); i++) {
            ServerSocket first = ListeningSocket.open("127.0.0.1", settings.port());
            try {
                return List.of(first, ListeningSocket.open("::1", first.getLocalPort()));
            } catch (PortTaken taken) {
                first.close();
                last = taken;
            } catch (IOException noIpv6) {
                return List.of(first);
            }
        }
        throw last;
    }

    /** Returns the port that the server listens on. */
    public int port() {
        return server.port();
    }

    /** Returns the bound addresses in a human-readable form. */
    public List<String> addresses() {
        return listeners.stream()
                .map(listener -> listener.getLocalSocketAddress().toString().replaceFirst("^.*/", ""))
                .toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        switch (answer(exchange)) {
            case WebAnswer.Content content ->
                exchange.respond(content.status(), headers(content.type()), content.body());
            case WebAnswer.Events events -> stream(exchange, events);
        }
    }

    private WebAnswer answer(HttpExchange exchange) throws IOException {
        URI target;
        try {
            target = new URI(exchange.target());
        } catch (URISyntaxException e) {
            throw new HttpException(400, "the request target is invalid: " + e.getReason());
        }
        String path = String.valueOf(target.getPath());
        Optional<WebAnswer> refusal =
                accessControl.refusal(exchange.method(), path, exchange.head().toMap());
        if (refusal.isPresent()) {
            exchange.closeAfterResponse();
            return refusal.get();
        }
        String body = new String(exchange.readBody(), StandardCharsets.UTF_8);
        try {
            return site.answer(new WebRequest(
                    exchange.method().equals("POST") ? "POST" : "GET", path, query(target.getQuery()), body));
        } catch (RuntimeException e) {
            return WebAnswer.error(500, "internal error: " + e.getClass().getSimpleName());
        }
    }

    private static Map<String, String> query(String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        Matcher found = PARAMETER.matcher(query == null ? "" : query);
        while (found.find()) {
            parameters.putIfAbsent(found.group(1), found.group(2));
        }
        return parameters;
    }

    private static Map<String, String> headers(String contentType) {
        Map<String, String> headers = new LinkedHashMap<>(HEADERS);
        headers.put("Content-Type", contentType);
        return headers;
    }

    private void stream(HttpExchange exchange, WebAnswer.Events events) throws IOException {
        OutputStream body = exchange.respondChunked(headers("text/event-stream; charset=utf-8"));
        if (exchange.method().equals("HEAD")) {
            return;
        }
        EventStream stream = new EventStream();
        streams.add(stream);
        try (OutputStream out = new BufferedOutputStream(body)) {
            events.opened().accept(stream);
            stream.writeTo(out);
        } finally {
            streams.remove(stream);
            stream.close();
        }
    }

    /** Ends all streams, and frees the port. */
    @Override
    public void close() {
        new ArrayList<>(streams).forEach(EventStream::close);
        server.close();
        server.interruptHandlers();
    }
}
