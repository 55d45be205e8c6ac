package dev.starling.internal.host.quic;

import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Gives the remote application time to read before a graceful close. An acknowledgement only shows that data has reached
 * the remote QUIC stack, and other libp2p implementations discard unread data when the connection closes. A FIN that
 * follows all of a stream's data ends the wait for that stream.
 */
final class ReadGrace {
    private static final long BASE_NS = 50_000_000L;
    /** The time for each byte, which assumes a reader of at least 8 MB/s. */
    private static final long BYTE_NS = 125;
    /** The largest receive window that other implementations use by default. */
    private static final long UNREAD_BYTES_MAX = 16 << 20;

    /** The times until which the finished streams are waited for. */
    private final SequencedMap<Long, Long> waits = new LinkedHashMap<>();

    private long deadlineNs = Env.NEVER;

    /** Records how many bytes a finished stream has sent since the remote peer's FIN, or in total if there was none. */
    void update(long stream, long unansweredBytes, long nowNs) {
        if (unansweredBytes == 0) {
            waits.remove(stream);
            return;
        }
        while (!waits.isEmpty() && waits.firstEntry().getValue() <= nowNs) {
            waits.pollFirstEntry();
        }
        waits.putIfAbsent(stream, nowNs + BASE_NS + BYTE_NS * Math.min(unansweredBytes, UNREAD_BYTES_MAX));
    }

    /** Tests whether no stream is waited for. Otherwise the caller asks again at {@link #deadlineNs}. */
    boolean isOver(long nowNs) {
        waits.values().removeIf(untilNs -> untilNs <= nowNs);
        deadlineNs = waits.values().stream().mapToLong(Long::longValue).max().orElse(Env.NEVER);
        return waits.isEmpty();
    }

    long deadlineNs() {
        return deadlineNs;
    }
}
