package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last outbound handler before the socket. Packets sent within {@link #batching} share one system call.
 *
 * <p>It also works around a retransmission bug in quiche: a FIN in a packet of its own is not retransmitted if that
 * packet is lost and all the stream's data has been acknowledged. Such a packet is therefore sent {@link #COPIES} more
 * times. The receiver discards duplicates by packet number (RFC 9000 §12.3).
 */
final class PacketSender extends ChannelOutboundHandlerAdapter {
    static final int COPIES = 6;

    /**
     * The minimum interval between copies. The first copy is sent at once. The interval starts at an eighth of the RTT
     * and grows.
     */
    private static final long GAP_NS_MIN = 500_000L;

    private static final int GAPS_A_ROUND_TRIP = 8;

    private static final int GAP_GROWTH = 3;
    /** The size limit of a packet with a bare FIN, which contains little more than an ACK frame besides. */
    private static final int FIN_PACKET_BYTES_MAX = 300;
    /** The number of ACK-only packets, which look the same, that may precede a delayed FIN. */
    private static final int ACKNOWLEDGEMENTS = 4;

    private final QuicSocket socket;
    private boolean batching;
    private boolean flushAsked;
    private boolean writingFin;
    private long bytes;
    /** The pending bare FINs by destination. */
    private final Map<InetSocketAddress, PendingFins> pendingFins = new HashMap<>();

    /** The dials whose handshake packets are held back, by local connection id. */
    private final LongObjectMap<OutboundHandshake> handshakes = new LongObjectHashMap<>();

    private final Set<InboundHandshake> inboundHandshakes = new HashSet<>();

    /**
     * The bare FINs pending for one destination. They are sent before other data, so a large packet shows that they
     * have been sent.
     */
    static final class PendingFins {
        private int expected;
        private long gapNs;
        private int small;
        private boolean past;

        /**
         * Tests whether the FINs have been sent.
         *
         * @param more whether the congestion window is holding back other data
         */
        boolean areSent(boolean more) {
            return past || (small > 0 && !more);
        }
    }

    private record Copy(byte[] bytes, InetSocketAddress to) {}

    PacketSender(QuicSocket socket) {
        this.socket = socket;
    }

    /** Returns the number of bytes sent. */
    long bytes() {
        return bytes;
    }

    /** Runs an action and flushes its packets once, at the end. */
    void batch(Runnable sending) {
        if (batching) {
            sending.run();
            return;
        }
        batching = true;
        try {
            sending.run();
        } finally {
            batching = false;
            if (flushAsked) {
                flushAsked = false;
                socket.channel.pipeline().context(this).flush();
            }
        }
    }

    /** Runs an action that sends a FIN, and repeats the resulting packet. Returns null if the FIN was sent at once. */
    @Nullable
    PendingFins sendFinRepeatedly(InetSocketAddress to, long rttNs, Runnable end) {
        PendingFins pending = pendingFins.computeIfAbsent(to, from -> new PendingFins());
        pending.expected++;
        pending.gapNs = Math.max(rttNs / GAPS_A_ROUND_TRIP, GAP_NS_MIN);
        long before = bytes;
        writingFin = true;
        end.run();
        writingFin = false;
        if (bytes > before) {
            // Earlier pending FINs have been sent too. Their streams are not read until they learn this.
            pending.past = true;
            pendingFins.remove(to);
            return null;
        }
        return pending;
    }

    /** Passes the datagrams of a dial's handshake to its handler instead of sending them. */
    void intercept(long id, OutboundHandshake handshake) {
        handshakes.put(id, handshake);
    }

    void stopIntercepting(long id) {
        handshakes.remove(id);
    }

    /** Lets an inbound handshake check its destination whenever a handshake packet is sent. */
    void watch(InboundHandshake handshake) {
        inboundHandshakes.add(handshake);
    }

    void stopWatching(InboundHandshake handshake) {
        inboundHandshakes.remove(handshake);
    }

    /** Sends a datagram that was held back or is repeated. */
    void send(byte[] datagram, InetSocketAddress to) {
        if (socket.channel.isActive()) {
            socket.transport.counts().bytesOut.add(datagram.length);
            ByteBuf content =
                    socket.channel.alloc().directBuffer(datagram.length).writeBytes(datagram);
            socket.channel.pipeline().context(this).writeAndFlush(new DatagramPacket(content, to));
        }
    }

    void forget(InetSocketAddress to) {
        pendingFins.remove(to);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        DatagramPacket packet = socket.aliases.outbound((DatagramPacket) message);
        if (!handshakes.isEmpty() && isHeld(packet)) {
            packet.release();
            promise.trySuccess();
            return;
        }
        if (PacketHeader.isLong(packet.content())) {
            inboundHandshakes.forEach(InboundHandshake::checkDestination);
        }
        bytes += packet.content().readableBytes();
        if (wouldAmplify(packet)) {
            socket.transport.withheld();
            packet.release();
            promise.trySuccess();
            return;
        }
        socket.transport.counts().bytesOut.add(packet.content().readableBytes());
        if (!pendingFins.isEmpty()) {
            copy(packet);
        }
        context.write(packet, promise);
    }

    private boolean wouldAmplify(DatagramPacket packet) {
        return PacketHeader.isQuic(packet.content())
                && !socket.hasLinkWith(packet.recipient())
                && !socket.guard.take(packet.recipient(), packet.content().readableBytes());
    }

    private boolean isHeld(DatagramPacket packet) {
        OptionalLong id = PacketHeader.sourceId(packet.content());
        OutboundHandshake handshake = id.isPresent() ? handshakes.get(id.getAsLong()) : null;
        if (handshake != null) {
            handshake.hold(packet);
        }
        return handshake != null;
    }

    private void copy(DatagramPacket packet) {
        PendingFins pending = pendingFins.get(packet.recipient());
        int size = packet.content().readableBytes();
        // With UDP segmentation offload, the kernel splits this buffer into packets of equal size.
        int each = packet instanceof SegmentedDatagramPacket several ? several.segmentSize() : size;
        if (pending == null || size == 0) {
            return;
        }
        if (each > FIN_PACKET_BYTES_MAX) {
            // While the FIN is being written, retransmissions can precede it.
            if (!writingFin) {
                pending.past = true;
                pendingFins.remove(packet.recipient());
            }
            return;
        }
        byte[] all = ByteBufUtil.getBytes(packet.content());
        for (int at = 0; at < size; at += each) {
            Copy copy = new Copy(Arrays.copyOfRange(all, at, Math.min(size, at + each)), packet.recipient());
            scheduleCopies(copy, COPIES, 0, pending.gapNs);
            pending.small++;
        }
        if (pending.small >= pending.expected + ACKNOWLEDGEMENTS) {
            pending.past = true;
            pendingFins.remove(packet.recipient());
        }
    }

    /**
     * Schedules the remaining copies.
     *
     * @param afterNs the delay before the next copy
     */
    private void scheduleCopies(Copy copy, int times, long afterNs, long gapNs) {
        if (times == 0) {
            return;
        }
        Runnable sending = () -> {
            if (socket.channel.isActive()) {
                send(copy.bytes(), copy.to());
                scheduleCopies(copy, times - 1, gapNs, GAP_GROWTH * gapNs);
            }
        };
        try {
            socket.loop.io().schedule(sending, afterNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException over) {
            // The world is closing, and the connection with it.
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (batching) {
            flushAsked = true;
        } else {
            context.flush();
        }
    }
}
