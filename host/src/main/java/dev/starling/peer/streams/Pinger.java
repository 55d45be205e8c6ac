package dev.starling.peer.streams;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.ping.PingResponder;
import dev.starling.text.Times;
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
final class Pinger implements HostProtocol {
    private static final int WORD_BYTES = 8;

    private final LinkLoop home;
    private final Supplier<WaitPoint> waitPoint;
    /** The queues of the connections that have a ping in progress. */
    private final Map<HostedConnection, Line> lines = new HashMap<>();

    private final AtomicLong numbers = new AtomicLong();

    /** The callers that ping one connection. Guarded by {@link #lines}. */
    private static final class Line {
        final WaitPoint free;
        int askers;
        /** The number of the caller whose turn it is, or 0 if the stream is free. */
        long turn;
        /** The stream that the previous caller has left open for the next. */
        @Nullable
        Stream stream;

        Line(WaitPoint free) {
            this.free = free;
        }
    }

    /**
     * @param home provides the clock and the randomness
     * @param waitPoint creates wait points
     */
    Pinger(LinkLoop home, Supplier<WaitPoint> waitPoint) {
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
        Line line = join(connection);
        boolean mine = false;
        try {
            mine = line.free.await(() -> isTurnOf(line, self), timeout);
            Duration left = timeout.minusNanos(home.nowNs() - beganNs);
            if (!mine || !left.isPositive()) {
                throw new PeerException(
                        PeerException.Code.TIMEOUT,
                        connection.remote() + " did not answer the earlier pings within " + Times.text(timeout));
            }
            return ask(connection, line, left);
        } finally {
            leave(connection, line, self);
        }
    }

    private Line join(HostedConnection connection) {
        synchronized (lines) {
            Line line = lines.computeIfAbsent(connection, of -> new Line(waitPoint.get()));
            line.askers++;
            return line;
        }
    }

    private boolean isTurnOf(Line line, long self) {
        synchronized (lines) {
            if (line.turn == 0) {
                line.turn = self;
            }
            return line.turn == self;
        }
    }

    /** Ends a caller's turn. The last caller closes the stream. */
    private void leave(HostedConnection connection, Line line, long self) {
        Stream unused = null;
        synchronized (lines) {
            if (line.turn == self) {
                line.turn = 0;
            }
            if (--line.askers == 0) {
                lines.remove(connection);
                unused = line.stream;
            }
        }
        line.free.signal();
        if (unused != null) {
            unused.close();
        }
    }

    /**
     * Pings on the existing stream if it is still usable, and otherwise on a new one. js-libp2p closes a ping stream
     * ten seconds after it was opened.
     */
    private Duration ask(HostedConnection connection, Line line, Duration timeout) {
        Stream left = line.stream;
        line.stream = null;
        if (left != null) {
            try {
                return ask(connection, line, left, timeout);
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.RESET && e.code() != PeerException.Code.CLOSED) {
                    throw e;
                }
            }
        }
        return ask(connection, line, connection.open(PingResponder.PROTOCOL), timeout);
    }

    private Duration ask(HostedConnection connection, Line line, Stream stream, Duration timeout) {
        try {
            byte[] question = randomBytes(PingResponder.PING_BYTES, timeout);
            stream.timeout(timeout);
            long sentNs = home.nowNs();
            stream.write(question);
            byte[] answer = stream.readExactly(question.length);
            long rttNs = home.nowNs() - sentNs;
            if (!Arrays.equals(question, answer)) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL, connection.remote() + " answered a ping with other bytes");
            }
            line.stream = stream;
            return Duration.ofNanos(rttNs);
        } catch (PeerException e) {
            stream.reset();
            throw e;
        }
    }

    private byte[] randomBytes(int bytes, Duration timeout) {
        Pending<byte[]> made = new Pending<>(waitPoint.get());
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
                .orElseThrow(() -> new PeerException(PeerException.Code.CLOSED, "the peer is closed"));
    }
}
