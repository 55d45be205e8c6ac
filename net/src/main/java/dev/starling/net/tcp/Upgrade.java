package dev.starling.net.tcp;

import dev.starling.net.http.HttpException;
import dev.starling.net.http.HttpHead;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.loop.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket opening handshake. It is the channel's only handler until a {@link WsLink} replaces it. Confined to its
 * event loop.
 */
abstract class Upgrade extends ChannelInboundHandlerAdapter {
    private static final String ENDED = "the connection ended inside the HTTP exchange";

    final SocketLinks driver;
    final DriverLoop loop;
    final SocketChannel channel;
    private final LinkAddress.Kind kind;
    private final HttpHead.Collector collector = new HttpHead.Collector();
    private @Nullable Future<?> timeout;
    private boolean over;

    Upgrade(SocketLinks driver, DriverLoop loop, SocketChannel channel, LinkAddress.Kind kind) {
        this.driver = driver;
        this.loop = loop;
        this.channel = channel;
        this.kind = kind;
    }

    /** Starts reading and the timeout, which is a multiple of the configured one. */
    final void begin(int timesLonger) {
        long ns = timesLonger * driver.options().upgradeTimeout().toNanos();
        timeout = loop.io()
                .schedule(() -> fail(Fault.TIMEOUT, "the HTTP exchange took too long"), ns, TimeUnit.NANOSECONDS);
        channel.config().setAutoRead(true);
    }

    /** Handles the remote peer's complete HTTP head. */
    abstract void complete(HttpHead head) throws HttpException;

    /** Handles a rejected head and closes the channel. */
    abstract void refuse(HttpException why);

    /** Reports that the handshake has failed. The channel is being closed. */
    abstract void failed(Fault fault, String reason);

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        driver.counts().bytesIn.add(in.readableBytes());
        boolean handedOn = false;
        try {
            if (!over && collector.take(in)) {
                complete(collector.head());
                handedOn = over && in.isReadable() && channel.pipeline().last() instanceof TcpLink;
            }
        } catch (HttpException e) {
            over = true;
            forget();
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
        return collector.first();
    }

    /** Replaces this handler with the link. */
    final WsLink upgraded(boolean client) {
        over = true;
        forget();
        channel.config().setAutoRead(false);
        WsLink link = new WsLink(driver, loop, channel, kind, client);
        channel.pipeline().replace(this, null, link);
        return link;
    }

    final ChannelFuture send(String head) {
        ByteBuf bytes = ByteBufUtil.writeAscii(EventLoops.buffers(), head);
        driver.counts().bytesOut.add(bytes.readableBytes());
        return channel.writeAndFlush(bytes);
    }

    final void fail(Fault fault, String reason) {
        if (!over) {
            over = true;
            forget();
            if (fault != Fault.TLS) {
                // A reset would discard the TLS alert that gives the reason.
                TcpLink.reset(channel);
            }
            channel.close();
            failed(fault, reason);
        }
    }

    private void forget() {
        Future<?> waiting = timeout;
        if (waiting != null) {
            waiting.cancel(false);
            timeout = null;
        }
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            fail(Fault.RESET, ENDED);
        } else if (event instanceof SslHandshakeCompletionEvent done && !done.isSuccess()) {
            fail(Fault.of(done.cause()), Fault.why(done.cause()));
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        fail(Fault.RESET, ENDED);
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!Fault.ofSystem(cause)) {
            driver.failed("a WebSocket handshake failed because of a bug in Starling", cause);
        }
        fail(Fault.of(cause), Fault.of(cause) == Fault.TLS ? Fault.why(cause) : "cannot read: " + Fault.text(cause));
        context.close();
    }
}
