package dev.starling.net.loop;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Netty's event loop, with a workaround for the timers of QUIC connections.
 *
 * <p>If a connection's timer is overdue when the connection sends, Netty runs the timer on the spot. The packets that
 * the timer calls for are then not sent, because a send is already in progress. That delays a retransmission until the
 * next packet. During the close of an unconfirmed handshake, it makes quiche return packets without end, and the loop
 * hangs. These timers therefore never report that they are overdue, so that only the loop runs them.
 */
final class SocketEventLoop extends SingleThreadIoEventLoop {
    private static final String QUIC_TIMER = "io.netty.handler.codec.quic.QuicheQuicChannel$TimeoutHandler";

    SocketEventLoop(ThreadFactory threads, IoHandlerFactory handlers) {
        super(null, threads, handlers);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        ScheduledFuture<?> timer = super.schedule(command, delay, unit);
        return command.getClass().getName().equals(QUIC_TIMER) ? new NeverOverdue(timer) : timer;
    }

    /** A view of a timer that supports what Netty's QUIC channel uses: the remaining delay and cancellation. */
    private final class NeverOverdue extends DefaultPromise<Void> implements ScheduledFuture<Void> {
        private final ScheduledFuture<?> timer;

        NeverOverdue(ScheduledFuture<?> timer) {
            super(SocketEventLoop.this);
            this.timer = timer;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return Math.max(1, timer.getDelay(unit));
        }

        @Override
        public boolean cancel(boolean interrupts) {
            return timer.cancel(interrupts);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
