package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.testing.Eventually;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stalled readers, and a sender that obeys only QUIC's own flow control. */
@Timeout(180)
@Tag("slow")
class UnlimitedSenderTest {
    private static final Duration SOON = Duration.ofSeconds(80);
    private static final int MIB = 1 << 20;
    private static final ByteBuf DATA = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(MIB));

    private final QuicPeers peers = new QuicPeers();
    private final Peer peer =
            peers.listening(new QuicOptions(MIB, 2 * MIB, 256 << 10, 256, 20_000, SOON, SOON, 512, 64, 64));
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final AtomicInteger completed = new AtomicInteger();

    /** An echo is a valid response to a protocol proposal and to a ping. */
    @ChannelHandler.Sharable
    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.writeAndFlush(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    @AfterEach
    void close() {
        resumed.complete(false);
        peers.close();
    }

    private static void send(QuicChannel connection, String protocol, int mebibytes) throws Exception {
        QuicStreamChannel stream = RawPeer.open(connection, QuicStreamType.BIDIRECTIONAL);
        stream.write(Unpooled.wrappedBuffer(RawPeer.beginning(protocol)));
        for (int i = 0; i < mebibytes; i++) {
            stream.writeAndFlush(DATA.retainedDuplicate());
        }
    }

    private void transferBesideStalledReaders(RawPeer raw, int readers, int mebibytes) throws Exception {
        peer.handle("/stall", stream -> {
            if (resumed.get()) {
                for (int i = 0; i < mebibytes; i++) {
                    stream.readExactly(MIB);
                }
                completed.incrementAndGet();
            }
        });
        CompletableFuture<byte[]> active = new CompletableFuture<>();
        peer.handle("/active", stream -> active.complete(stream.readExactly(4 * MIB)));
        QuicChannel connection = raw.dial(QuicPeers.port(peer), new Echo());

        for (int i = 0; i < readers; i++) {
            send(connection, "/stall", mebibytes);
        }
        send(connection, "/active", 4);
        assertThat(active).succeedsWithin(SOON);
        resumed.complete(true);
    }

    @Test
    void another_stream_continues_and_the_stalled_readers_lose_nothing() throws Exception {
        try (RawPeer raw = new RawPeer()) {
            transferBesideStalledReaders(raw, 3, 2);
            Eventually.holds(SOON, () -> completed.get() == 3);
            assertThat(peers.stalled(peer)).isZero();
        }
    }

    @Test
    void another_stream_continues_although_the_stalled_data_exceeds_the_limit() throws Exception {
        try (RawPeer raw = new RawPeer()) {
            transferBesideStalledReaders(raw, 26, 8);
            assertThat(peers.stalled(peer)).isPositive();
        }
    }
}
