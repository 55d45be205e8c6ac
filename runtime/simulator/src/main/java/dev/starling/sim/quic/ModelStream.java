package dev.starling.sim.quic;

import dev.starling.peer.flow.ReceiveWindow;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The state of one stream of the QUIC model. */
final class ModelStream {
    final int id;

    final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>(2);
    long sentBytes;
    long sendLimit = ReceiveWindow.INITIAL_BYTES;
    boolean finishing;
    boolean finSent;

    final ReceiveWindow window;
    /** Data that has arrived beyond the window. The real transport leaves it in quiche. */
    final ArrayDeque<ByteBuffer> held = new ArrayDeque<>(2);

    int unreadBytes;
    long discardedBytes;
    boolean finReceived;
    boolean finDelivered;
    boolean discarding;

    ModelStream(int id, ReceiveWindow window) {
        this.id = id;
        this.window = window;
    }

    /** Returns whether the application has closed both directions and all its data is sent. */
    boolean isAbandoned() {
        return finSent && discarding;
    }

    boolean isDone() {
        return finSent && finDelivered && unreadBytes == 0;
    }

    static long bytes(ArrayDeque<ByteBuffer> queue) {
        return queue.stream().mapToLong(ByteBuffer::remaining).sum();
    }
}
