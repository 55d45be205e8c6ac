package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.MuxOutput;
import dev.starling.net.quic.stream.StopSendingWatch;
import dev.starling.net.quic.stream.UnsentData;
import dev.starling.peer.flow.ReceiveWindow;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The sending part of a stream (RFC 9000 §3.1), which {@link SendScheduler} drives. Confined to its event loop. */
final class SendingPart {
    private static final QuicStreamPriority FIRST = new QuicStreamPriority(0, true);

    final QuicStream stream;
    /** The connection's count of lost packets at the time when the stream was opened. */
    final long lostBefore;
    /** The packets of a FIN that is queued in quiche until the window opens. */
    PacketSender.@Nullable PendingFins pendingFin;

    int finWrites;
    /** Whether quiche has accepted the FIN, or needs none. */
    boolean finished;

    private final SendScheduler scheduler;
    private final QuicStreamChannel channel;
    private final StopSendingWatch stopWatch;
    private final UnsentData out = new UnsentData();
    /** The offset up to which the remote peer's notices allow sending. */
    private long sendLimit = ReceiveWindow.INITIAL_BYTES;
    /** The bytes that quiche has accepted since the last Writable event. */
    private int taken;

    private long sent;
    private long handedAt;
    private boolean finishing;
    private boolean finWritten;
    private boolean finQueued;
    private boolean finConfirmed;
    private boolean resetHere;
    private boolean remoteReset;

    SendingPart(QuicStream stream, SendScheduler scheduler, QuicStreamChannel channel) {
        this.stream = stream;
        this.scheduler = scheduler;
        this.channel = channel;
        stopWatch = new StopSendingWatch(channel);
        handedAt = scheduler.handed();
        lostBefore = scheduler.lostPackets();
    }

    /** Buffers data until {@link #push}, so that the last bytes and the FIN share a packet. */
    void write(ByteBuffer data) {
        if (!finishing && !stream.closed && data.hasRemaining()) {
            scheduler.waitingBytes += data.remaining();
            out.add(data);
            scheduler.pushSoon(this);
        }
    }

    void finish() {
        if (!finishing && !stream.closed) {
            finishing = true;
            scheduler.pushSoon(this);
        }
    }

    /** Passes to quiche what can be sent now and in one turn, with the FIN on the last buffer. */
    void push(int turnBytes, long nowNs) {
        if (remoteReset && !out.isEmpty()) {
            stream.stopped();
            return;
        }
        long turnEnd = sent + turnBytes;
        while (!out.isEmpty() && !stream.closed) {
            if (credit() <= 0 && !stopWatch.isWatching()) {
                // The next notice resumes this stream. The connection does not block it, so FINs need not wait.
                return;
            }
            long room = stopWatch.isWatching() ? 0 : scheduler.room(reportedCapacity(), handedAt);
            room = Math.min(room, Math.min(credit(), turnEnd - sent));
            if (room <= 0) {
                if (stream.in.hasEnded() || stopWatch.isStalled(sent, nowNs)) {
                    watchForStopSending();
                }
                scheduler.markBlocked(this, nowNs);
                return;
            }
            ByteBuf next = out.take(room);
            writeToChannel(next, finishing && out.isEmpty());
        }
        if (stopWatch.isWatching() && !stream.closed) {
            scheduler.markBlocked(this, nowNs);
        } else if (finishing && !finWritten && !stream.closed) {
            scheduler.sendBareFin(this);
        }
    }

    private long credit() {
        return Math.max(sendLimit, scheduler.limits.remoteInitialLimit()) - sent;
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
        if (!stream.closed) {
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
        if (!finWritten && !stream.closed) {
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
        if (resume) {
            stream.resumeReading();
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
            stream.markEvents();
            return true;
        }
        if (!write.isDone()) {
            // quiche has released the stream, and Netty would wait forever.
            channel.close();
        }
        if (channel.isActive() || stream.in.hasEnded()) {
            // go-libp2p sends STOP_SENDING whenever it closes a stream. Its own direction stays open.
            finished = true;
            stream.markEvents();
        } else {
            stream.stopped();
        }
        return false;
    }

    /** Returns false once quiche has released the stream. */
    boolean hasChannel() {
        return channel.isActive();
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
        if (!scheduler.hasUnacceptedWrites() && out.nextBytes() > 1 && credit() > 0) {
            writeToChannel(out.take(1), false);
        }
        return scheduler.hasUnacceptedWrites() ? 0 : reportedCapacity();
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
            stream.stopped();
        }
    }

    private void taken(int bytes, Future<?> done) {
        scheduler.dequeued(bytes, done.isSuccess() || resetHere);
        if (done.isSuccess()) {
            taken += bytes;
        } else if (done.cause() instanceof ChannelOutputShutdownException) {
            stream.stopped();
        }
        stream.markEvents();
    }

    void confirmFin() {
        finConfirmed = true;
        holdReading(false);
        stream.closeChannelIfDone();
    }

    /** Returns whether the channel must stay open, because a bare FIN may have to be repeated. */
    boolean awaitsConfirmation() {
        return finWrites > 0 && !finConfirmed;
    }

    void emitWritable(Env<? super MuxOutput> env) {
        int bytes = taken;
        taken = 0;
        if (bytes > 0) {
            env.out(new MuxOutput.Writable(stream.number, bytes));
        }
    }

    /** Discards the unsent data, which counts as undelivered unless the application has reset the stream. */
    void drop(boolean byApplication) {
        resetHere |= byApplication;
        scheduler.dequeued(out.clear(), resetHere);
    }
}
