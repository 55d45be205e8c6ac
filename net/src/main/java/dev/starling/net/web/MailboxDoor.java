package dev.starling.net.web;

import dev.starling.net.tcp.Backlog;
import dev.starling.net.tcp.WebConnection;
import dev.starling.peer.link.TextServer;
import dev.starling.transfer.Mailboxes;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Where {@link Mailboxes} are reached by WebSocket: {@code ws://HOST:PORT/v1}, as magic-wormhole's programs expect it. */
public final class MailboxDoor implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 2_000;
    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final int WAITING_BYTES_MAX = 8 << 20;
    private static final long WAITING_BYTES_ALL = 64 << 20;
    private static final int QUIET_MS = 60_000;
    private static final int LEAVING = 1001;
    private static final int NONSENSE = 1008;

    private final ServerSocket listening;
    private final Mailboxes mailboxes;
    private final Backlog backlog = new Backlog(WAITING_BYTES_MAX, WAITING_BYTES_ALL);
    private final Set<WebConnection> connections = ConcurrentHashMap.newKeySet();

    private MailboxDoor(ServerSocket listening, Mailboxes mailboxes) {
        this.listening = listening;
        this.mailboxes = mailboxes;
    }

    /**
     * Begins to serve.
     *
     * @param port 0 for any that is free
     * @throws LocalServer.PortTaken when somebody else listens there
     */
    public static MailboxDoor open(Mailboxes mailboxes, String host, int port) throws IOException {
        ServerSocket socket = ListeningSocket.open(host, port);
        MailboxDoor door = new MailboxDoor(socket, mailboxes);
        Thread.ofVirtual().name("mailbox door").start(door::accept);
        return door;
    }

    public int port() {
        return listening.getLocalPort();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket socket = listening.accept();
                if (connections.size() >= CONNECTIONS_MAX) {
                    socket.close();
                    continue;
                }
                WebConnection connection = new WebConnection(socket, MESSAGE_BYTES_MAX, backlog);
                connections.add(connection);
                Thread.ofVirtual().name("mailbox visitor").start(() -> serve(connection));
            } catch (IOException e) {
                pause(10);
            }
        }
    }

    private void serve(WebConnection connection) {
        try (connection) {
            WebConnection.Request request = connection.request();
            if (request.upgrade()) {
                visit(connection);
            } else {
                byte[] text = "a mailbox server of Starling: starling get CODE --relay-url ws://THIS-HOST:PORT/v1\n"
                        .getBytes(StandardCharsets.UTF_8);
                connection.answer(200, Map.of("Content-Type", "text/plain; charset=utf-8"), text, true);
            }
        } catch (IOException | WebConnection.Refused gone) {
            // Nobody is there to be told.
        } finally {
            connections.remove(connection);
        }
    }

    private void visit(WebConnection connection) throws IOException {
        Thread writer = Thread.ofVirtual().name("to a mailbox visitor").start(() -> write(connection));
        TextServer.Visit visit = mailboxes.enter(new TextServer.Visitor() {
            @Override
            public void send(String text) {
                connection.send(text);
            }

            @Override
            public void dismiss(String reason) {
                connection.dismiss(NONSENSE, reason);
            }
        });
        try {
            connection.messages(
                    new WebConnection.Messages() {
                        @Override
                        public void binary(byte[] message) {
                            visit.said(new String(message, StandardCharsets.UTF_8));
                        }

                        @Override
                        public void text(String message) {
                            visit.said(message);
                        }
                    },
                    QUIET_MS);
        } finally {
            visit.left();
            finish(writer);
        }
    }

    private static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The last words have a moment to leave. */
    private static void finish(Thread writer) {
        try {
            writer.join(500);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void write(WebConnection connection) {
        try {
            connection.write();
        } catch (IOException gone) {
            // The reading side learns it, too.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Frees the port, and sends everybody away; what waits in the mailboxes stays. */
    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException e) {
            // It listens no more in any case.
        }
        List.copyOf(connections).forEach(connection -> connection.dismiss(LEAVING, "this server is leaving"));
    }
}
