package dev.starling.datagram;

import dev.starling.internal.core.util.SuspensionDetector;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.DatagramQueue;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The datagrams of one socket that wait for the application. This class is thread-safe. */
final class ReceiveQueue {
    private static final int BYTES_MAX = 4 << 20;

    /** The size that the queue may always have. */
    private static final int BYTES_MIN = 256 << 10;

    private final ProtocolHost host;
    private final WaitPoint waitPoint;
    private final Consumer<DatagramDrop> dropped;
    private final DatagramQueue<Datagram> queue;
    private final SuspensionDetector suspension = new SuspensionDetector();
    private boolean closed;

    ReceiveQueue(ProtocolHost host, SocketMemory memory, Consumer<DatagramDrop> dropped) {
        this.host = host;
        this.dropped = dropped;
        waitPoint = InternalHost.of(host).waitPoint();
        queue = new DatagramQueue<>(BYTES_MAX, memory.newShare(BYTES_MIN), DatagramDrop.LATE, dropped);
    }

    static PeerException closedException() {
        return new PeerException(PeerException.Code.CLOSED, "the datagram socket is closed");
    }

    void add(Datagram datagram, long expiryNs) {
        synchronized (queue) {
            if (closed) {
                dropped.accept(DatagramDrop.CLOSED);
                return;
            }
            expire();
            queue.add(datagram, datagram.payload().length, expiryNs);
        }
        waitPoint.signal();
    }

    private void expire() {
        long nowNs = host.eventLoop().nowNs();
        queue.expire(nowNs + suspension.sleptNs(nowNs, host.eventLoop().epochMs()));
    }

    Optional<Datagram> take(Duration timeout) {
        long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        long beganNs = host.eventLoop().nowNs();
        while (true) {
            Datagram next = poll();
            long leftNs = timeoutNs - (host.eventLoop().nowNs() - beganNs);
            if (next != null || leftNs <= 0) {
                return Optional.ofNullable(next);
            }
            waitPoint.await(this::isReady, Duration.ofNanos(leftNs));
        }
    }

    private @Nullable Datagram poll() {
        synchronized (queue) {
            if (closed) {
                throw closedException();
            }
            expire();
            Datagram next = queue.poll(host.eventLoop().nowNs());
            if (next != null) {
                host.incrementCounter("datagram-received");
            }
            return next;
        }
    }

    private boolean isReady() {
        synchronized (queue) {
            return closed || !queue.isEmpty();
        }
    }

    void close() {
        synchronized (queue) {
            closed = true;
            queue.clear();
        }
        waitPoint.signal();
    }
}
