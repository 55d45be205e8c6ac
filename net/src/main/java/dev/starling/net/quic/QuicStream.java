package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.MuxOutput;
import dev.starling.net.loop.EventLoops;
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

    /** The minimum size of an output buffer, so that consecutive small writes are coalesced. */
    private static final int PIECE_BYTES = 512;

    private static final QuicStreamPriority FIRST = new QuicStreamPriority(0, true);
    private static final long NO_CODE = -1;

    final long number;
    private final QuicStreams all;
    private final QuicStreamChannel channel;
    private final ArrayDeque<ByteBuf> came = new ArrayDeque<>(2);
    /** The received bytes that the application has not consumed. */
    private int unread;

    private boolean unwanted;
    private int thrownAway;
    private long received;
    /** The final size from the remote peer's notice, or -1. */
    private long length = -1;

    private boolean ended;
    /** Whether the FIN has arrived through QUIC itself, and not only through a notice. */
    private boolean endRead;

    private boolean endTold;
    private long resetCode = NO_CODE;

    /** The bytes that quiche has accepted since the last Writable event. */
    private int taken;

    /** The written data that has not been passed to quiche. */
    private final ArrayDeque<ByteBuf> out = new ArrayDeque<>(2);

    private PacketSender.@Nullable Ends leaving;
    private long sent;
    private long handedAt;
    private final long lostBefore;
    private boolean finishing;
    private boolean endSaid;
    /**
     * Whether the FIN has certainly arrived. Until then the quiche stream stays open, so that the FIN can be repeated.
     */
    private boolean endSure;

    private int timesSaid;
    /** Whether the FIN is still queued in quiche. */
    private boolean endWaits;

    private boolean finished;
    private boolean resetHere;
    private boolean over;
    /** Whether the current read has returned data. */
    private boolean got;

    /** Whether the stream is in the queue of streams with events. */
    boolean hasNews;
    /** Whether the stream is in the queue of streams with output. */
    boolean hasOutput;
    /** Whether the stream will be read at the end of the current burst. */
    boolean thirsty;

    QuicStream(QuicStreams all, QuicStreamChannel channel) {
        this.all = all;
        this.channel = channel;
        number = channel.streamId();
        handedAt = all.handed();
        lostBefore = all.lostPackets();
    }

    boolean isOurs() {
        return channel.isLocalCreated();
    }

    // ---- input

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        got = true;
        received += in.readableBytes();
        if (length >= 0 && received > length) {
            in.release();
            resetCode = Math.max(0, resetCode);
            all.news(this);
        } else if (unwanted || over) {
            throwAway(in);
        } else {
            unread += in.readableBytes();
            came.add(in);
            all.news(this);
        }
        endByNotice();
    }

    /** Records the final size from the remote peer's notice. */
    void endsAt(long bytes) {
        if (length < 0) {
            length = bytes;
            endByNotice();
        }
    }

    private void endByNotice() {
        if (!ended && received == length) {
            ended = true;
            all.news(this);
        }
    }

    private void throwAway(ByteBuf in) {
        thrownAway += in.readableBytes();
        in.release();
        if (thrownAway > UNWANTED_BYTES_MAX && !over && resetCode == NO_CODE) {
            resetCode = 0;
            all.news(this);
        }
    }

    /** Defers the next read to the end of the burst, which yields a few large buffers instead of one per packet. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!thirsty && wants()) {
            all.thirsty(this);
        }
    }

    private boolean wants() {
        return unread < all.options().unreadBytes() && !endRead && resetCode == NO_CODE;
    }

    void readOn() {
        thirsty = true;
        do {
            got = false;
            channel.read();
        } while (got && wants());
        thirsty = false;
    }

    /** Reads all remaining data at once, because the connection has closed. */
    void readAll() {
        do {
            got = false;
            channel.read();
        } while (got);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownReadComplete.INSTANCE) {
            ended = true;
            endRead = true;
            if (over) {
                closeIfDone();
            } else {
                all.news(this);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (resetCode == NO_CODE && !(cause instanceof EndFirst.NotYet)) {
            resetCode = cause instanceof QuicStreamResetException reset ? reset.applicationProtocolCode() : 0;
            all.news(this);
        }
    }

    void consumed(int bytes) {
        boolean full = !wants();
        unread -= Math.min(bytes, unread);
        if (full && wants() && !over) {
            readOn();
        }
        if (unread == 0) {
            all.news(this);
        }
    }

    void stopReading() {
        unwanted = true;
        drop();
        if (wants()) {
            readOn();
        }
        all.news(this);
    }

    private void drop() {
        came.forEach(ByteBuf::release);
        came.clear();
        unread = 0;
    }

    private void dropUnsent() {
        for (ByteBuf next = out.poll(); next != null; next = out.poll()) {
            all.taken(next.readableBytes(), resetHere);
            next.release();
        }
    }

    // ---- output

    /** Buffers data until {@link #push}, so that the last bytes and the FIN share a packet. */
    void write(ByteBuffer data) {
        int bytes = data.remaining();
        if (finishing || over || bytes == 0) {
            data.position(data.limit());
            return;
        }
        all.written(bytes);
        ByteBuf last = out.peekLast();
        if (last != null && last.writableBytes() >= bytes) {
            last.writeBytes(data);
        } else {
            out.add(EventLoops.buffers()
                    .directBuffer(Math.max(bytes, PIECE_BYTES))
                    .writeBytes(data));
        }
        all.pushSoon(this);
    }

    void finish() {
        if (!finishing && !over) {
            finishing = true;
            all.pushSoon(this);
        }
    }

    /** Passes to quiche what can be sent now, with the FIN on the last buffer. */
    void push(long nowNs) {
        for (ByteBuf next = out.peek(); next != null && !over; next = out.peek()) {
            long room = room();
            if (room <= 0) {
                all.hold(this, nowNs);
                return;
            }
            if (next.readableBytes() > room) {
                hand(next.readRetainedSlice((int) room), false);
            } else {
                out.remove();
                hand(next, finishing && out.isEmpty());
            }
        }
        if (finishing && !endSaid && !over) {
            all.endAlone(this);
        }
    }

    /**
     * Sends or repeats a bare FIN. The caller ensures that a packet is sent within the call unless the connection is
     * congested. The first write may only trigger pending retransmissions, and the second one the FIN.
     *
     * @return whether the FIN has certainly been sent
     */
    boolean sayEnd() {
        if (!endSaid && !over) {
            endSaid = true;
            channel.updatePriority(FIRST);
        }
        timesSaid++;
        boolean left = sayTwice();
        holdReading(!left);
        return left;
    }

    /** Suspends or resumes reading. quiche drops a pending FIN when the remote peer's FIN is read. */
    private void holdReading(boolean held) {
        boolean goesOn = endWaits && !held;
        endWaits = held;
        if (goesOn && wants() && !over) {
            readOn();
        }
    }

    private boolean sayTwice() {
        for (int i = 0; i < 2 && sayOnce(); i++) {
            if (!all.hasSentAll(told())) {
                return false;
            }
            if (all.lostPackets() == lostBefore) {
                break;
            }
        }
        return true;
    }

    /** Writes the FIN once, and returns whether quiche accepted it. */
    private boolean sayOnce() {
        all.handing(0);
        ChannelFuture saying = channel.write(all.end());
        handedAt = all.handed();
        if (saying.cause() instanceof RepeatableEnd.Said) {
            finished = true;
            all.news(this);
            return true;
        }
        if (!saying.isDone()) {
            // quiche has released the stream, and Netty would wait forever.
            channel.close();
        }
        if (channel.isActive() || ended) {
            // The remote peer sent STOP_SENDING, as go-libp2p does whenever it closes a stream. Its own direction stays
            // open.
            finished = true;
            all.news(this);
        } else {
            stopped();
        }
        return false;
    }

    int timesEndSaid() {
        return timesSaid;
    }

    /** Returns the connection's count of lost packets at the time when the stream was opened. */
    long lostBefore() {
        return lostBefore;
    }

    /** Returns false once quiche has released the stream. */
    boolean hasChannel() {
        return channel.isActive();
    }

    void endIsSure() {
        endSure = true;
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
        if (!endRead && channel.isActive()) {
            channel.read();
        } else if (timesSaid == 0 || endSure) {
            channel.close();
        }
    }

    long sentBytes() {
        return sent;
    }

    /** Returns the capacity that quiche last reported, after a write or after a received packet. */
    long told() {
        return channel.bytesBeforeUnwritable();
    }

    /** Returns the current capacity. quiche reports it only after a write, so one pending byte is sent as a probe. */
    long ask() {
        ByteBuf next = out.peek();
        if (next == null || all.hasUntaken()) {
            return all.hasUntaken() ? 0 : told();
        }
        if (next.readableBytes() > 1) {
            hand(next.readRetainedSlice(1), false);
        }
        return all.hasUntaken() ? 0 : told();
    }

    /** Records that the FIN is queued in quiche until the window opens. */
    void endLeavesWith(PacketSender.@Nullable Ends packets) {
        leaving = packets;
    }

    boolean endWaits() {
        if (endWaits) {
            return true;
        }
        PacketSender.Ends packets = leaving;
        if (packets == null || packets.haveLeft(all.isFull())) {
            leaving = null;
            return false;
        }
        return true;
    }

    private long room() {
        return all.room(channel.bytesBeforeUnwritable(), handedAt);
    }

    private void hand(ByteBuf what, boolean end) {
        int bytes = what.readableBytes();
        sent += bytes;
        endSaid = end;
        all.handing(bytes);
        // A FIN in the frame is ordered after the queued data, whereas shutdownOutput would overtake it.
        ChannelFuture taking = channel.write(end ? new DefaultQuicStreamFrame(what, true) : what);
        taking.addListener(done -> {
            finished |= end;
            taken(bytes, done);
        });
        handedAt = all.handed();
        if (!taking.isDone() && (bytes == 0 || channel.bytesBeforeUnwritable() > 0)) {
            // The write is pending despite free capacity: the remote peer sent STOP_SENDING, quiche has released the
            // stream, and Netty would wait forever.
            channel.close();
            stopped();
        }
    }

    private void taken(int bytes, Future<?> done) {
        all.answered(bytes);
        all.taken(bytes, done.isSuccess() || resetHere);
        if (done.isSuccess()) {
            taken += bytes;
        } else if (done.cause() instanceof ChannelOutputShutdownException) {
            stopped();
        }
        all.news(this);
    }

    /** Handles STOP_SENDING. It has no effect if everything has been sent. */
    private void stopped() {
        if (!over && !finished && resetCode == NO_CODE) {
            resetCode = 0;
            all.news(this);
        }
    }

    boolean isAbandoned() {
        return finished && unwanted && !over;
    }

    // ---- events and closing

    /** Emits the events that have occurred since the last call. */
    void tell(Env<? super MuxOutput> env) {
        for (ByteBuf next = came.poll(); next != null; next = came.poll()) {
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
        if (ended && !endTold) {
            endTold = true;
            env.out(new MuxOutput.Finished(number));
        }
        if (resetCode != NO_CODE && !(finished && ended)) {
            all.resetBy(resetCode);
            env.out(new MuxOutput.WasReset(number));
            die();
        }
        if (over || (finished && ended && unread == 0)) {
            if (!over && !endRead) {
                all.abandoned();
            }
            over = true;
            closeIfDone();
            all.gone(this);
            env.out(new MuxOutput.Gone(number));
        }
    }

    /** Resets both directions at once. The caller emits the Gone event. */
    void reset() {
        if (!over) {
            resetHere = true;
            die();
            all.gone(this);
        }
    }

    private void die() {
        over = true;
        all.abandoned();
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
