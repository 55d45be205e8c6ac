package dev.starling.internal.simulator;

import dev.starling.internal.simulator.tcp.TcpSegment;
import dev.starling.internal.simulator.time.Origin;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    private @Nullable Listener listener;
    private @Nullable SimHost host;

    /** Receives a description of each event, which helps to find where two runs diverge. It must not use the simulation. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Called before the event takes effect.
         *
         * @param timeNs the virtual time in nanoseconds
         * @param description returns a sentence for people, also after this call; its wording may change
         * @param hash the hash of the trace, including this event
         */
        void event(long timeNs, Supplier<String> description, long hash);

        /** Called instead of {@link #event} if the event is the turn of a task or a handler. By default, it calls that method. */
        default void taskRuns(long timeNs, Supplier<String> description, long hash) {
            event(timeNs, description, hash);
        }
    }

    /** Creates the hash of an empty trace. */
    public TraceHash() {}

    /** Sets the listener, replacing any earlier one. It does not change the run or the hash. */
    public void onEvent(Listener value) {
        listener = value;
    }

    /** Names the host of the next event. */
    TraceHash on(SimHost value) {
        host = value;
        return this;
    }

    void callbackRuns(long timeNs, Origin origin) {
        addHeader(timeNs, Simulator.TASK, 0);
        if (listener != null) {
            listener.event(timeNs, () -> "a callback runs" + origin.describe("scheduled"), state);
        }
    }

    void handlerRuns(long timeNs, String name, Origin origin) {
        if (listener != null) {
            listener.taskRuns(
                    timeNs, () -> "the task \"" + name + "\" runs" + origin.describe("after its wait"), state);
        }
    }

    private void report(long timeNs, int kind, int length) {
        SimHost at = host;
        host = null;
        if (listener != null) {
            listener.event(timeNs, () -> describe(kind, at, length), state);
        }
    }

    private static String describe(int kind, @Nullable SimHost host, int length) {
        if (kind >= Simulator.LOST) {
            return "a segment from " + host + " is lost (" + Drop.values()[kind - Simulator.LOST].code() + ")";
        } else if (kind >= Simulator.SEGMENT) {
            return host + " receives a " + TcpSegment.Kind.values()[kind - Simulator.SEGMENT] + " segment of " + length
                    + " bytes";
        } else if (kind >= Simulator.DROP) {
            return "a datagram from " + host + " is lost (" + Drop.values()[kind - Simulator.DROP].code() + ")";
        }
        return switch (kind) {
            case Simulator.ARRIVAL -> host + " receives a datagram of " + length + " bytes";
            case Simulator.TICK -> "a timer of " + host + " fires";
            case Simulator.LINK_CLOSED -> "a connection of " + host + " closes";
            default -> "a callback runs";
        };
    }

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
        addHeader(timeNs, kind, node);
        add(fromAddress << 16 ^ fromPort);
        add(hash(data, offset, length));
        report(timeNs, kind, length);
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
        addHeader(timeNs, kind, node);
        report(timeNs, kind, 0);
    }

    private void addHeader(long timeNs, int kind, int node) {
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
