package dev.starling.sim;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A running hash of all events of a simulation, in order. Two runs with equal hashes almost certainly had the same
 * events. The hash has 64 bits and is not cryptographic. This class is not thread-safe.
 */
public final class TraceHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long C1 = 0x9e3779b97f4a7c15L;
    private static final long C2 = 0xbf58476d1ce4e5b9L;

    private long state = C1;
    private long count;

    /** Creates the hash of an empty trace. */
    public TraceHash() {}

    void add(long value) {
        long x = (value + C1) * C2;
        x ^= x >>> 31;
        state = Long.rotateLeft(state ^ x, 27) * C1 + C2;
    }

    /** Adds an event with its time, kind, node, payload and source address. */
    void event(long timeNs, int kind, int node, byte[] data, long fromAddress, int fromPort) {
        event(timeNs, kind, node, data, 0, data.length, fromAddress, fromPort);
    }

    /** Adds an event whose payload is a part of an array. */
    void event(long timeNs, int kind, int node, byte[] data, int offset, int length, long fromAddress, int fromPort) {
        event(timeNs, kind, node);
        add(fromAddress << 16 ^ fromPort);
        add(hash(data, offset, length));
    }

    /** Hashes eight bytes at a time, because payloads dominate the cost of tracing. */
    private static long hash(byte[] data, int offset, int length) {
        long h = length * C1;
        int end = offset + length;
        int i = offset;
        for (; i + Long.BYTES <= end; i += Long.BYTES) {
            h = Long.rotateLeft((h ^ (long) LONGS.get(data, i)) * C2, 29);
        }
        for (; i < end; i++) {
            h = Long.rotateLeft((h ^ data[i]) * C2, 29);
        }
        return h;
    }

    void event(long timeNs, int kind, int node) {
        count++;
        add(timeNs);
        add(((long) kind << 32) ^ node);
    }

    /** Returns the number of events that have been hashed. */
    public long events() {
        return count;
    }

    /** Returns the current hash as 16 hexadecimal digits. */
    public String hex() {
        return String.format("%016x", state);
    }
}
