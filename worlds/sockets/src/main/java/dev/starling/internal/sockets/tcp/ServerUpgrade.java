package dev.starling.internal.sockets.tcp;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.http.ResponseHead;
import dev.starling.internal.http.websocket.WsHandshake;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.peer.protocol.LinkAcceptor;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The server side of the WebSocket opening handshake. Any other request gets an error response, and the connection is
 * closed.
 */
final class ServerUpgrade extends WebSocketUpgrade {
    /** The time allowed for sending an error response. */
    private static final long REFUSAL_MS = 1000;

    private final String path;
    private final LinkAcceptor acceptor;

    ServerUpgrade(
            SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, TcpAddress at, LinkAcceptor acceptor) {
        super(driver, loop, channel, at.kind());
        path = at.path();
        this.acceptor = acceptor;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (TcpLink.hasAddresses(channel)) {
            driver.upgrades.add(this);
            begin(1);
        } else {
            channel.close();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        driver.upgrades.remove(this);
    }

    @Override
    void complete(Head head) throws HttpException {
        String key = WsHandshake.checkRequest(head, path);
        send(WsHandshake.response(key));
        WsLink link = upgraded(false);
        driver.counts().accepted.increment();
        link.begin(acceptor);
    }

    @Override
    void refuse(HttpException why) {
        driver.counts().upgradesRefused.increment();
        send(ResponseHead.rejection(why, /* isHead= */ false, loop.epochMs())).addListener(ChannelFutureListener.CLOSE);
        Future<?> entry = loop.io().schedule(() -> channel.close(), REFUSAL_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> entry.cancel(false));
    }

    @Override
    void failed(LinkFault fault, String reason) {
        if (fault != LinkFault.ABORTED) {
            driver.counts().upgradesRefused.increment();
        }
    }

    /** Aborts this handshake to make room for a newer one. Thread-safe. */
    void evict() {
        driver.counts().upgradesDropped.increment();
        loop.submit(() -> fail(LinkFault.ABORTED, "too many WebSocket handshakes are pending"));
    }
}
