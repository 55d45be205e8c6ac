package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.MuxOutput;
import dev.starling.net.quic.stream.StopSendingWatch;
import dev.starling.net.quic.stream.UnsentData;
import dev.starling.peer.flow.ReceiveWindow;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One QUIC stream, and the only handler of its channel. Its events are emitted when {@link QuicStreams} is next polled.
 * Confined to its event loop.
 *
 * <pre>
 *   open ──local FIN sent──► half closed ─┐
 *    │ └─ remote FIN received ────────────┴─ both, all data consumed ─► closed
 *    └── reset by either side ────────────────────────────────────────► closed
 * </pre>
 */
final class QuicStream extends ChannelInboundHandlerAdapter {
    /** The data that is discarded after the application has stopped reading. Beyond this, the stream is reset. */
    private static final int UNWANTED_BYTES_MAX = 1 << 20;

    private static final QuicStreamPriority FIRST = new QuicStreamPriority(0, true);
    private static final long NO_CODE = -1;

    final long number;
    final ReceiveWindow window;
    private final QuicStreams streams;
    private final SendScheduler scheduler;
    private final QuicStreamChannel channel;
    private final ArrayDeque<ByteBuf> inbound = new ArrayDeque<>(2);
    /** The received bytes that the application has not consumed. */
    private int unread;

    private boolean unwanted;
    private int discardedBytes;
    long received;
    /** The final size from the remote peer's notice, or -1. */
    private long finalSize = -1;

    private boolean ended;
    /** Whether the FIN has arrived through QUIC itself, and not only through a notice. */
    private boolean finRead;

    private boolean finEmitted;
    private long resetCode = NO_CODE;

    /** The bytes that quiche has accepted since the last Writable event. */
    private int taken;

    private final UnsentData out = new UnsentData();

    private PacketSender.@Nullable PendingFins pendingFin;
    private long sent;
    /** The offset up to which the remote peer's notices allow sending. */
    private long sendLimit = ReceiveWindow.INITIAL_BYTES;
    /** The bytes that had been sent when the remote peer's FIN was emitted. */
    private long sentBeforeRemoteFin;

    private long handedAt;
    private final long lostBefore;
    private final StopSendingWatch stopWatch;

    private boolean finishing;
    private boolean finWritten;
    /**
     * Whether the FIN has certainly arrived. Until then the quiche stream stays open, so that the FIN can be repeated.
     */
    private boolean finConfirmed;

    private int finWrites;
    /** Whether the FIN is still queued in quiche. */
    private boolean finQueued;

    private boolean finished;
    private boolean resetHere;
    private boolean remoteReset;
    private boolean over;
    /** Whether the current read has returned data. */
    private boolean readReturnedData;

    /** Whether the stream is in the queue of streams with events. */
    boolean hasEvents;
    /** Whether the stream is in the queue of streams with output. */
    boolean hasOutput;
    /** Whether the stream will be read at the end of the current burst. */
    boolean readRequested;

    QuicStream(QuicStreams streams, SendScheduler scheduler, QuicStreamChannel channel, ReceiveWindow window) {
        this.window = window;
        this.streams = streams;
        this.scheduler = scheduler;
        this.channel = channel;
        stopWatch = new StopSendingWatch(channel);
        number = channel.streamId();
        handedAt = scheduler.handed();
        lostBefore = scheduler.lostPackets();
    }

    boolean isOurs() {
        return channel.isLocalCreated();
    }

    boolean hasRemoteEnded() {
        return ended;
    }

    // ---- input

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        readReturnedData = true;
        streams.stalls.dataReceived();
        received += in.readableBytes();
        if (finalSize >= 0 && received > finalSize) {
            in.release();
            resetCode = Math.max(0, resetCode);
            streams.markEvents(this);
        } else if (unwanted || over) {
            discard(in);
        } else {
            unread += in.readableBytes();
            inbound.add(in);
            streams.markEvents(this);
        }
        endByNotice();
    }

    /** Records the final size from the remote peer's notice. */
    void endsAt(long bytes) {
        if (finalSize < 0) {
            finalSize = bytes;
            endByNotice();
        }
    }

    private void endByNotice() {
        if (!ended && received == finalSize) {
            ended = true;
            streams.markEvents(this);
        }
    }

    private void discard(ByteBuf in) {
        discardedBytes += in.readableBytes();
        openWindow(in.readableBytes());
        in.release();
        if (discardedBytes > UNWANTED_BYTES_MAX && !over && resetCode == NO_CODE) {
            resetCode = 0;
            streams.markEvents(this);
        }
    }

    /** Defers the next read to the end of the burst, which yields a few large buffers instead of one per packet. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!readRequested && wantsData()) {
            streams.requestRead(this);
        }
    }

    boolean exceedsWindow() {
        return unread > window.size() && !ended;
    }

    private boolean wantsData() {
        // A stream whose window is exactly full is still read, for its FIN or reset.
        return unread <= window.size() && !finRead && resetCode == NO_CODE;
    }

    void continueReading() {
        readRequested = true;
        do {
            readReturnedData = false;
            channel.read();
        } while (readReturnedData && wantsData());
        readRequested = false;
    }

    /** Reads all remaining data at once, because the connection has closed. */
    void readAll() {
        do {
            readReturnedData = false;
            channel.read();
        } while (readReturnedData);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownReadComplete.INSTANCE) {
            ended = true;
            finRead = true;
            if (over) {
                closeIfDone();
            } else {
                streams.markEvents(this);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (resetCode == NO_CODE && !(cause instanceof ReadDeferringAllocator.ReadDeferred)) {
            resetCode = cause instanceof QuicStreamResetException reset ? reset.applicationProtocolCode() : 0;
            streams.markEvents(this);
        }
    }

    private void openWindow(int bytes) {
        if (!ended && !over) {
            streams.consumed(this, bytes);
        }
    }

    void consumed(int bytes) {
        boolean full = !wantsData();
        openWindow(Math.min(bytes, unread));
        unread -= Math.min(bytes, unread);
        if (full && wantsData() && !over) {
            continueReading();
        }
        if (unread == 0) {
            streams.markEvents(this);
        }
    }

    void stopReading() {
        unwanted = true;
        openWindow(unread);
        drop();
        if (wantsData()) {
            continueReading();
        }
        streams.markEvents(this);
    }

    private void drop() {
        inbound.forEach(ByteBuf::release);
        inbound.clear();
        unread = 0;
    }

    private void dropUnsent() {
        streams.taken(out.clear(), resetHere);
    }

    // ---- output

    /** Buffers data until {@link #push}, so that the last bytes and the FIN share a packet. */
    void write(ByteBuffer data) {
        int bytes = data.remaining();
        if (finishing || over || bytes == 0) {
            data.position(data.limit());
            return;
        }
        streams.written(bytes);
        out.add(data);
        scheduler.pushSoon(this);
    }

    void finish() {
        if (!finishing && !over) {
            finishing = true;
            scheduler.pushSoon(this);
        }
    }

    /** Passes to quiche what can be sent now and in one turn, with the FIN on the last buffer. */
    void push(int turnBytes, long nowNs) {
        if (remoteReset && !out.isEmpty()) {
            stopped();
            return;
        }
        long turnEnd = sent + turnBytes;
        while (!out.isEmpty() && !over) {
            if (credit() <= 0 && !stopWatch.isWatching()) {
                // The next notice resumes this stream. It is not blocked by the connection, so FINs need not wait for
                // it.
                return;
            }
            long room = stopWatch.isWatching() ? 0 : Math.min(room(), Math.min(credit(), turnEnd - sent));
            if (room <= 0) {
                if (ended || stopWatch.isStalled(sent, nowNs)) {
                    watchForStopSending();
                }
                scheduler.markBlocked(this, nowNs);
                return;
            }
            ByteBuf next = out.take(room);
            writeToChannel(next, finishing && out.isEmpty());
        }
        if (stopWatch.isWatching() && !over) {
            scheduler.markBlocked(this, nowNs);
        } else if (finishing && !finWritten && !over) {
            scheduler.sendBareFin(this);
        }
    }

    private long credit() {
        return Math.max(sendLimit, streams.initialSendLimit()) - sent;
    }

    void updateSendLimit(long limit) {
        remoteReset |= limit == StreamLimits.RESET;
        sendLimit = Math.max(sendLimit, limit);
        if (!out.isEmpty()) {
            scheduler.pushSoon(this);
        }
    }

    /** The first turn of a stream is never bulk, because it carries the protocol negotiation, which has a timeout. */
    boolean hasBulkOutput() {
        return sent > 0 && out.isBulk(QuicCodecs.PACKET_BYTES);
    }

    /** Checks for STOP_SENDING, because quiche forgets it when the FIN is read. Returns whether the read must wait. */
    boolean beforeRead() {
        if (!over) {
            stopWatch.recheck();
            watchForStopSending();
        }
        return isFinQueued();
    }

    private void watchForStopSending() {
        if (out.isEmpty() || stopWatch.isWatching() || reportedCapacity() > 0 || credit() <= 0) {
            return;
        }
        sent++;
        stopWatch.watch(out.take(1), done -> taken(1, done));
    }

    /**
     * Sends or repeats a bare FIN. The caller ensures that a packet is sent within the call unless the connection is
     * congested. The first write may only trigger pending retransmissions, and the second one the FIN.
     *
     * @return whether the FIN has certainly been sent
     */
    boolean sendFin() {
        if (!finWritten && !over) {
            finWritten = true;
            channel.updatePriority(FIRST);
        }
        finWrites++;
        boolean left = writeFinTwice();
        holdReading(!left);
        return left;
    }

    /** Suspends or resumes reading. quiche drops a pending FIN when the remote peer's FIN is read. */
    private void holdReading(boolean held) {
        boolean resume = finQueued && !held;
        finQueued = held;
        if (resume && wantsData() && !over) {
            continueReading();
        }
    }

    private boolean writeFinTwice() {
        for (int i = 0; i < 2 && writeFin(); i++) {
            if (!scheduler.hasSentAll(reportedCapacity())) {
                return false;
            }
            if (scheduler.lostPackets() == lostBefore) {
                break;
            }
        }
        return true;
    }

    /** Writes the FIN once, and returns whether quiche accepted it. */
    private boolean writeFin() {
        scheduler.handing(0);
        ChannelFuture write = channel.write(scheduler.end());
        handedAt = scheduler.handed();
        if (write.cause() instanceof RepeatableFin.FinWritten) {
            finished = true;
            streams.markEvents(this);
            return true;
        }
        if (!write.isDone()) {
            // quiche has released the stream, and Netty would wait forever.
            channel.close();
        }
        if (channel.isActive() || ended) {
            // The remote peer sent STOP_SENDING, as go-libp2p does whenever it closes a stream. Its own direction stays
            // open.
            finished = true;
            streams.markEvents(this);
        } else {
            stopped();
        }
        return false;
    }

    int finWrites() {
        return finWrites;
    }

    /** Returns the connection's count of lost packets at the time when the stream was opened. */
    long lostBefore() {
        return lostBefore;
    }

    /** Returns false once quiche has released the stream. */
    boolean hasChannel() {
        return channel.isActive();
    }

    void confirmFin() {
        finConfirmed = true;
        holdReading(false);
        if (over) {
            closeIfDone();
        }
    }

    /**
     * Closes the channel if both FINs are settled. quiche raises the remote peer's stream limit only after it has
     * delivered this stream's FIN, which may still arrive.
     */
    private void closeIfDone() {
        if (!finRead && channel.isActive()) {
            channel.read();
        } else if (finWrites == 0 || finConfirmed) {
            channel.close();
        }
    }

    long sentBytes() {
        return sent;
    }

    /** Returns the capacity that quiche last reported, after a write or after a received packet. */
    long reportedCapacity() {
        return channel.bytesBeforeUnwritable();
    }

    /** Returns the current capacity. quiche reports it only after a write, so one pending byte is sent as a probe. */
    long probeCapacity() {
        if (out.isEmpty() || scheduler.hasUnacceptedWrites()) {
            return scheduler.hasUnacceptedWrites() ? 0 : reportedCapacity();
        }
        if (out.nextBytes() > 1 && credit() > 0) {
            writeToChannel(out.take(1), false);
        }
        return scheduler.hasUnacceptedWrites() ? 0 : reportedCapacity();
    }

    /** Records that the FIN is queued in quiche until the window opens. */
    void setPendingFin(PacketSender.@Nullable PendingFins packets) {
        pendingFin = packets;
    }

    private boolean isFinQueued() {
        if (finQueued) {
            return true;
        }
        PacketSender.PendingFins packets = pendingFin;
        if (packets == null || packets.areSent(scheduler.isFull())) {
            pendingFin = null;
            return false;
        }
        return true;
    }

    private long room() {
        return scheduler.room(channel.bytesBeforeUnwritable(), handedAt);
    }

    private void writeToChannel(ByteBuf what, boolean end) {
        int bytes = what.readableBytes();
        sent += bytes;
        finWritten = end;
        scheduler.handing(bytes);
        // A FIN in the frame is ordered after the queued data, whereas shutdownOutput would overtake it.
        ChannelFuture taking = channel.write(end ? new DefaultQuicStreamFrame(what, true) : what);
        taking.addListener(done -> {
            finished |= end;
            scheduler.answered(bytes);
            taken(bytes, done);
        });
        handedAt = scheduler.handed();
        if (!taking.isDone() && (bytes == 0 || channel.bytesBeforeUnwritable() > 0)) {
            // The write is pending despite free capacity: the remote peer sent STOP_SENDING, quiche has released the
            // stream, and Netty would wait forever.
            channel.close();
            stopped();
        }
    }

    private void taken(int bytes, Future<?> done) {
        streams.taken(bytes, done.isSuccess() || resetHere);
        if (done.isSuccess()) {
            taken += bytes;
        } else if (done.cause() instanceof ChannelOutputShutdownException) {
            stopped();
        }
        streams.markEvents(this);
    }

    /** Handles STOP_SENDING. It has no effect if everything has been sent. */
    private void stopped() {
        if (!over && !finished && resetCode == NO_CODE) {
            resetCode = 0;
            streams.markEvents(this);
        }
    }

    /** Returns the bytes of a finished stream that the remote application may not have read yet. */
    long unansweredBytes() {
        return finished && !resetHere && resetCode == NO_CODE ? sent - sentBeforeRemoteFin : 0;
    }

    boolean isAbandoned() {
        return finished && unwanted && !over;
    }

    // ---- events and closing

    /** Emits the events that have occurred since the last call. */
    void emitEvents(Env<? super MuxOutput> env) {
        for (ByteBuf next = inbound.poll(); next != null; next = inbound.poll()) {
            env.out(new MuxOutput.Data(number, next.nioBuffer()));
            next.release();
        }
        if (over) {
            return;
        }
        if (taken > 0) {
            int bytes = taken;
            taken = 0;
            env.out(new MuxOutput.Writable(number, bytes));
        }
        if (ended && !finEmitted) {
            finEmitted = true;
            sentBeforeRemoteFin = sent;
            env.out(new MuxOutput.Finished(number));
        }
        if (resetCode != NO_CODE && !(finished && ended)) {
            streams.resetBy(resetCode);
            env.out(new MuxOutput.WasReset(number));
            abort();
        }
        if (over || (finished && ended && unread == 0)) {
            if (!over && !finRead) {
                streams.abandoned();
            }
            over = true;
            closeIfDone();
            streams.gone(this);
            env.out(new MuxOutput.Gone(number));
        }
    }

    /** Resets both directions at once. The caller emits the Gone event. */
    void reset() {
        if (!over) {
            resetHere = true;
            abort();
            streams.gone(this);
        }
    }

    private void abort() {
        over = true;
        streams.abandoned();
        drop();
        dropUnsent();
        channel.shutdown(0);
        channel.close();
    }

    /** Releases the buffers after the connection has closed. */
    void release() {
        over = true;
        drop();
        dropUnsent();
    }
}
