package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.peer.flow.QuicSettings;
import dev.starling.peer.link.LinkLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Keeps an idle connection and its NAT mappings alive. Netty cannot send QUIC's PING frame, so this class sends a notice
 * to Starling, and a libp2p ping to other peers. The dialer pings earlier than the listener, so normally only one side pings.
 */
final class KeepAlive {
    private static final String PING_PROPOSAL = "\u0013/multistream/1.0.0\n\u0011/ipfs/ping/1.0.0\n";
    private static final int PING_BYTES = 32;

    private final ActivePath path;
    private final BooleanSupplier notice;
    private final boolean dialed;
    private final LinkLoop loop;
    private final QuicChannel channel;
    private final LinkLoop.Timer timer;
    private final long periodNs;
    /**
     * The number of checks without a received packet after which a ping is sent. The listener pings shortly before the
     * idle timeout.
     */
    private final int quietMax;

    private int quiet;
    private int bursts;
    private boolean busy;
    private long received = -1;

    /**
     * Starts the timer.
     *
     * @param idle the connection's idle timeout
     * @param notice sends a notice, and returns false if the remote peer accepts none
     */
    KeepAlive(
            LinkLoop loop,
            QuicChannel channel,
            ActivePath path,
            Duration idle,
            boolean dialed,
            BooleanSupplier notice) {
        this.notice = notice;
        this.path = path;
        this.dialed = dialed;
        this.loop = loop;
        this.channel = channel;
        periodNs = idle.toNanos() / QuicSettings.CHECKS_PER_TIMEOUT;
        quietMax = QuicSettings.quietChecksMax(dialed);
        timer = loop.timer(this::check);
        timer.at(loop.nowNs() + periodNs);
    }

    /** Counts a burst of input. */
    void countActivity() {
        if (dialed && !busy && ++bursts == QuicSettings.BUSY_BURSTS) {
            busy = true;
            timer.at(loop.nowNs() + Math.min(periodNs, QuicSettings.BUSY_PERIOD_NS));
        }
    }

    private void check() {
        QuicConnectionPathStats now = path.stats();
        if (now == null) {
            return;
        }
        quiet = now.recv() == received ? quiet + 1 : 0;
        if (quiet >= (busy ? 1 : quietMax) && (notice.getAsBoolean() || ping(() -> {}))) {
            quiet = 0;
            busy = false;
        }
        received = now.recv();
        bursts = 0;
        timer.at(loop.nowNs() + (busy ? Math.min(periodNs, QuicSettings.BUSY_PERIOD_NS) : periodNs));
    }

    /** Sends a ping, unless the remote peer allows no further stream. The callback runs once, at any response. */
    boolean ping(Runnable answered) {
        if (channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) == 0) {
            return false;
        }
        QuicStreamChannel stream = channel.createStream(QuicStreamType.BIDIRECTIONAL, new ResponseHandler(answered))
                .getNow();
        if (stream != null) {
            byte[] noise = new byte[PING_BYTES];
            loop.random().nextBytes(noise);
            ByteBuf out = Unpooled.directBuffer();
            out.writeCharSequence(PING_PROPOSAL, StandardCharsets.US_ASCII);
            stream.write(out.writeBytes(noise));
        }
        return true;
    }

    void stop() {
        timer.at(Env.NEVER);
    }

    /** Discards the response. js-libp2p requires that the response is read before the request's FIN arrives. */
    private static final class ResponseHandler extends ChannelInboundHandlerAdapter {
        private static final int WHOLE_BYTES = PING_PROPOSAL.length() + PING_BYTES;
        private int bytes;
        private Runnable answered;

        ResponseHandler(Runnable answered) {
            this.answered = answered;
        }

        private void report() {
            answered.run();
            answered = () -> {};
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            report();
            bytes += ((ByteBuf) message).readableBytes();
            ReferenceCountUtil.release(message);
            if (bytes >= WHOLE_BYTES) {
                context.writeAndFlush(new DefaultQuicStreamFrame(Unpooled.EMPTY_BUFFER, true));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ChannelInputShutdownReadComplete.INSTANCE) {
                report();
                context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            report();
            context.close();
        }
    }
}
