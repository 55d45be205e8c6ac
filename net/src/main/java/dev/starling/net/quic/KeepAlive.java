package dev.starling.net.quic;

import dev.starling.core.Env;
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

/**
 * Keeps a connection alive on which nothing is said, and open the routers on its way. QUIC has a frame for it that Netty cannot send;
 * one exchange of libp2p's ping does the same. Whoever has dialed asks first, so that the other side need not.
 */
final class KeepAlive {
    private static final String ASKING = "\u0013/multistream/1.0.0\n\u0011/ipfs/ping/1.0.0\n";
    private static final int PING_BYTES = 32;

    /** In the time after which a connection is over. */
    private static final int LOOKS = 6;

    private final LinkLoop loop;
    private final QuicChannel channel;
    private final LinkLoop.Timer timer;
    private final long periodNs;
    /** So many looks without anything new, and it asks: the last one comes a look before the end. */
    private final int quietMax;

    private int quiet;
    private long received = -1;

    /** @param idle after so long without a packet the connection is over */
    KeepAlive(LinkLoop loop, QuicChannel channel, Duration idle, boolean dialed) {
        this.loop = loop;
        this.channel = channel;
        periodNs = idle.toNanos() / LOOKS;
        quietMax = dialed ? 2 : LOOKS - 2;
        timer = loop.timer(this::look);
        timer.at(loop.nowNs() + periodNs);
    }

    private void look() {
        QuicConnectionPathStats now =
                channel.isActive() ? channel.collectPathStats(0).getNow() : null;
        if (now == null) {
            return;
        }
        quiet = now.recv() == received ? quiet + 1 : 0;
        if (quiet >= quietMax && channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0) {
            quiet = 0;
            ask();
        }
        received = now.recv();
        timer.at(loop.nowNs() + periodNs);
    }

    private void ask() {
        QuicStreamChannel stream =
                channel.createStream(QuicStreamType.BIDIRECTIONAL, new Answer()).getNow();
        if (stream != null) {
            byte[] noise = new byte[PING_BYTES];
            loop.random().nextBytes(noise);
            ByteBuf out = Unpooled.directBuffer();
            out.writeCharSequence(ASKING, StandardCharsets.US_ASCII);
            stream.write(out.writeBytes(noise));
        }
    }

    void stop() {
        timer.at(Env.NEVER);
    }

    /** Whatever is answered is an answer; js-libp2p wants to see it taken before the end of what it was asked. */
    private static final class Answer extends ChannelInboundHandlerAdapter {
        private static final int WHOLE_BYTES = ASKING.length() + PING_BYTES;
        private int bytes;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            bytes += ((ByteBuf) message).readableBytes();
            ReferenceCountUtil.release(message);
            if (bytes >= WHOLE_BYTES) {
                context.writeAndFlush(new DefaultQuicStreamFrame(Unpooled.EMPTY_BUFFER, true));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ChannelInputShutdownReadComplete.INSTANCE) {
                context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
