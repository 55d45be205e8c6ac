package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.secure.Secured;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The handler of an inbound connection during its handshake. */
final class InboundHandshake extends ChannelInboundHandlerAdapter {
    private static final int REFUSED = 2;

    private final QuicSocket socket;
    private final HandshakeLimiter handshakeLimiter;
    private final LinkAcceptor served;
    private @Nullable IpAddress counted;
    private @Nullable InetSocketAddress from;
    private @Nullable Future<?> end;
    private @Nullable QuicChannel admitted;
    private boolean diverted;

    InboundHandshake(QuicSocket socket, HandshakeLimiter handshakeLimiter, LinkAcceptor served) {
        this.socket = socket;
        this.handshakeLimiter = handshakeLimiter;
        this.served = served;
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        QuicChannel connection = (QuicChannel) context.channel();
        if (!(connection.remoteSocketAddress() instanceof InetSocketAddress address)) {
            connection.close();
            return;
        }
        from = address;
        connection.closeFuture().addListener(closed -> closed(connection));
        IpAddress ip = IpAddress.of(address.getAddress().getAddress());
        if (!socket.isAccepting() || !handshakeLimiter.tryAdmit(ip)) {
            socket.transport.refused();
            connection.close(false, REFUSED, Unpooled.EMPTY_BUFFER);
            return;
        }
        counted = ip;
        admitted = connection;
        socket.sender.watch(this);
        long ms = socket.transport.options().handshake().toMillis();
        end = socket.loop.io().schedule(() -> connection.close(false, 0, text("too slow")), ms, TimeUnit.MILLISECONDS);
    }

    /**
     * Notes whether this handshake's packets are being sent to another address than its first. Netty sends them to the
     * sender of the last datagram, but quiche takes the completed handshake as the validation of the first address, which
     * the client may have forged (RFC 9000 §8.1).
     */
    void checkDestination() {
        diverted |= admitted != null && !Objects.equals(from, admitted.remoteSocketAddress());
    }

    private static ByteBuf text(String reason) {
        return Unpooled.copiedBuffer(reason, StandardCharsets.US_ASCII);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        QuicChannel connection = (QuicChannel) context.channel();
        InetSocketAddress at = from;
        endHandshake();
        if (diverted) {
            socket.transport.refused();
            connection.close(false, REFUSED, text("the address changed during the handshake"));
            return;
        }
        Optional<Secured> remote = socket.tls().authenticatedPeer(connection.sslEngine());
        if (remote.isEmpty() || at == null) {
            connection.close(true, 0, text("no certificate"));
            return;
        }
        socket.transport.counts().accepted.increment();
        socket.established(context, remote.get(), at, socket.demultiplexer.currentId())
                .begin(served, null);
    }

    private void endHandshake() {
        IpAddress ip = counted;
        if (ip != null) {
            handshakeLimiter.release(ip);
            socket.sender.stopWatching(this);
            counted = null;
        }
        Future<?> timer = end;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The handshake has failed, which closes the connection.
    }

    /** Cleans up after the channel. A channel that never became active fires no inactive event. */
    private void closed(QuicChannel connection) {
        socket.tls().forget(connection.sslEngine());
        if (counted != null) {
            socket.transport.refused();
        }
        endHandshake();
    }
}
