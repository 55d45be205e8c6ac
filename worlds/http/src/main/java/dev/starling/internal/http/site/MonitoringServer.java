package dev.starling.internal.http.site;

import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.RequestGuard;
import dev.starling.internal.http.ServerLimits;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A read-only HTTP server for metrics and health checks. It has no authentication. */
public final class MonitoringServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;
    private static final int CONNECTIONS_PER_ADDRESS_MAX = 16;

    /** The response to a request. */
    public record Response(int status, String contentType, byte[] body) {}

    private final HttpServer server;
    private final Function<String, Response> responses;
    private final boolean loopback;

    private MonitoringServer(ServerSocket socket, Function<String, Response> responses) {
        server = new HttpServer(List.of(socket), ServerLimits.forNetwork(CONNECTIONS_MAX, CONNECTIONS_PER_ADDRESS_MAX));
        this.responses = responses;
        loopback = socket.getInetAddress().isLoopbackAddress();
    }

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free one
     * @param responses maps a path to its response; it is called on many threads, and may block
     */
    public static MonitoringServer open(String host, int port, Function<String, Response> responses)
            throws IOException {
        MonitoringServer opened = new MonitoringServer(ListeningSocket.open(host, port), responses);
        opened.server.start("monitoring server", opened::handle);
        return opened;
    }

    public int port() {
        return server.port();
    }

    private void handle(HttpExchange exchange) throws IOException {
        exchange.requireHost();
        // On loopback, a foreign name indicates DNS rebinding. On other addresses, scrapers may use any name.
        if (loopback
                && exchange.header("host")
                        .filter(host -> !RequestGuard.forLocalNetwork().allowsHost(host))
                        .isPresent()) {
            throw new HttpException(403, "use localhost or an IP address as the host name");
        }
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            exchange.respond(
                    405,
                    Map.of("Allow", "GET, HEAD", "Content-Type", "text/plain; charset=utf-8"),
                    "use GET or HEAD\n".getBytes(StandardCharsets.UTF_8));
            return;
        }
        exchange.requireNoBody();
        Response response = responses.apply(exchange.target().split("\\?", 2)[0]);
        exchange.respond(
                response.status(),
                Map.of("Content-Type", response.contentType(), "Cache-Control", "no-store"),
                response.body());
    }

    @Override
    public void close() {
        server.close();
    }
}
