package dev.starling.internal.libp2p.yamux;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** A chunked buffer for the bytes that were written to a stream and could not be sent yet. */
final class YamuxSendBuffer {
    private final YamuxChunkPool pool;
    private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
    private int head;
    private int size;

    YamuxSendBuffer(YamuxChunkPool pool) {
        this.pool = pool;
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Appends a copy of all of {@code data}. */
    void add(ByteBuffer data) {
        while (data.hasRemaining()) {
            int tail = (head + size) % YamuxChunkPool.BYTES;
            if (tail == 0 || chunks.isEmpty()) {
                chunks.addLast(pool.acquire());
            }
            int n = Math.min(data.remaining(), YamuxChunkPool.BYTES - tail);
            data.get(chunks.getLast(), tail, n);
            size += n;
        }
    }

    /** Moves the first {@code n} bytes to {@code out}. */
    void moveTo(ByteBuffer out, int n) {
        int left = n;
        while (left > 0) {
            int piece = Math.min(left, YamuxChunkPool.BYTES - head);
            out.put(chunks.getFirst(), head, piece);
            left -= piece;
            size -= piece;
            head += piece;
            if (head == YamuxChunkPool.BYTES || size == 0) {
                pool.release(chunks.removeFirst());
                head = 0;
            }
        }
    }

    /** Discards the contents and returns the chunks to the pool. */
    void clear() {
        while (!chunks.isEmpty()) {
            pool.release(chunks.removeFirst());
        }
        head = 0;
        size = 0;
    }
}
