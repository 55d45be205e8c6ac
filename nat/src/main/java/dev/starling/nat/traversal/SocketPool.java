package dev.starling.nat.traversal;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The many sockets of a peer behind a hard NAT, each with an external port of its own: the more there are, the likelier
 * one meets a port that the other side has opened. Opened when first needed, closed when unused.
 *
 * @param <E> the events of the machine that has the pool
 */
public final class SocketPool<E> {
    private static final int OWNED_MAX = 64;
    private static final long UNUSED_NS = 30_000_000_000L;

    private enum Use {
        OPENING,
        IDLE,
        /** It reaches a peer. */
        OWNED
    }

    private final int size;
    private final Map<Integer, Use> sockets = new LinkedHashMap<>();
    private int next;
    private long closeAtNs = Env.NEVER;

    /**
     * An empty pool.
     *
     * @param first the first of the numbers that the machine leaves to the pool's sockets
     * @param size how many sockets it has when it is filled, besides those that reach a peer
     */
    public SocketPool(int first, int size) {
        next = first;
        this.size = size;
    }

    /** When {@link #closeUnused} next has something to do. */
    public long deadlineNs() {
        return closeAtNs;
    }

    /** Opens what is missing; the sockets become idle as the world reports them. */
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

    /** The world has opened the socket. */
    public void opened(int socket) {
        sockets.replace(socket, Use.OPENING, Use.IDLE);
    }

    /** The world has closed the socket or could not open it, as when descriptors run out: fewer sockets still help. */
    public void failed(int socket) {
        sockets.remove(socket);
    }

    /** The open sockets that reach nobody. */
    public List<Integer> idle() {
        List<Integer> idle = new ArrayList<>();
        sockets.forEach((socket, use) -> {
            if (use == Use.IDLE) {
                idle.add(socket);
            }
        });
        return idle;
    }

    /** Whether the socket is one of the pool's. */
    public boolean owns(int socket) {
        return sockets.containsKey(socket);
    }

    /** The socket reaches a peer now and stays open for it; false when too many do. */
    public boolean take(int socket) {
        if (sockets.get(socket) == Use.OWNED) {
            return true;
        }
        return count(Use.OWNED) < OWNED_MAX && sockets.replace(socket, Use.IDLE, Use.OWNED);
    }

    /** The peer that the socket reached is gone. */
    public void release(int socket, Consumer<? super DatagramOutput<E>> out) {
        if (sockets.remove(socket) != null) {
            out.accept(new DatagramOutput.CloseSocket<>(socket));
        }
    }

    /** Closes the idle sockets when the pool was last filled long ago. */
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
