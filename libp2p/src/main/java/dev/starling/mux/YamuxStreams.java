package dev.starling.mux;

import dev.starling.core.Sparse;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The open streams of a connection, their numbers, and the memory they may take. Every operation costs the same however many there are. */
final class YamuxStreams {
    /** Who has finished writing and grants nothing for so long has most likely closed, which yamux does not tell. */
    private static final long STALLED_NS = 120_000_000_000L;

    private final YamuxConfig config;
    private Map<Long, YamuxStream> table = Map.of();
    /** Streams that we neither write nor read any more. */
    private final StreamDeadlines lingering;
    /** Streams that are {@link YamuxStream#stalled}. */
    private final StreamDeadlines stalled = new StreamDeadlines(STALLED_NS);

    private final YamuxMachine.Growth growth;
    private final YamuxChunks chunks = new YamuxChunks();
    private final int parity;
    private long next;
    private int inbound;
    /** Those of {@link #inbound} that only wait to be read here: for the other side they are over. */
    private int unreadOnly;

    /** Streams with nobody here, of which the other side has not finished its half. */
    private int abandoned;

    private int unacked;
    /** Bytes that were written and whose stream ended before they could be sent. */
    private long undeliveredBytes;

    private long windowBytes;
    private long bufferBytes;

    YamuxStreams(boolean dialer, YamuxConfig config, YamuxMachine.Growth growth) {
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

    int unacked() {
        return unacked;
    }

    /** The windows of all streams together. */
    long windowBytes() {
        return windowBytes;
    }

    /** Whether {@code id} is one that the remote side may open. */
    boolean isRemoteId(long id) {
        return id != 0 && (id & 1) != parity;
    }

    boolean numbersLeft() {
        return next <= YamuxCodec.UINT32_MAX;
    }

    boolean mayOpen() {
        return unacked < config.streams().unackedMax()
                && table.size() - inbound < config.streams().outboundMax();
    }

    /**
     * What the other side regards as over does not count, up to as many again: it may open the next one right behind the end
     * of the last.
     */
    boolean mayAccept() {
        int most = config.streams().inboundMax();
        return inbound - Math.min(unreadOnly, most) < most;
    }

    /** Whether nobody here uses any stream, and all that was written has left. */
    boolean abandoned() {
        return abandoned == table.size();
    }

    /** Bytes that wait to be sent. */
    long waitingBytes() {
        long bytes = 0;
        for (YamuxStream stream : table.values()) {
            bytes += stream.buffer.size();
        }
        return bytes;
    }

    /** One of the sides has finished, or nobody reads any more. */
    void finished(YamuxStream stream) {
        if (!stream.abandoned && stream.finSent && stream.discarding) {
            stream.abandoned = true;
            abandoned++;
        }
        if (!stream.ours && !stream.unreadOnly && stream.finSent && stream.finished) {
            stream.unreadOnly = true;
            unreadOnly++;
        }
    }

    /** A stream of ours with the next number. */
    YamuxStream open(long nowNs) {
        long id = next;
        next += 2;
        unacked++;
        return add(id, true, nowNs);
    }

    /** The stream {@code id} of the remote side. */
    YamuxStream accept(long id, long nowNs) {
        inbound++;
        return add(id, false, nowNs);
    }

    private YamuxStream add(long id, boolean ours, long nowNs) {
        YamuxConfig.Sending sending = config.sending();
        int buffer = bufferBytes + sending.bufferBytes() <= sending.totalBytesMax()
                ? sending.bufferBytes()
                : sending.lowBufferBytes();
        YamuxStream stream = new YamuxStream(
                id, ours, new YamuxWindow(config.windows(), nowNs), new YamuxSendBuffer(chunks), buffer);
        bufferBytes += buffer;
        windowBytes += stream.window.size();
        table = Sparse.with(table, id, stream);
        return stream;
    }

    /** Notes an ACK; false if the stream needs none. */
    boolean acknowledge(YamuxStream stream) {
        if (!stream.ours || stream.acked) {
            return false;
        }
        stream.acked = true;
        unacked--;
        return true;
    }

    /** Grants the remote side what is free in the window of {@code stream}, perhaps more than before. */
    int grant(YamuxStream stream, long nowNs, long rttNs) {
        int more = stream.discarding ? 0 : stream.window.growth(nowNs, rttNs);
        if (more > 0 && windowBytes + more <= config.windows().totalBytesMax() && growth.take(stream.id, more)) {
            stream.window.grow(more);
            windowBytes += more;
        }
        return stream.window.grant(nowNs);
    }

    /** From now on the stream may take a while to end, and no longer unless the other side goes on taking data. */
    void linger(YamuxStream stream, long nowNs) {
        lingering.begin(stream.id, nowNs);
    }

    /** The other side has granted credit, or our last byte has left. */
    void gotOn(YamuxStream stream, long nowNs) {
        lingering.renew(stream.id, nowNs);
        if (!stream.stalled()) {
            stalled.end(stream.id);
        }
    }

    /** Looks whether the stream has to wait for credit that may never come. */
    void lookForStall(YamuxStream stream, long nowNs) {
        if (stream.stalled()) {
            stalled.begin(stream.id, nowNs);
        }
    }

    /** When the first stream that does not get on is to be reset. */
    long patienceEndNs() {
        return Math.min(lingering.firstNs(), stalled.firstNs());
    }

    /** A stream that has not got on for too long. */
    @Nullable
    YamuxStream overdue(long nowNs) {
        Long late = lingering.overdue(nowNs);
        Long stuck = late == null ? stalled.overdue(nowNs) : late;
        return stuck == null ? null : table.get(stuck);
    }

    /** Bytes that were written and whose stream ended, not by our reset, before they could be sent. */
    long undeliveredBytes() {
        return undeliveredBytes;
    }

    /** What the stream holds will not be sent, though nobody here has given it up. */
    void undelivered(YamuxStream stream) {
        undeliveredBytes += stream.buffer.size();
    }

    void remove(YamuxStream stream) {
        stream.gone = true;
        stream.buffer.clear();
        table = Sparse.without(table, stream.id);
        lingering.end(stream.id);
        stalled.end(stream.id);
        inbound -= stream.ours ? 0 : 1;
        unreadOnly -= stream.unreadOnly ? 1 : 0;
        abandoned -= stream.abandoned ? 1 : 0;
        unacked -= stream.ours && !stream.acked ? 1 : 0;
        windowBytes -= stream.window.size();
        bufferBytes -= stream.bufferBytes;
        giveBack(stream);
    }

    private void giveBack(YamuxStream stream) {
        if (stream.window.size() > YamuxCodec.FIRST_WINDOW) {
            growth.giveBack(stream.id);
        }
    }

    void clear() {
        table.values().forEach(stream -> {
            undelivered(stream);
            giveBack(stream);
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
