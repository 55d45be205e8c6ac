package dev.starling.internal.http;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The open connections of one client: those in use, and a bounded number that wait for the next request. Thread-safe. */
final class ConnectionPool implements AutoCloseable {
    private static final int IDLE_MAX = 16;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    /** The connector is part of the match, so that a connection is never reused under a stricter address filter. */
    private record Idle(HttpConnection connection, TcpConnector connector, HttpUrl url, boolean inBody, long sinceNs) {}

    private final ArrayDeque<Idle> idle = new ArrayDeque<>();
    private final Set<HttpConnection> open = new HashSet<>();
    private boolean closed;

    HttpConnection connect(HttpUrl url, TcpConnector connector) throws IOException {
        HttpConnection connection = HttpConnection.open(url, connector);
        synchronized (this) {
            if (!closed) {
                open.add(connection);
                return connection;
            }
        }
        connection.close();
        throw new IOException("the client is closed");
    }

    /** Takes a connection to the URL's origin that is ready for a request. */
    Optional<HttpConnection> takeReady(HttpUrl url, TcpConnector connector) {
        return take(connector, one -> !one.inBody() && one.url().origin().equals(url.origin()));
    }

    /** Takes a connection that is in the middle of this URL's whole body, and has not passed the given position. */
    Optional<HttpConnection> takeInBody(HttpUrl url, TcpConnector connector, long position) {
        return take(
                connector,
                one -> one.inBody()
                        && one.url().equals(url)
                        && one.connection().body().position() <= position);
    }

    private synchronized Optional<HttpConnection> take(TcpConnector connector, Predicate<Idle> fits) {
        while (!idle.isEmpty() && System.nanoTime() - idle.getLast().sinceNs() > IDLE_TIMEOUT.toNanos()) {
            discard(idle.removeLast().connection());
        }
        Optional<Idle> found = idle.stream()
                .filter(one -> one.connector().equals(connector) && fits.test(one))
                .findFirst();
        found.ifPresent(idle::remove);
        return found.map(Idle::connection);
    }

    synchronized void keep(HttpConnection connection, TcpConnector connector, HttpUrl url, boolean inBody) {
        idle.addFirst(new Idle(connection, connector, url, inBody, System.nanoTime()));
        if (closed || idle.size() > IDLE_MAX) {
            discard(idle.removeLast().connection());
        }
    }

    synchronized void discard(HttpConnection connection) {
        open.remove(connection);
        connection.close();
    }

    @Override
    public synchronized void close() {
        closed = true;
        while (!idle.isEmpty()) {
            discard(idle.remove().connection());
        }
        open.forEach(HttpConnection::close);
    }
}
