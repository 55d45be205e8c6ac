package dev.starling.internal.libp2p.yamux;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.core.util.Sparse;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table of a connection's open streams. It allocates stream ids and accounts for memory. Operations on a single
 * stream take constant time.
 */
final class YamuxStreamTable {
    /**
     * The timeout of a stalled stream. A peer that has sent its FIN and grants no credit for this long has probably
     * closed the stream, which yamux cannot signal.
     */
    private static final long STALLED_NS = 120_000_000_000L;

    private final YamuxConfig config;
    private Map<Long, YamuxStream> table = Map.of();
    /** The deadlines of the streams that the application has closed in both directions. */
    private final StreamDeadlines lingering;
    /** The deadlines of the streams that are {@link YamuxStream#stalled}. */
    private final StreamDeadlines stalled = new StreamDeadlines(STALLED_NS);

    private final YamuxMachine.Growth growth;
    private final YamuxChunkPool chunks = new YamuxChunkPool();
    private final int parity;
    private long next;
    private int inbound;
    /**
     * The number of {@link #inbound} streams that remain only for their unread data. The remote peer regards them as
     * closed.
     */
    private int unreadOnly;

    /** The number of streams that the application has abandoned and the remote peer has not yet closed. */
    private int abandoned;

    private int unacked;
    /** The number of written bytes whose stream ended before they could be sent. */
    private long undeliveredBytes;

    private long windowBytes;
    private long bufferBytes;

    YamuxStreamTable(boolean dialer, YamuxConfig config, YamuxMachine.Growth growth) {
        this.config = config;
        this.growth = growth;
        lingering = new StreamDeadlines(config.streams().lingerNs());
        parity = dialer ? 1 : 0;
        next = dialer ? 1 : 2;
    }

    @Nullable
    YamuxStream get(long id) {
        return table.get(id);
    }

    int size() {
        return table.size();
    }

    int inbound() {
        return inbound;
    }

    /** Returns the sum of all receive windows. */
    long windowBytes() {
        return windowBytes;
    }

    /** Returns whether the remote peer may open a stream with {@code id}. */
    boolean isRemoteId(long id) {
        return id != 0 && (id & 1) != parity;
    }

    boolean hasIdsLeft() {
        return next <= YamuxCodec.UINT32_MAX;
    }

    boolean mayOpen() {
        return unacked < config.streams().unackedMax()
                && table.size() - inbound < config.streams().outboundMax();
    }

    /**
     * Returns whether another inbound stream is allowed. Streams that the remote peer regards as closed do not count,
     * up to the limit again, because it may open a new stream directly after closing one.
     */
    boolean mayAccept() {
        int limit = config.streams().inboundMax();
        return inbound - Math.min(unreadOnly, limit) < limit;
    }

    /** Returns whether the application has abandoned every stream and all written data has been sent. */
    boolean allAbandoned() {
        return abandoned == table.size();
    }

    /** Returns the number of bytes that are waiting to be sent. */
    long waitingBytes() {
        long bytes = 0;
        for (YamuxStream stream : table.values()) {
            bytes += stream.buffer.size();
        }
        return bytes;
    }

    /** Updates the counts after either side has sent FIN or the application has stopped reading. */
    void onHalfClosed(YamuxStream stream) {
        if (!stream.abandoned && stream.finSent && stream.discarding) {
            stream.abandoned = true;
            abandoned++;
        }
        if (!stream.outbound && !stream.unreadOnly && stream.finSent && stream.finReceived) {
            stream.unreadOnly = true;
            unreadOnly++;
        }
    }

    /** Creates an outbound stream with the next id. */
    YamuxStream open(long nowNs) {
        long id = next;
        next += 2;
        unacked++;
        return add(id, true, nowNs);
    }

    /** Creates the inbound stream {@code id}. */
    YamuxStream accept(long id, long nowNs) {
        inbound++;
        return add(id, false, nowNs);
    }

    private YamuxStream add(long id, boolean outbound, long nowNs) {
        YamuxConfig.Sending sending = config.sending();
        int buffer = bufferBytes + sending.bufferBytes() <= sending.totalBytesMax()
                ? sending.bufferBytes()
                : sending.lowBufferBytes();
        YamuxStream stream = new YamuxStream(
                id, outbound, new YamuxReceiveWindow(config.windows(), nowNs), new YamuxSendBuffer(chunks), buffer);
        bufferBytes += buffer;
        windowBytes += stream.window.size();
        table = Sparse.with(table, id, stream);
        return stream;
    }

    /** Records an ACK. Returns false if the stream does not need one. */
    boolean acknowledge(YamuxStream stream) {
        if (!stream.outbound || stream.acked) {
            return false;
        }
        stream.acked = true;
        unacked--;
        return true;
    }

    /**
     * Returns the increment of a window update for {@code stream}. The window grows first if that is due and memory is
     * available.
     */
    int grant(YamuxStream stream, long nowNs, long rttNs) {
        int more = stream.discarding ? 0 : stream.window.growth(nowNs, rttNs);
        if (more > 0 && windowBytes + more <= config.windows().totalBytesMax() && growth.take(stream.id, more)) {
            stream.window.grow(more);
            windowBytes += more;
        }
        int less = stream.window.shrinkIfQueued(nowNs, rttNs);
        if (less > 0) {
            windowBytes -= less;
            release(stream, less);
        }
        return stream.window.grant(nowNs);
    }

    private void release(YamuxStream stream, int bytes) {
        if (stream.window.size() > YamuxCodec.FIRST_WINDOW) {
            growth.shrink(stream.id, bytes);
        } else {
            growth.giveBack(stream.id);
        }
    }

    /** Starts the stream's linger timer, which restarts whenever the remote peer accepts more data. */
    void linger(YamuxStream stream, long nowNs) {
        lingering.start(stream.id, nowNs);
    }

    /** Records progress: the remote peer has granted credit, or our last byte has been sent. */
    void onProgress(YamuxStream stream, long nowNs) {
        lingering.restart(stream.id, nowNs);
        if (!stream.stalled()) {
            stalled.stop(stream.id);
        }
    }

    /** Starts the stall timer if the stream is waiting for credit that may never come. */
    void checkStalled(YamuxStream stream, long nowNs) {
        if (stream.stalled()) {
            stalled.start(stream.id, nowNs);
        }
    }

    /** Returns the earliest time at which a lingering or stalled stream has to be reset. */
    long nextTimeoutNs() {
        return Math.min(lingering.firstNs(), stalled.firstNs());
    }

    /** Returns a stream whose linger or stall timer has expired, or null. */
    @Nullable
    YamuxStream overdue(long nowNs) {
        Long late = lingering.overdue(nowNs);
        Long stuck = late == null ? stalled.overdue(nowNs) : late;
        return stuck == null ? null : table.get(stuck);
    }

    /**
     * Returns the number of written bytes whose stream ended before they could be sent, other than by the application's
     * reset.
     */
    long undeliveredBytes() {
        return undeliveredBytes;
    }

    /** Counts the stream's buffered bytes as undelivered. The application has not asked to discard them. */
    void countUndelivered(YamuxStream stream) {
        undeliveredBytes += stream.buffer.size();
    }

    void remove(YamuxStream stream) {
        stream.removed = true;
        stream.buffer.clear();
        table = Sparse.without(table, stream.id);
        lingering.stop(stream.id);
        stalled.stop(stream.id);
        inbound -= stream.outbound ? 0 : 1;
        unreadOnly -= stream.unreadOnly ? 1 : 0;
        abandoned -= stream.abandoned ? 1 : 0;
        unacked -= stream.outbound && !stream.acked ? 1 : 0;
        windowBytes -= stream.window.size();
        bufferBytes -= stream.bufferBytes;
        releaseWindowMemory(stream);
    }

    private void releaseWindowMemory(YamuxStream stream) {
        if (stream.window.size() > YamuxCodec.FIRST_WINDOW) {
            growth.giveBack(stream.id);
        }
    }

    void clear() {
        table.values().forEach(stream -> {
            countUndelivered(stream);
            releaseWindowMemory(stream);
        });
        table = Map.of();
        lingering.clear();
        stalled.clear();
        inbound = 0;
        unreadOnly = 0;
        abandoned = 0;
        unacked = 0;
        windowBytes = 0;
        bufferBytes = 0;
    }
}
