package dev.starling.net.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How much a connection takes that leaves at once. The library takes more and keeps it, but forgets the end of a stream that waits inside.
 * Where such ends are to be said, the room of one packet is kept for them.
 */
final class SendRoom {
    private static final int SPARED_BYTES = QuicSocket.PACKET_BYTES;
    /** What a packet with nothing but the end of a stream takes, at most. */
    static final int END_BYTES = 64;

    private final QuicChannel channel;
    /** Handed over in all, and by when the library last told each stream how much it takes. */
    private long handed;

    private long handedThen;
    /** Of all that leaves: up to where congestion lets it. */
    private long free;

    private long measured;

    private int burst;
    private long received;
    private boolean believing;

    SendRoom(QuicChannel channel) {
        this.channel = channel;
    }

    void hand(int bytes) {
        handed += bytes;
    }

    long handed() {
        return handed;
    }

    /**
     * For one stream; an end alone may use what is spared, for which this is below 0.
     *
     * @param told what the library said that the stream takes: after its last write, or after the last packet that came
     * @param writtenAt {@link #handed} after that write
     * @param bursts how often the socket has been read
     * @param sparing whether ends wait for room; to be so always would keep the library from ever filling the path, and from finding
     *     out how much that takes
     */
    long of(long told, long writtenAt, int bursts, boolean sparing) {
        if (bursts != burst) {
            burst = bursts;
            QuicConnectionStats now = stats();
            if (now != null && now.recv() != received) {
                received = now.recv();
                believing = false;
                handedThen = handed;
            }
        }
        return believing || !sparing ? told : told - (handed - Math.max(handedThen, writtenAt)) - SPARED_BYTES;
    }

    /** Until something comes the library is taken at its word, whatever was handed over since. */
    void believe() {
        believing = true;
        free = Long.MAX_VALUE / 2;
        QuicConnectionPathStats now = path();
        if (now != null) {
            measured = now.recv();
        }
    }

    /** Something has come, and nothing has left since: what the library says that a stream takes is what can leave. */
    void measure(LongSupplier asking) {
        QuicConnectionPathStats now = path();
        if (now != null && now.recv() != measured) {
            measured = now.recv();
            long told = asking.getAsLong();
            // While it asks for acknowledgements it takes anything.
            free = told > now.cwnd() ? 0 : told + now.sentBytes();
        }
    }

    /** Whether the end of a stream leaves at once. */
    boolean isForEnd() {
        QuicConnectionPathStats now = path();
        return now != null && free - now.sentBytes() >= END_BYTES;
    }

    /**
     * Whether nothing waits inside. The library leaves less than two packets free where something does, and while it asks for
     * acknowledgements it takes anything.
     *
     * @param told what it would have taken by the last packet that came
     * @param sentSince that packet, at most
     */
    boolean hasSentAll(long told, long sentSince) {
        QuicConnectionPathStats now = path();
        return now != null && told <= now.cwnd() && told - sentSince >= 2 * QuicSocket.PACKET_BYTES;
    }

    /** Each was sent again, or will be. */
    long lostPackets() {
        QuicConnectionPathStats now = path();
        return now == null ? 0 : now.lost();
    }

    private @Nullable QuicConnectionPathStats path() {
        return channel.isActive() ? channel.collectPathStats(0).getNow() : null;
    }

    private @Nullable QuicConnectionStats stats() {
        return channel.isActive() ? channel.collectStats().getNow() : null;
    }
}
