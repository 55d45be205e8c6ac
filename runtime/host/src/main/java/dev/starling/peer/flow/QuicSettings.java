package dev.starling.peer.flow;

import java.time.Duration;

/** The windows and timeouts that the QUIC transport shares with the simulator's model of it. See also {@link ReceiveWindow}. */
public final class QuicSettings {
    /** The name that a QUIC connection reports as its multiplexer. */
    public static final String MUXER = "/quic-v1";

    /** The bytes that a stream may carry before its reader raises the limit, while few streams are open. */
    public static final int STREAM_BYTES = 1 << 20;

    /** The receive window of a connection. */
    public static final int CONNECTION_BYTES = 24 << 20;

    /** The send buffer of a stream. */
    public static final int UNSENT_BYTES = 256 << 10;

    /** The data that is discarded after the application has stopped reading. Beyond this, the stream is reset. */
    public static final int UNWANTED_BYTES_MAX = 1 << 20;

    public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** The number of keep-alive checks per idle timeout. */
    public static final int CHECKS_PER_TIMEOUT = 6;

    /**
     * The number of input bursts between two checks from which a dialed connection is busy. If a busy connection falls
     * silent, the dialer's address may have changed, which the listener learns only from the dialer's next packet.
     */
    public static final int BUSY_BURSTS = 32;

    /** The interval between the checks of a busy connection. */
    public static final long BUSY_PERIOD_NS = 1_000_000_000L;

    private static final int MANY_STREAMS = 10;
    private static final int FEW_STREAMS = 6;

    private QuicSettings() {}

    /** Returns the number of checks without input after which a side pings. The listener pings shortly before the idle timeout. */
    public static int quietChecksMax(boolean dialer) {
        return dialer ? 2 : CHECKS_PER_TIMEOUT - 2;
    }

    /**
     * Returns the limit that all streams have in any case. What stalled readers leave of it stays in quiche, and must fit into
     * half of the connection's window.
     */
    public static long initialLimit(long current, int openStreams) {
        int threshold = current == STREAM_BYTES ? MANY_STREAMS : FEW_STREAMS;
        return openStreams > threshold ? ReceiveWindow.INITIAL_BYTES : STREAM_BYTES;
    }
}
