package dev.starling.internal.nat.traversal;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The extra sockets of a peer behind a hard NAT, each of which gets its own external port. The more there are, the more
 * likely one of them hits a port that the remote peer has opened. The sockets are opened on demand and closed when
 * unused.
 *
 * @param <E> the event type of the machine that owns the pool
 */
public final class SocketPool<E> {
    private static final int OWNED_MAX = 64;
    private static final long UNUSED_NS = 30_000_000_000L;

    private enum Use {
        OPENING,
        IDLE,
        /** The socket carries a path to a peer. */
        OWNED
    }

    private final int size;
    private final Map<Integer, Use> sockets = new LinkedHashMap<>();
    private int next;
    private long closeAtNs = Env.NEVER;

    /**
     * Creates an empty pool.
     *
     * @param first the first socket number that the machine reserves for the pool
     * @param size the number of sockets in a full pool, not counting those that carry a path
     */
    public SocketPool(int first, int size) {
        next = first;
        this.size = size;
    }

    /** Returns the time at which {@link #closeUnused} next has work to do. */
    public long deadlineNs() {
        return closeAtNs;
    }

    /** Opens the missing sockets. Each becomes idle when the driver reports it as open. */
    public void fill(long nowNs, Consumer<? super DatagramOutput<E>> out) {
        closeAtNs = nowNs + UNUSED_NS;
        int free = count(Use.IDLE) + count(Use.OPENING);
        for (int i = free; i < size; i++) {
            sockets.put(next, Use.OPENING);
            out.accept(new DatagramOutput.OpenSocket<>(next++));
        }
    }

    private int count(Use use) {
        int count = 0;
        for (Use each : sockets.values()) {
            if (each == use) {
                count++;
            }
        }
        return count;
    }

    /** Records that the driver has opened the socket. */
    public void opened(int socket) {
        sockets.replace(socket, Use.OPENING, Use.IDLE);
    }

    /**
     * Records that the socket was closed or could not be opened, for example for lack of file descriptors. A smaller
     * pool is still useful.
     */
    public void failed(int socket) {
        sockets.remove(socket);
    }

    /** Returns the open sockets that carry no path. */
    public List<Integer> idle() {
        List<Integer> idle = new ArrayList<>();
        sockets.forEach((socket, use) -> {
            if (use == Use.IDLE) {
                idle.add(socket);
            }
        });
        return idle;
    }

    /** Returns whether the socket belongs to the pool. */
    public boolean owns(int socket) {
        return sockets.containsKey(socket);
    }

    /**
     * Assigns the socket to a path, so that it stays open. Returns false if too many are assigned or the socket is not
     * idle.
     */
    public boolean take(int socket) {
        if (sockets.get(socket) == Use.OWNED) {
            return true;
        }
        return count(Use.OWNED) < OWNED_MAX && sockets.replace(socket, Use.IDLE, Use.OWNED);
    }

    /** Closes a socket whose path is no longer needed. */
    public void release(int socket, Consumer<? super DatagramOutput<E>> out) {
        if (sockets.remove(socket) != null) {
            out.accept(new DatagramOutput.CloseSocket<>(socket));
        }
    }

    /** Closes the idle sockets if the pool has not been filled for a long time. */
    public void closeUnused(long nowNs, Consumer<? super DatagramOutput<E>> out) {
        if (nowNs < closeAtNs) {
            return;
        }
        closeAtNs = Env.NEVER;
        for (int socket : idle()) {
            release(socket, out);
        }
    }
}
