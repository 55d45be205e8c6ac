package dev.starling.internal.transfer.web;

import dev.starling.config.Refusal;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.http.HttpServer;
import dev.starling.internal.http.ServerLimits;
import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.websocket.MemoryBudget;
import dev.starling.internal.http.websocket.WebSocketConnection;
import dev.starling.peer.protocol.TextServer;
import dev.starling.transfer.Mailboxes;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A magic-wormhole mailbox server. It serves {@link Mailboxes} over WebSocket at {@code ws://HOST:PORT/v1}. */
public final class MailboxWebServer implements AutoCloseable {
    /** This exceeds the limit of a seed's {@link Mailboxes}, so that a full server still sees a new client and can share fairly. */
    private static final int CONNECTIONS_MAX = 2_064;

    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final int WAITING_BYTES_MAX = 8 << 20;
    private static final long WAITING_BYTES_ALL =
            Math.min(64 << 20, HeapBudgets.PROCESS.limitBytes(HeapBudgets.Use.MAILBOX_QUEUES));
    private static final int PING_INTERVAL_MS = 60_000;
    private static final int GOING_AWAY = 1001;
    private static final int POLICY_VIOLATION = 1008;

    private final HttpServer server;
    private final Mailboxes mailboxes;
    private final MemoryBudget backlog = new MemoryBudget(WAITING_BYTES_MAX, WAITING_BYTES_ALL);
    private final Set<WebSocketConnection> connections = ConcurrentHashMap.newKeySet();

    private MailboxWebServer(ServerSocket listening, Mailboxes mailboxes) {
        server = new HttpServer(List.of(listening), ServerLimits.forNetwork(CONNECTIONS_MAX, CONNECTIONS_MAX));
        this.mailboxes = mailboxes;
    }

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free one
     * @throws LocalServer.PortTaken if the port is in use
     */
    public static MailboxWebServer open(Mailboxes mailboxes, String host, int port) throws IOException {
        ServerSocket socket = ListeningSocket.open(host, port);
        MailboxWebServer opened = new MailboxWebServer(socket, mailboxes);
        opened.server.start("mailbox server", new HttpServer.Handler() {
            @Override
            public void handle(HttpExchange exchange) throws IOException {
                opened.handle(exchange);
            }

            @Override
            public void overloaded() {
                mailboxes.reportOverload();
            }
        });
        return opened;
    }

    public int port() {
        return server.port();
    }

    private void handle(HttpExchange exchange) throws IOException {
        exchange.requireNoBody();
        IpAddress address = IpAddress.of(exchange.remote().getAddress().getAddress());
        Optional<String> refusal = mailboxes.checkAdmission(address);
        if (refusal.isPresent()) {
            throw refusal.get().equals(Refusal.FULL)
                    ? new HttpException(503, "this mailbox server has too many connections; try again later")
                    : new HttpException(403, "this mailbox server does not allow " + address + "; ask its operator");
        }
        if (!exchange.hasHeader("upgrade")) {
            byte[] text = "a mailbox server of Starling: starling get CODE --relay-url ws://THIS-HOST:PORT/v1\n"
                    .getBytes(StandardCharsets.UTF_8);
            exchange.respond(200, Map.of("Content-Type", "text/plain; charset=utf-8"), text);
            return;
        }
        WebSocketConnection connection = WebSocketConnection.forRequest(exchange, MESSAGE_BYTES_MAX, backlog);
        connections.add(connection);
        try (connection) {
            if (!server.isListening()) {
                connection.dismiss(GOING_AWAY, "this server is leaving");
            }
            visit(connection, address);
        } finally {
            connections.remove(connection);
        }
    }

    private void visit(WebSocketConnection connection, IpAddress address) throws IOException {
        connection.start();
        TextServer.ClientSession visit = mailboxes.accept(
                new TextServer.ClientConnection() {
                    @Override
                    public void send(String text) {
                        connection.send(text);
                    }

                    @Override
                    public void disconnect(String reason) {
                        connection.dismiss(POLICY_VIOLATION, reason);
                    }
                },
                address);
        try {
            connection.read(
                    new WebSocketConnection.Listener() {
                        @Override
                        public void binary(byte[] message) {
                            visit.received(new String(message, StandardCharsets.UTF_8));
                            pause(visit.throttleDelay(message.length));
                        }

                        @Override
                        public void text(String message) {
                            visit.received(message);
                            pause(visit.throttleDelay(message.getBytes(StandardCharsets.UTF_8).length));
                        }
                    },
                    PING_INTERVAL_MS);
        } finally {
            visit.disconnected();
        }
    }

    /** Delays the next read on this connection's virtual thread, so that TCP slows the client down. */
    private static void pause(Duration time) {
        try {
            if (time.isPositive()) {
                Thread.sleep(time);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Frees the port and disconnects all clients. The mailboxes keep their messages. */
    @Override
    public void close() {
        server.stopListening();
        List.copyOf(connections).forEach(connection -> connection.dismiss(GOING_AWAY, "this server is leaving"));
    }
}
