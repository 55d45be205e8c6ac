package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last handler before the socket for what leaves. What is sent {@link #together} costs one call of the kernel.
 *
 * <p>It also makes up for ends of streams that the library does not send again. An end that follows the last bytes in a packet of its
 * own is forgotten when that packet is lost and those bytes have come. So it leaves {@link #COPIES} times more; whoever has got one
 * ignores the others by their number (RFC 9000 §12.3).
 */
final class PacketSender extends ChannelOutboundHandlerAdapter {
    static final int COPIES = 6;

    /** The first copy leaves at once, each further one after a gap that begins with an eighth of the round trip, or this, and grows. */
    private static final long GAP_NS_MIN = 500_000L;

    private static final int GAPS_A_ROUND_TRIP = 8;

    private static final int GAP_GROWTH = 3;
    /** A packet with an end alone has hardly more than an acknowledgement beside it. */
    private static final int END_BYTES_MAX = 300;
    /** So many may leave before it, where it has to wait, and look alike. */
    private static final int ACKNOWLEDGEMENTS = 4;

    private final QuicSocket socket;
    private boolean together;
    private boolean flushAsked;
    private boolean saying;
    private long bytes;
    /** To whom they go. */
    private final Map<InetSocketAddress, Ends> ends = new HashMap<>();

    /** Ends that leave alone. They go before all else, so that a packet with much in it comes behind them. */
    static final class Ends {
        private int expected;
        private long gapNs;
        private int small;
        private boolean past;

        /** @param more whether there is more to be sent than there is room for */
        boolean haveLeft(boolean more) {
            return past || (small > 0 && !more);
        }
    }

    private record Copy(byte[] bytes, InetSocketAddress to) {}

    PacketSender(QuicSocket socket) {
        this.socket = socket;
    }

    /** All that has left. */
    long bytes() {
        return bytes;
    }

    /** Does something whose packets leave at its end. */
    void together(Runnable sending) {
        if (together) {
            sending.run();
            return;
        }
        together = true;
        try {
            sending.run();
        } finally {
            together = false;
            if (flushAsked) {
                flushAsked = false;
                socket.channel.pipeline().context(this).flush();
            }
        }
    }

    /** Says the end of a stream, whose packet is to leave again and again. */
    @Nullable
    Ends repeatedly(InetSocketAddress to, long rttNs, Runnable end) {
        Ends leaving = ends.computeIfAbsent(to, from -> new Ends());
        leaving.expected++;
        leaving.gapNs = Math.max(rttNs / GAPS_A_ROUND_TRIP, GAP_NS_MIN);
        long before = bytes;
        saying = true;
        end.run();
        saying = false;
        if (bytes > before) {
            // So have those that waited before it, whose streams are not read until they know.
            leaving.past = true;
            ends.remove(to);
            return null;
        }
        return leaving;
    }

    void forget(InetSocketAddress to) {
        ends.remove(to);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        DatagramPacket packet = (DatagramPacket) message;
        bytes += packet.content().readableBytes();
        socket.transport.counts().bytesOut.add(packet.content().readableBytes());
        if (!ends.isEmpty()) {
            copy(packet);
        }
        context.write(message, promise);
    }

    private void copy(DatagramPacket packet) {
        Ends leaving = ends.get(packet.recipient());
        int size = packet.content().readableBytes();
        // The kernel cuts such a packet into several of one size.
        int each = packet instanceof SegmentedDatagramPacket several ? several.segmentSize() : size;
        if (leaving == null || size == 0) {
            return;
        }
        if (each > END_BYTES_MAX) {
            // Where the end is said twice, what was to be sent again leaves before it.
            if (!saying) {
                leaving.past = true;
                ends.remove(packet.recipient());
            }
            return;
        }
        byte[] all = ByteBufUtil.getBytes(packet.content());
        for (int at = 0; at < size; at += each) {
            Copy copy = new Copy(Arrays.copyOfRange(all, at, Math.min(size, at + each)), packet.recipient());
            again(copy, COPIES, 0, leaving.gapNs);
            leaving.small++;
        }
        if (leaving.small >= leaving.expected + ACKNOWLEDGEMENTS) {
            leaving.past = true;
            ends.remove(packet.recipient());
        }
    }

    /** @param afterNs until it leaves */
    private void again(Copy copy, int times, long afterNs, long gapNs) {
        if (times == 0) {
            return;
        }
        Runnable sending = () -> {
            if (socket.channel.isActive()) {
                ByteBuf content =
                        socket.channel.alloc().directBuffer(copy.bytes().length).writeBytes(copy.bytes());
                socket.channel.pipeline().context(this).writeAndFlush(new DatagramPacket(content, copy.to()));
                again(copy, times - 1, gapNs, GAP_GROWTH * gapNs);
            }
        };
        try {
            socket.loop.io().schedule(sending, afterNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException over) {
            // The world is being closed, and the connection with it.
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (together) {
            flushAsked = true;
        } else {
            context.flush();
        }
    }
}
