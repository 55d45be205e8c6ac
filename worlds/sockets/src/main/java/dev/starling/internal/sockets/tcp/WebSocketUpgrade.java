package dev.starling.internal.sockets.tcp;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.http.websocket.WsHandshake;
import dev.starling.internal.sockets.loop.DriverLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket opening handshake. It is the channel's only handler until a {@link WsLink} replaces it. Confined to its
 * event loop.
 */
abstract class WebSocketUpgrade extends ChannelInboundHandlerAdapter {
    private static final String ENDED = "the connection ended inside the HTTP exchange";

    final SocketLinkDriver driver;
    final DriverLoop loop;
    final SocketChannel channel;
    private final TcpAddress.Kind kind;
    private final HeadReader reader = WsHandshake.newReader();
    private @Nullable Future<?> timeout;
    private boolean over;

    WebSocketUpgrade(SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, TcpAddress.Kind kind) {
        this.driver = driver;
        this.loop = loop;
        this.channel = channel;
        this.kind = kind;
    }

    /** Starts reading and the timeout, which is a multiple of the configured one. */
    final void begin(int timesLonger) {
        long ns = timesLonger * driver.options().upgradeTimeout().toNanos();
        timeout = loop.io()
                .schedule(() -> fail(LinkFault.TIMEOUT, "the HTTP exchange took too long"), ns, TimeUnit.NANOSECONDS);
        channel.config().setAutoRead(true);
    }

    /** Handles the remote peer's complete HTTP head. */
    abstract void complete(Head head) throws HttpException;

    /** Handles a rejected head and closes the channel. */
    abstract void refuse(HttpException why);

    /** Reports that the handshake has failed. The channel is being closed. */
    abstract void failed(LinkFault fault, String reason);

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        driver.counts().bytesIn.add(in.readableBytes());
        boolean handedOn = false;
        try {
            ByteBuffer unread = in.nioBuffer();
            Head head = over ? null : reader.read(unread);
            if (head != null) {
                in.skipBytes(in.readableBytes() - unread.remaining());
                complete(head);
                handedOn = over && in.isReadable() && channel.pipeline().last() instanceof TcpLink;
            }
        } catch (HttpException e) {
            over = true;
            cancelTimeout();
            refuse(e);
        } finally {
            if (!handedOn) {
                in.release();
            }
        }
        if (handedOn) {
            // These are frames that followed the head.
            context.fireChannelRead(in);
            context.fireChannelReadComplete();
        }
    }

    /** Returns the first byte that the remote peer sent, or -1. */
    final int firstByte() {
        return reader.firstByte();
    }

    /** Replaces this handler with the link. */
    final WsLink upgraded(boolean client) {
        over = true;
        cancelTimeout();
        channel.config().setAutoRead(false);
        WsLink link = new WsLink(driver, loop, channel, kind, client);
        channel.pipeline().replace(this, null, link);
        return link;
    }

    final ChannelFuture send(String head) {
        return send(head.getBytes(StandardCharsets.ISO_8859_1));
    }

    final ChannelFuture send(byte[] message) {
        ByteBuf bytes = SocketBuffers.pool().buffer(message.length).writeBytes(message);
        driver.counts().bytesOut.add(bytes.readableBytes());
        return channel.writeAndFlush(bytes);
    }

    final void fail(LinkFault fault, String reason) {
        if (!over) {
            over = true;
            cancelTimeout();
            if (fault != LinkFault.TLS) {
                // A reset would discard the TLS alert that gives the reason.
                TcpLink.reset(channel);
            }
            channel.close();
            failed(fault, reason);
        }
    }

    private void cancelTimeout() {
        Future<?> waiting = timeout;
        if (waiting != null) {
            waiting.cancel(false);
            timeout = null;
        }
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            fail(LinkFault.RESET, ENDED);
        } else if (event instanceof SslHandshakeCompletionEvent done && !done.isSuccess()) {
            fail(LinkFault.of(done.cause()), LinkFault.explain(done.cause()));
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        fail(LinkFault.RESET, ENDED);
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!LinkFault.isSystemError(cause)) {
            driver.failed("a WebSocket handshake failed because of a bug in Starling", cause);
        }
        fail(
                LinkFault.of(cause),
                LinkFault.of(cause) == LinkFault.TLS
                        ? LinkFault.explain(cause)
                        : "cannot read: " + LinkFault.text(cause));
        context.close();
    }
}
