package dev.starling.internal.ipfs.exchange;

import dev.starling.core.Env;
import dev.starling.internal.ipfs.bitswap.BitswapStream;
import dev.starling.internal.ipfs.bitswap.BitswapVersion;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages on one connection. A stream is opened on demand and closed when it has been idle, before Helia would reset it. Messages
 * that are lost with a stream are not sent again, because clients repeat their wants. {@link #send} may be called from any thread.
 */
final class OutboundStreams {
    private static final long IDLE_NS = 5_000_000_000L;
    /** A stream whose reader takes nothing for this many idle periods is reset. */
    private static final int STALLED_PERIODS = 6;
    /** The same for a stream that the reader does not end after we have. */
    private static final int LINGERING_PERIODS = 24;

    private static final int WAITING_BYTES_MAX = 16 << 20;

    /** The position in the stream at which a message ends. */
    private record Mark(long position, Runnable onSent) {}

    final HostConnection connection;
    final BitswapVersion version;
    private final ProtocolHost host;
    private @Nullable Sender current;

    OutboundStreams(ProtocolHost host, HostConnection connection, BitswapVersion version) {
        this.host = host;
        this.connection = connection;
        this.version = version;
    }

    /**
     * Sends an encoded message.
     *
     * @param onSent called on the connection's event loop when the multiplexer has taken the message, or when it was lost
     */
    void send(List<ByteBuffer> pieces, Runnable onSent) {
        connection.loop().execute(() -> {
            Sender sender = current;
            if (sender == null || sender.finishing || sender.over) {
                sender = new Sender();
                current = sender;
                sender.open();
            }
            sender.write(pieces, onSent);
        });
    }

    /**
     * Resets the current stream if its reader has taken none of the waiting bytes for the given time. May be called from any thread.
     *
     * @param onReset called on the connection's event loop, before the messages are reported as lost
     */
    void resetIfStalled(long stallNs, Runnable onReset) {
        connection.loop().execute(() -> {
            Sender sender = current;
            if (sender != null
                    && !sender.over
                    && sender.taken < sender.written
                    && connection.loop().nowNs() - sender.progressNs >= stallNs) {
                onReset.run();
                Objects.requireNonNull(sender.stream).reset();
            }
        });
    }

    /** Ends the current stream after its messages. May be called from any thread. */
    void close() {
        connection.loop().execute(() -> {
            if (current != null) {
                current.finish();
            }
        });
    }

    private final class Sender implements StreamUse.Result<Boolean> {
        private final Deque<Mark> marks = new ArrayDeque<>();
        private final LinkLoop.Timer timer = connection.loop().timer(this::check);
        private @Nullable OpenedStream stream;
        private long written;
        private long taken;
        private long takenAtCheck;
        private long activeNs;
        /** The time at which the reader last took bytes, or at which bytes began to wait. */
        private long progressNs;

        private int quietPeriods;
        private boolean finishing;
        private boolean over;

        void open() {
            timer.at(connection.loop().nowNs() + IDLE_NS);
            stream = connection.open(List.of(version.protocol()), new StreamUse<>(BitswapStream.outbound(), this));
        }

        void write(List<ByteBuffer> pieces, Runnable onSent) {
            if (over) {
                onSent.run();
                return;
            }
            activeNs = connection.loop().nowNs();
            progressNs = taken == written ? activeNs : progressNs;
            pieces.forEach(piece -> written += piece.remaining());
            marks.add(new Mark(written, onSent));
            pieces.forEach(Objects.requireNonNull(stream)::write);
        }

        void finish() {
            if (!finishing && !over) {
                finishing = true;
                Objects.requireNonNull(stream).finish();
            }
        }

        private void check() {
            if (over) {
                return;
            }
            long nowNs = connection.loop().nowNs();
            OpenedStream open = Objects.requireNonNull(stream);
            if (!finishing && taken == written) {
                finishing = nowNs - activeNs >= IDLE_NS;
                timer.at((finishing ? nowNs : activeNs) + IDLE_NS);
                if (finishing) {
                    open.finish();
                }
                return;
            }
            quietPeriods = taken == takenAtCheck ? quietPeriods + 1 : 0;
            takenAtCheck = taken;
            timer.at(nowNs + IDLE_NS);
            if (quietPeriods >= (finishing ? LINGERING_PERIODS : STALLED_PERIODS)) {
                open.reset();
            }
        }

        @Override
        public boolean isExpendable() {
            return true;
        }

        @Override
        public int waitingBytesMax() {
            return WAITING_BYTES_MAX;
        }

        @Override
        public void sent(int bytes) {
            taken += bytes;
            activeNs = connection.loop().nowNs();
            progressNs = activeNs;
            while (!marks.isEmpty() && marks.getFirst().position() <= taken) {
                marks.removeFirst().onSent().run();
            }
        }

        @Override
        public void ended(String code, String reason) {
            over = true;
            timer.at(Env.NEVER);
            while (!marks.isEmpty()) {
                host.incrementCounter("bitswap-message-lost");
                marks.removeFirst().onSent().run();
            }
        }
    }
}
