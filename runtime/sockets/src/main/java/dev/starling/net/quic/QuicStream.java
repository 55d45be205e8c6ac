package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.MuxOutput;
import dev.starling.net.quic.stream.ReceivingPart;
import dev.starling.peer.flow.ReceiveWindow;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;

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
    private static final long NO_CODE = -1;

    final long number;
    final ReceivingPart in;
    final SendingPart out;
    boolean closed;

    private final QuicStreams streams;
    private final QuicStreamChannel channel;
    private long resetCode = NO_CODE;
    private boolean unwanted;
    /** Whether the stream is being read, or will be at the end of the current burst. */
    private boolean readRequested;
    /** Whether the FIN has arrived through QUIC itself, and not only through a notice. */
    private boolean finRead;
    /** The bytes that had been sent when the remote peer's FIN was emitted, or -1 before that. */
    private long sentBeforeRemoteFin = -1;

    QuicStream(QuicStreams streams, SendScheduler scheduler, QuicStreamChannel channel, ReceiveWindow window) {
        this.streams = streams;
        this.channel = channel;
        number = channel.streamId();
        in = new ReceivingPart(window);
        out = new SendingPart(this, scheduler, channel);
    }

    boolean isOurs() {
        return channel.isLocalCreated();
    }

    void markEvents() {
        streams.markEvents(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf data = (ByteBuf) message;
        if (unwanted) {
            openWindow(data.readableBytes());
        }
        if (!in.add(data, !unwanted && !closed)) {
            fail(0);
        }
        markEvents();
    }

    /** Defers the next read to the end of the burst, which yields a few large buffers instead of one per packet. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!readRequested && wantsData()) {
            readRequested = true;
            streams.link.requestRead(this);
        }
    }

    /** Returns the unread bytes beyond the window. While there are any, further data stays in quiche. */
    int excessBytes() {
        return in.hasEnded() ? 0 : Math.max(0, in.unreadBytes() - in.window.size());
    }

    private boolean wantsData() {
        // A stream whose window is exactly full is still read, for its FIN or reset.
        return in.unreadBytes() <= in.window.size() && !finRead && resetCode == NO_CODE;
    }

    void resumeReading() {
        if (wantsData() && !closed) {
            read(0);
        }
    }

    /** Takes data out of quiche: at least this much if it has arrived, and more while the window has space. */
    void read(long bytesMin) {
        readRequested = true;
        long start = in.receivedBytes();
        long before;
        do {
            before = in.receivedBytes();
            channel.read();
        } while (in.receivedBytes() > before && (in.receivedBytes() - start < bytesMin || wantsData()));
        readRequested = false;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownReadComplete.INSTANCE) {
            finRead = true;
            endsAt(in.receivedBytes());
            closeChannelIfDone();
        }
    }

    void endsAt(long bytes) {
        in.endsAt(bytes);
        markEvents();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof ReadDeferringAllocator.ReadDeferred)) {
            fail(cause instanceof QuicStreamResetException reset ? reset.applicationProtocolCode() : 0);
        }
    }

    /** Handles STOP_SENDING. It has no effect if everything has been sent. */
    void stopped() {
        if (!closed && !out.finished) {
            fail(0);
        }
    }

    void fail(long code) {
        resetCode = resetCode == NO_CODE ? code : resetCode;
        markEvents();
    }

    private void openWindow(int bytes) {
        if (!in.hasEnded() && !closed) {
            streams.consumed(this, bytes);
        }
    }

    void consumed(int reported) {
        boolean full = !wantsData();
        int bytes = Math.min(reported, in.unreadBytes());
        openWindow(bytes);
        in.consume(bytes);
        if (full) {
            resumeReading();
        }
        if (in.unreadBytes() == 0) {
            markEvents();
        }
    }

    void stopReading() {
        unwanted = true;
        openWindow(in.unreadBytes());
        in.clear();
        resumeReading();
        markEvents();
    }

    /**
     * Closes the channel of a closed stream if both FINs are settled. quiche raises the remote peer's stream limit only
     * after it has delivered this stream's FIN, which may still arrive.
     */
    void closeChannelIfDone() {
        if (closed && !finRead && channel.isActive()) {
            channel.read();
        } else if (closed && !out.awaitsConfirmation()) {
            channel.close();
        }
    }

    /** Returns the bytes of a finished stream that the remote application may not have read yet. */
    long unansweredBytes() {
        return out.finished && resetCode == NO_CODE ? out.sentBytes() - Math.max(0, sentBeforeRemoteFin) : 0;
    }

    boolean isAbandoned() {
        return out.finished && unwanted && !closed;
    }

    /** Emits the events that have occurred since the last call. */
    void emitEvents(Env<? super MuxOutput> env) {
        in.drainTo(data -> env.out(new MuxOutput.Data(number, data)));
        if (closed) {
            return;
        }
        out.emitWritable(env);
        if (in.hasEnded() && sentBeforeRemoteFin < 0) {
            sentBeforeRemoteFin = out.sentBytes();
            env.out(new MuxOutput.Finished(number));
        }
        boolean bothEnded = out.finished && in.hasEnded();
        if (resetCode != NO_CODE && !bothEnded) {
            streams.resetCode = resetCode;
            env.out(new MuxOutput.WasReset(number));
            abort();
            env.out(new MuxOutput.Gone(number));
        } else if (bothEnded && in.unreadBytes() == 0) {
            boolean clean = finRead;
            closed = true;
            closeChannelIfDone();
            streams.gone(this, clean);
            env.out(new MuxOutput.Gone(number));
        }
    }

    /** Resets both directions at once. The caller emits the Gone event. */
    void reset() {
        if (!closed) {
            resetCode = 0;
            out.drop(/* byApplication= */ true);
            abort();
        }
    }

    private void abort() {
        release();
        channel.shutdown(0);
        channel.close();
        streams.gone(this, /* clean= */ false);
    }

    /** Releases the buffers. */
    void release() {
        closed = true;
        in.clear();
        out.drop(/* byApplication= */ false);
    }
}
