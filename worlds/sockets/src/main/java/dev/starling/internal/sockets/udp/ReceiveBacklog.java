package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * Queues low-priority datagrams while the state machine is behind, so that urgent ones reach it first. Confined to the
 * loop's thread.
 */
final class ReceiveBacklog implements SocketTable.Sink {
    /** The capacity, which holds two large SRP messages. */
    static final int WAITING_MAX = 2048;

    private record Waiting(int socket, Endpoint from, byte[] data) {}

    private final Predicate<byte[]> lowPriority;
    private final SocketTable.Sink machine;
    private final UdpCounters counts;
    private final Deque<Waiting> waiting = new ArrayDeque<>(0);

    ReceiveBacklog(Predicate<byte[]> lowPriority, SocketTable.Sink machine, UdpCounters counts) {
        this.lowPriority = lowPriority;
        this.machine = machine;
        this.counts = counts;
    }

    @Override
    public void received(int socket, Endpoint from, byte[] data) {
        if (!lowPriority.test(data)) {
            machine.received(socket, from, data);
        } else if (waiting.size() < WAITING_MAX) {
            waiting.add(new Waiting(socket, from, data));
        } else {
            counts.add(UdpCounter.RECEIVE_OVERLOAD);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Delivers up to this many of the oldest datagrams. */
    void drain(int most) {
        for (int i = 0; i < most && !waiting.isEmpty(); i++) {
            Waiting next = waiting.remove();
            machine.received(next.socket(), next.from(), next.data());
        }
    }
}
