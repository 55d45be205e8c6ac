package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements both sides of the ping protocol, which measures the time to echo 32 random bytes. Each connection has only
 * one ping stream at a time (ping/ping.md), so concurrent callers take turns on it. This class is thread-safe.
 */
final class PingService implements HostProtocol {
    private static final int WORD_BYTES = 8;

    private final LinkLoop home;
    private final Supplier<WaitPoint> waitPoint;
    /** The queues of the connections that have a ping in progress. */
    private final Map<HostedConnection, PingQueue> queues = new HashMap<>();

    private final AtomicLong numbers = new AtomicLong();

    /** The callers that ping one connection. Guarded by {@link #queues}. */
    private static final class PingQueue {
        final WaitPoint free;
        int callers;
        /** The number of the caller whose turn it is, or 0 if the stream is free. */
        long turn;
        /** The stream that the previous caller has left open for the next. */
        @Nullable
        Stream stream;

        PingQueue(WaitPoint free) {
            this.free = free;
        }
    }

    /**
     * @param home provides the clock and the randomness
     * @param waitPoint creates wait points
     */
    PingService(LinkLoop home, Supplier<WaitPoint> waitPoint) {
        this.home = home;
        this.waitPoint = waitPoint;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(PingResponder.PROTOCOL, connection -> StreamUse.of(new PingResponder()));
    }

    /**
     * Measures one round trip. Time spent waiting for other callers counts towards the timeout but not towards the
     * result.
     */
    Duration ping(HostedConnection connection, Duration timeout) {
        long beganNs = home.nowNs();
        long self = numbers.incrementAndGet();
        PingQueue queue = join(connection);
        boolean mine = false;
        try {
            mine = queue.free.await(() -> isTurnOf(queue, self), timeout);
            Duration left = timeout.minusNanos(home.nowNs() - beganNs);
            if (!mine || !left.isPositive()) {
                throw new PeerException(
                        PeerException.Code.TIMEOUT,
                        connection.remote() + " did not answer the earlier pings within " + Timeouts.text(timeout)
                                + ", so no further ping was sent; the connection may be lost");
            }
            return sendPing(connection, queue, left);
        } finally {
            leave(connection, queue, self);
        }
    }

    private PingQueue join(HostedConnection connection) {
        synchronized (queues) {
            PingQueue queue = queues.computeIfAbsent(connection, of -> new PingQueue(waitPoint.get()));
            queue.callers++;
            return queue;
        }
    }

    private boolean isTurnOf(PingQueue queue, long self) {
        synchronized (queues) {
            if (queue.turn == 0) {
                queue.turn = self;
            }
            return queue.turn == self;
        }
    }

    /** Ends a caller's turn. The last caller closes the stream. */
    private void leave(HostedConnection connection, PingQueue queue, long self) {
        Stream unused = null;
        synchronized (queues) {
            if (queue.turn == self) {
                queue.turn = 0;
            }
            if (--queue.callers == 0) {
                queues.remove(connection);
                unused = queue.stream;
            }
        }
        queue.free.signal();
        if (unused != null) {
            unused.close();
        }
    }

    /**
     * Pings on the existing stream if it is still usable, and otherwise on a new one. js-libp2p closes a ping stream
     * ten seconds after it was opened.
     */
    private Duration sendPing(HostedConnection connection, PingQueue queue, Duration timeout) {
        long beganNs = home.nowNs();
        Stream left = queue.stream;
        queue.stream = null;
        if (left != null) {
            try {
                return sendPing(connection, queue, left, timeout);
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.RESET && e.code() != PeerException.Code.CLOSED) {
                    throw e;
                }
            }
        }
        Stream opened = connection.open(remaining(timeout, beganNs), PingResponder.PROTOCOL);
        return sendPing(connection, queue, opened, remaining(timeout, beganNs));
    }

    /** Returns the rest of a timeout. It is always positive, so that the next wait reports the timeout. */
    private Duration remaining(Duration timeout, long beganNs) {
        Duration left = timeout.minusNanos(home.nowNs() - beganNs);
        return left.isPositive() ? left : Duration.ofMillis(1);
    }

    private Duration sendPing(HostedConnection connection, PingQueue queue, Stream stream, Duration timeout) {
        try {
            long beganNs = home.nowNs();
            byte[] payload = randomBytes(PingResponder.PING_BYTES, timeout);
            stream.timeout(remaining(timeout, beganNs));
            long sentNs = home.nowNs();
            stream.write(payload);
            byte[] echo = stream.readExactly(payload.length);
            long rttNs = home.nowNs() - sentNs;
            if (!Arrays.equals(payload, echo)) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        connection.remote()
                                + " answered a ping with other bytes than were sent, which violates the ping protocol");
            }
            queue.stream = stream;
            return Duration.ofNanos(rttNs);
        } catch (PeerException e) {
            stream.reset();
            throw e;
        }
    }

    private byte[] randomBytes(int bytes, Duration timeout) {
        Pending<byte[]> made = new DefaultPending<>(waitPoint.get());
        home.execute(() -> {
            byte[] random = new byte[bytes];
            for (int at = 0; at < bytes; at += WORD_BYTES) {
                long word = home.random().nextLong();
                for (int i = at; i < Math.min(bytes, at + WORD_BYTES); i++, word >>>= 8) {
                    random[i] = (byte) word;
                }
            }
            made.complete(random);
        });
        return made.await(timeout)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.CLOSED,
                        "the local peer is closed, so it can no longer be used; open a new one"));
    }
}
