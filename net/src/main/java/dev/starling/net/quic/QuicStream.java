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
 * One stream, and the one handler of its channel. What happens to it is told when {@link QuicStreams} is asked next. On its loop only.
 *
 * <pre>
 *   open ──Finish, sent──► half closed ─┐
 *    │ └─ end of the other side's half ─┴─ both, all consumed ─► gone
 *    └── reset by either side ─────────────────────────────────► gone
 * </pre>
 */
final class QuicStream extends ChannelInboundHandlerAdapter {
    /** What still comes for a stream that nobody reads is thrown away, up to here; then the other side is told to stop. */
    private static final int UNWANTED_BYTES_MAX = 1 << 20;

    /** Small pieces that are written one after the other leave in one. */
    private static final int PIECE_BYTES = 512;

    private static final QuicStreamPriority FIRST = new QuicStreamPriority(0, true);
    private static final long NO_CODE = -1;

    final long number;
    private final QuicStreams all;
    private final QuicStreamChannel channel;
    private final ArrayDeque<ByteBuf> came = new ArrayDeque<>(2);
    /** Of what came: what the application has not consumed. */
    private int unread;

    private boolean unwanted;
    private int thrownAway;
    private long received;
    /** By the other side's notice. */
    private long length = -1;

    private boolean ended;
    /** The end has come as QUIC says it, and not by a notice alone. */
    private boolean endRead;

    private boolean endTold;
    private long resetCode = NO_CODE;

    /** Taken by QUIC since the application was told. */
    private int taken;

    /** Written, and not handed over. */
    private final ArrayDeque<ByteBuf> out = new ArrayDeque<>(2);

    private PacketSender.@Nullable Ends leaving;
    private long sent;
    private long handedAt;
    private final long lostBefore;
    private boolean finishing;
    private boolean endSaid;
    /** As long as it is not sure the library's stream is kept, so that the end can be said again. */
    private boolean endSure;

    private int timesSaid;
    /** It waits in the library. */
    private boolean endWaits;

    private boolean finished;
    private boolean resetHere;
    private boolean over;
    /** Something was read since reading was asked for. */
    private boolean got;

    /** Whether it is among those that have something to tell. */
    boolean hasNews;
    /** Whether it is among those that have something to send. */
    boolean hasOutput;
    /** Whether it is read again at the end of what the socket has at present. */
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

    // ---- in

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

    /** The other side has said so many bytes, and its end. */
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

    /** Reads on when the socket has nothing more at present: in few large pieces instead of one for each packet. */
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

    /** The connection is over: whatever the other side had said before is taken at once. */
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

    // ---- out

    /** Keeps it until {@link #push}, so that the last bytes and the end of the stream leave together. */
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

    /** Hands over what can leave now, and the end with the last of it. */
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
     * The end follows the last bytes, or is said again; to be called where its packet leaves within the call, unless the connection is
     * congested. The first time may let out what was to be sent again, and the second one the end.
     *
     * @return whether it certainly has left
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

    /** The library forgets an end that waits when the other side's is read. */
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

    /** @return whether the library was told */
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
            // The library has let go of the stream, and Netty would wait for ever.
            channel.close();
        }
        if (channel.isActive() || ended) {
            // The other side wants no more, as go-libp2p says whenever it closes a stream; its own half goes on.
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

    /** Packets that the connection had lost when the stream began. */
    long lostBefore() {
        return lostBefore;
    }

    /** Not once the library has let go of the stream. */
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

    /** The library lets the other side open another stream only when it has handed out the end of this one, which may still come. */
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

    /** What the library said that it takes: after the last write, or after the last packet that came while it took something. */
    long told() {
        return channel.bytesBeforeUnwritable();
    }

    /** What the library takes at present. It says so only to who writes: where something waits, a byte of it leaves to ask. */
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

    /** The end waits in the library until there is room. */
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
        // An end goes behind what waits, which the channel's own way of ending its output would overtake.
        ChannelFuture taking = channel.write(end ? new DefaultQuicStreamFrame(what, true) : what);
        taking.addListener(done -> {
            finished |= end;
            taken(bytes, done);
        });
        handedAt = all.handed();
        if (!taking.isDone() && (bytes == 0 || channel.bytesBeforeUnwritable() > 0)) {
            // There is room, and yet it waits: the other side wants no more, the library has let go of the stream, and
            // Netty would wait for ever.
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

    /** The other side wants nothing more of it; where all has been said already that changes nothing. */
    private void stopped() {
        if (!over && !finished && resetCode == NO_CODE) {
            resetCode = 0;
            all.news(this);
        }
    }

    boolean isAbandoned() {
        return finished && unwanted && !over;
    }

    // ---- the end

    /** Tells what has happened since it was asked last. */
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

    /** Over at once in both directions; {@link #tell} says that it is gone. */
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

    /** The connection is gone. */
    void release() {
        over = true;
        drop();
        dropUnsent();
    }
}
