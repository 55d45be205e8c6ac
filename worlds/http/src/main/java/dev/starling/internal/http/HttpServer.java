package dev.starling.internal.http;

import dev.starling.identity.Identity;
import dev.starling.internal.core.http.HttpException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 server for real sockets. Each connection has its own thread, so a handler may block, and a slow client slows only its
 * own handler.
 *
 * <p>At a connection limit, the connection that has waited longest for a request makes room for the new one. If all are busy, the new one
 * gets status 503. This class is thread-safe.
 */
public final class HttpServer implements AutoCloseable {
    private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(10);
    private static final Duration WATCHDOG_INTERVAL = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
    /** Most responses are complete within this time, so their clients need no thread to watch them. */
    private static final Duration WATCH_DELAY = Duration.ofMillis(50);
    /** This many refused connections may wait for their client to read the response. Further ones are closed right after it. */
    private static final int REFUSALS_MAX = 128;

    /** The application behind a server. Its methods are called on many threads at once. */
    public interface Handler {
        /**
         * Responds to a request. An unchecked exception closes the connection, after a 500 response if no response has begun.
         *
         * @throws HttpException before the response has begun, to reject the request with a plain-text error
         */
        void handle(HttpExchange exchange) throws IOException;

        /** Reports a request that is rejected with an {@link HttpException}, by the server or by {@link #handle}. */
        default void rejected(String reason) {}

        /** Reports a connection that got status 503 because of the connection limits. */
        default void overloaded() {}
    }

    private final List<ServerSocket> listeners;
    private final ServerLimits limits;
    private final List<Thread> acceptors = new CopyOnWriteArrayList<>();
    private final Set<ServerConnection> connections = ConcurrentHashMap.newKeySet();
    private final Set<Thread> serving = ConcurrentHashMap.newKeySet();
    /** The connections that count against the limits. This set guards itself and {@link #admittedByAddress}. */
    private final Set<ServerConnection> admitted = new HashSet<>();

    private final Map<InetAddress, Integer> admittedByAddress = new HashMap<>();
    private final Semaphore refusals = new Semaphore(REFUSALS_MAX);
    private final AtomicBoolean watchesScheduled = new AtomicBoolean();

    private volatile boolean listening = true;
    private volatile @Nullable Thread watchdog;
    private volatile @Nullable ExecutorService pool;
    private volatile @Nullable SelfSignedTls tls;

    /** Takes over bound sockets. No connection is accepted before {@link #start}. */
    public HttpServer(List<ServerSocket> listeners, ServerLimits limits) {
        this.listeners = List.copyOf(listeners);
        this.limits = limits;
    }

    /** Also serves HTTPS on the same ports, with the identity's self-signed certificate. Call it before {@link #start}. */
    public void acceptTls(Identity identity) {
        tls = new SelfSignedTls(identity);
    }

    /** Starts to accept connections. The name is for the threads. */
    public void start(String name, Handler handler) {
        start(
                name,
                handler,
                Thread.ofVirtual(),
                task -> Thread.ofVirtual().name(name).start(task));
    }

    /**
     * Starts like {@link #start(String, Handler)}, but on platform threads, for a handler that computes and reads files. Virtual threads
     * are not preempted, so such handlers would hold up all others, and each request would pass through the JDK's poller thread.
     */
    public void startOnPlatformThreads(String name, Handler handler) {
        // The connection limit bounds the pool, and its idle threads end after a minute.
        ExecutorService threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name(name).factory());
        pool = threads;
        start(name, handler, Thread.ofPlatform().daemon(), threads);
    }

    private void start(String name, Handler handler, Thread.Builder acceptor, Executor threads) {
        for (ServerSocket listener : listeners) {
            acceptors.add(acceptor.name(name + " acceptor").start(() -> accept(listener, name, handler, threads)));
        }
        watchdog = Thread.ofVirtual().name(name + " watchdog").start(this::closeStalledConnections);
    }

    /** Returns the port of the first socket. */
    public int port() {
        return listeners.getFirst().getLocalPort();
    }

    /** Tests whether the server has not been stopped. */
    public boolean isListening() {
        return listening;
    }

    private void accept(ServerSocket listener, String name, Handler handler, Executor threads) {
        while (listening) {
            try {
                Socket socket = listener.accept();
                ServerConnection connection = new ServerConnection(socket, tls, limits, this::scheduleWatches);
                if (admit(connection)) {
                    connections.add(connection);
                    threads.execute(() -> serve(connection, handler));
                } else {
                    handler.overloaded();
                    refuse(connection, name);
                }
            } catch (IOException closedOrOutOfDescriptors) {
                if (listening) {
                    LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
                }
            }
        }
    }

    private boolean admit(ServerConnection connection) {
        InetAddress address = connection.address();
        synchronized (admitted) {
            boolean addressFull = admittedByAddress.getOrDefault(address, 0) >= limits.connectionsPerAddressMax();
            if ((addressFull || admitted.size() >= limits.connectionsMax())
                    && !evictIdle(other -> !addressFull || other.address().equals(address))) {
                return false;
            }
            admitted.add(connection);
            admittedByAddress.merge(address, 1, Integer::sum);
            return true;
        }
    }

    /** Ends the eligible connection that has waited longest for a request, and returns whether there was one. */
    private boolean evictIdle(Predicate<ServerConnection> eligible) {
        record Idle(ServerConnection connection, long sinceNs) {}
        List<Idle> oldestFirst = admitted.stream()
                .filter(eligible)
                .map(connection -> new Idle(connection, connection.idleSinceNs()))
                .sorted(Comparator.comparingLong(Idle::sinceNs))
                .toList();
        for (Idle idle : oldestFirst) {
            if (idle.connection().evictIfIdle()) {
                release(idle.connection());
                return true;
            }
        }
        return false;
    }

    private void release(ServerConnection connection) {
        synchronized (admitted) {
            if (admitted.remove(connection)) {
                admittedByAddress.computeIfPresent(
                        connection.address(), (address, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    private void refuse(ServerConnection connection, String name) {
        if (!refusals.tryAcquire()) {
            connection.refuse(/* linger= */ false);
            return;
        }
        Thread.ofVirtual().name(name + " refusal").start(() -> {
            try {
                connection.refuse(/* linger= */ true);
            } finally {
                refusals.release();
            }
        });
    }

    private void serve(ServerConnection connection, Handler handler) {
        serving.add(Thread.currentThread());
        try (connection) {
            connection.serve(handler);
        } catch (IOException disconnected) {
            // The client has gone or timed out, so there is no one to send an error to.
        } finally {
            serving.remove(Thread.currentThread());
            release(connection);
            connections.remove(connection);
            if (!listening) {
                LockSupport.unpark(watchdog);
            }
        }
    }

    private void scheduleWatches() {
        if (watchesScheduled.compareAndSet(false, true)) {
            Thread.ofVirtual().name("disconnect watch timer").start(() -> {
                LockSupport.parkNanos(WATCH_DELAY.toNanos());
                watchesScheduled.set(false);
                connections.forEach(ServerConnection::startWatch);
            });
        }
    }

    /** Blocking sockets have no timeout for a write, or for a whole TLS record. */
    private void closeStalledConnections() {
        while (listening || !connections.isEmpty()) {
            LockSupport.parkNanos(WATCHDOG_INTERVAL.toNanos());
            // Unlike a lambda, this loop loads no class, which fails once a container has closed the class loader.
            for (ServerConnection connection : connections) {
                if (connection.isStalled()) {
                    connection.close();
                }
            }
        }
    }

    /** Frees the ports. Open connections continue, and the server's threads end with the last of them. */
    public void stopListening() {
        listening = false;
        for (ServerSocket listener : listeners) {
            try {
                listener.close();
            } catch (IOException ignored) {
                // The socket accepts nothing more in any case.
            }
        }
        // The JDK releases a port only when the thread that is blocked in accept() has returned.
        acceptors.forEach(HttpServer::join);
        ExecutorService threads = pool;
        if (threads != null) {
            threads.shutdown();
        }
        Thread watching = watchdog;
        LockSupport.unpark(watching);
        if (watching != null && connections.isEmpty()) {
            join(watching);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the handlers that are running. This is not part of {@link #close}, because an interrupt closes file channels. */
    public void interruptHandlers() {
        serving.forEach(Thread::interrupt);
    }

    /** Frees the ports and closes all connections. */
    @Override
    public void close() {
        stopListening();
        connections.forEach(ServerConnection::close);
    }
}
