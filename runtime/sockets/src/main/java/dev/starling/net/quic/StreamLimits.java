package dev.starling.net.quic;

import dev.starling.peer.flow.QuicSettings;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The flow control between two Starlings, on top of QUIC's own. Unread data in quiche occupies the connection's window, which
 * quiche does not extend once half of it is occupied. Reading that data would extend the stream's window too. The receiver therefore
 * announces in notices how much of each stream it will take out of quiche. Confined to the connection's event loop.
 */
final class StreamLimits {
    /** The limit of a stream that was reset. Netty reports STOP_SENDING only to a write, which a sender does not make at its limit or while it computes a response. */
    static final long RESET = -1;

    private static final long INITIAL_LIMIT_ID = -3;
    /** Added to a stream id, which is below 2^62. */
    private static final long LIMIT_FLAG = Long.MIN_VALUE;

    /** The unsent notices. A newer one replaces an older one with the same id. */
    private final Map<Long, Long> unsent = new LinkedHashMap<>();

    private long ownInitialLimit;
    /** A peer that announces no initial limit sends no other limits either. */
    private long remoteInitialLimit = Long.MAX_VALUE;

    /** Adapts the limit that all streams have in any case to the number of open streams. */
    void adaptTo(int streams) {
        long limit = QuicSettings.initialLimit(ownInitialLimit, streams);
        if (limit != ownInitialLimit) {
            ownInitialLimit = limit;
            unsent.put(INITIAL_LIMIT_ID, limit);
        }
    }

    /** Lets the remote peer send a stream up to an offset. */
    void announce(long stream, long limit) {
        unsent.put(LIMIT_FLAG + stream, limit);
    }

    /** Drops the unsent limit of a stream whose sender has finished. */
    void forget(long stream) {
        unsent.remove(LIMIT_FLAG + stream);
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    void drainTo(FinNotices.Listener notices) {
        unsent.forEach(notices::notice);
        unsent.clear();
    }

    /** Handles a notice with a negative id. */
    void received(long id, long limit, Map<Long, QuicStream> streams) {
        QuicStream stream = streams.get(id - LIMIT_FLAG);
        if (id == INITIAL_LIMIT_ID) {
            remoteInitialLimit = limit;
        } else if (stream != null) {
            stream.out.updateSendLimit(limit);
            if (limit == RESET) {
                stream.stopped();
            }
        }
    }

    long remoteInitialLimit() {
        return remoteInitialLimit;
    }
}
