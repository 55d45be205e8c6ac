package dev.starling.net.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.tcp.LinkFault;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;

/**
 * The listener's side of a QUIC hole punch (libp2p DCUtR). It sends random packets from the listening port to the
 * dialer's address, so that the local NAT admits the dialer's packets. The connection is then accepted as usual.
 */
final class QuicHolePuncher implements Dialing {
    /** The packets are small because the destination has not been validated. */
    private static final int PACKET_BYTES = 8;

    /** RFC 7983 assigns this first byte to no protocol, so receivers drop the packet. */
    private static final int NO_PROTOCOL = 4;

    private static final long GAP_NS_MIN = 10_000_000L;
    private static final long GAP_NS_MAX = 200_000_000L;
    /**
     * Packets are frequent only during this first period. A late dialer still gets through, because a NAT mapping lasts
     * at least 30 s.
     */
    private static final long FAST_PERIOD_NS = 1_000_000_000L;

    private static final int SLOWDOWN_FACTOR = 5;
    private static final long TIMEOUT_NS = 10_000_000_000L;

    private final QuicSocket socket;
    private final Multiaddr address;
    private final InetSocketAddress to;
    private final Failure failure;
    private final LinkLoop.Timer next;
    private final long endNs;
    private volatile boolean over;

    QuicHolePuncher(QuicSocket socket, Multiaddr address, InetSocketAddress to, Failure failure) {
        this.socket = socket;
        this.address = address;
        this.to = to;
        this.failure = failure;
        next = socket.loop.timer(this::send);
        endNs = socket.loop.nowNs() + TIMEOUT_NS;
    }

    /** Sends one packet and schedules the next. Called on the socket's loop. */
    void send() {
        long nowNs = socket.loop.nowNs();
        if (over || !socket.channel.isActive()) {
            return;
        }
        if (nowNs >= endNs) {
            over = true;
            socket.transport
                    .home()
                    .execute(() -> failure.failed(
                            LinkFault.TIMEOUT.code,
                            "no QUIC connection arrived from " + address
                                    + "; a firewall may block UDP, or a NAT may change its ports"));
            return;
        }
        byte[] noise = new byte[PACKET_BYTES];
        socket.loop.random().nextBytes(noise);
        noise[0] = NO_PROTOCOL;
        ByteBuf content = socket.channel.alloc().directBuffer(PACKET_BYTES).writeBytes(noise);
        socket.channel.writeAndFlush(new DatagramPacket(content, to));
        int times = endNs - nowNs > TIMEOUT_NS - FAST_PERIOD_NS ? 1 : SLOWDOWN_FACTOR;
        next.at(nowNs + times * socket.loop.random().nextLong(GAP_NS_MIN, GAP_NS_MAX));
    }

    @Override
    public void cancel() {
        over = true;
    }
}
