package dev.starling.net.quic;

import dev.starling.net.tcp.LinkFault;
import dev.starling.secure.Secured;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a dialed connection during its handshake. It holds back the client's final flight until the host uses
 * the connection. The remote peer therefore never completes the handshake of a dial that is cancelled or loses its race,
 * and opens no streams that would be lost. Confined to the socket's loop.
 */
final class OutboundHandshake extends ChannelInboundHandlerAdapter {
    /** The time after which the flight is sent even though the host has neither used nor aborted the connection. */
    private static final long HOLD_MS_MAX = 1000;

    private final QuicSocket socket;
    private final QuicDialAttempt dialing;
    private final InetSocketAddress to;
    private final long id;
    private final List<byte[]> held = new ArrayList<>();
    private @Nullable QuicChannel connection;
    private @Nullable Future<?> timer;
    private boolean pollScheduled;
    private boolean complete;
    private boolean holding = true;
    /** Whether the last held datagram was written after the channel had closed. */
    private boolean lastIsClose;

    OutboundHandshake(QuicSocket socket, QuicDialAttempt dialing, InetSocketAddress to, long id) {
        this.socket = socket;
        this.dialing = dialing;
        this.to = to;
        this.id = id;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        QuicChannel made = (QuicChannel) context.channel();
        connection = made;
        socket.sender.intercept(id, this);
        made.closeFuture().addListener(closed -> closed());
        dialing.onCancel(() -> socket.loop.execute(this::abandon));
    }

    /** Takes a datagram of this handshake, and finds out afterwards whether it belongs to the final flight. */
    void hold(DatagramPacket packet) {
        int size = packet.content().readableBytes();
        int each = packet instanceof SegmentedDatagramPacket several ? several.segmentSize() : size;
        for (int at = 0; at < size; at += each) {
            held.add(ByteBufUtil.getBytes(
                    packet.content(), packet.content().readerIndex() + at, Math.min(each, size - at)));
        }
        lastIsClose = connection != null && !connection.isOpen();
        if (!complete && !pollScheduled) {
            pollScheduled = true;
            socket.loop.io().execute(this::poll);
        }
    }

    private void poll() {
        pollScheduled = false;
        if (!complete && connection != null && connection.isOpen()) {
            // Packets that are written during the poll are examined by the next one.
            int examined = held.size();
            socket.demultiplexer.poll(id, to);
            if (!complete) {
                send(held.subList(0, Math.min(examined, held.size())));
            }
        }
    }

    private void send(List<byte[]> datagrams) {
        datagrams.forEach(datagram -> socket.sender.send(datagram, to));
        datagrams.clear();
    }

    /** Sends the final flight, with which the remote peer completes its handshake. Idempotent. */
    void confirm() {
        send(held);
        stopHolding();
    }

    boolean isHolding() {
        return holding;
    }

    private void stopHolding() {
        holding = false;
        socket.sender.stopIntercepting(id);
        held.clear();
        lastIsClose = false;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Closes the connection without completing the remote peer's handshake. */
    void abandon() {
        if (connection != null) {
            connection.close();
        }
    }

    /**
     * Sends only the last datagram, which has the CONNECTION_CLOSE frame. Netty sends everything that is pending before
     * that frame, which may include the final flight.
     */
    private void closed() {
        if (lastIsClose) {
            send(held.subList(held.size() - 1, held.size()));
        }
        stopHolding();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        QuicChannel made = (QuicChannel) context.channel();
        complete = true;
        Optional<Secured> remote = socket.tls().authenticatedPeer(made.sslEngine());
        if (remote.isEmpty()) {
            dialing.failed(LinkFault.TLS, "the remote peer presented no certificate");
            socket.loop.io().execute(this::abandon);
        } else if (dialing.connected()) {
            socket.transport.counts().dialed.increment();
            timer = socket.loop.io().schedule(this::confirm, HOLD_MS_MAX, TimeUnit.MILLISECONDS);
            socket.established(context, remote.get(), to, id).begin(dialing.acceptor(), this);
        } else {
            socket.loop.io().execute(this::abandon);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failed(cause);
    }

    void failed(Throwable cause) {
        Optional<String> refusal =
                connection == null ? Optional.empty() : socket.tls().refusal(connection.sslEngine());
        dialing.failed(LinkFault.of(cause), refusal.orElseGet(() -> LinkFault.explain(cause)));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        dialing.failed(LinkFault.RESET, "the other side closed the connection during the handshake");
    }
}
