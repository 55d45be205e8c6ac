package dev.starling.internal.libp2p.datagram;

import dev.starling.core.Env;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A bounded queue of datagrams with deadlines. A full queue drops its oldest datagrams, because the newest are the most useful. */
public final class DatagramQueue<T> {
    /** The memory that an entry needs beside its payload. */
    private static final int OVERHEAD_BYTES = 128;

    private record Entry<T>(T item, int bytes, long expiryNs) {}

    private final Deque<Entry<T>> entries = new ArrayDeque<>(2);
    private final int bytesMax;
    private final MemoryShare memory;
    private final DatagramDrop expiryReason;
    private final Consumer<DatagramDrop> dropped;
    private int bytes;

    public DatagramQueue(int bytesMax, MemoryShare memory, DatagramDrop expiryReason, Consumer<DatagramDrop> dropped) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.expiryReason = expiryReason;
        this.dropped = dropped;
    }

    public void add(T item, int payloadBytes, long expiryNs) {
        Entry<T> entry = new Entry<>(item, payloadBytes + OVERHEAD_BYTES, expiryNs);
        entries.add(entry);
        bytes += entry.bytes();
        while (bytes > bytesMax || !memory.resize(bytes)) {
            dropFirst(DatagramDrop.OVERFLOW);
        }
    }

    /** Removes and returns the oldest datagram that has not expired. */
    public @Nullable T poll(long nowNs) {
        expire(nowNs);
        return entries.isEmpty() ? null : removeFirst();
    }

    /** Drops the expired datagrams at the head of the queue. */
    public void expire(long nowNs) {
        while (!entries.isEmpty() && entries.element().expiryNs() < nowNs) {
            dropFirst(expiryReason);
        }
    }

    /** Returns the time after which the oldest datagram expires, or {@link Env#NEVER} if there is none. */
    public long nextExpiryNs() {
        return entries.isEmpty() ? Env.NEVER : entries.element().expiryNs();
    }

    public void clear() {
        while (!entries.isEmpty()) {
            dropFirst(DatagramDrop.CLOSED);
        }
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    private void dropFirst(DatagramDrop reason) {
        removeFirst();
        dropped.accept(reason);
    }

    private T removeFirst() {
        Entry<T> first = entries.remove();
        bytes -= first.bytes();
        memory.resize(bytes);
        return first.item();
    }
}
