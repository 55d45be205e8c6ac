package dev.starling.internal.sockets.tcp;

import dev.starling.internal.sockets.loop.DriverLoop;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A bound TCP port, which passes each connection to the listener of its address family and closes with its last listener. */
@ChannelHandler.Sharable // It moves from an IPv4 channel to a dual-stack one.
final class AcceptingSocket extends ChannelInboundHandlerAdapter {
    private record Binding(ServerSocketChannel channel, TcpAddress address) {}

    final DriverLoop loop;
    private final SocketLinkDriver driver;
    private final Map<SocketProtocolFamily, TcpListener> listeners = new ConcurrentHashMap<>();
    private volatile @Nullable Binding binding;

    AcceptingSocket(SocketLinkDriver driver, DriverLoop loop) {
        this.driver = driver;
        this.loop = loop;
    }

    void bound(ServerSocketChannel channel, TcpAddress address) {
        binding = new Binding(channel, address);
    }

    boolean isBound() {
        return binding != null;
    }

    /** Returns the address of the last bind, with its actual port. */
    TcpAddress address() {
        return Objects.requireNonNull(binding).address();
    }

    void unbind() {
        Objects.requireNonNull(binding).channel().close().awaitUninterruptibly();
    }

    boolean serves(SocketProtocolFamily family) {
        return listeners.containsKey(family);
    }

    void add(TcpListener listener) {
        listeners.put(listener.family(), listener);
    }

    /** Removes a listener, and waits until it can accept no more connections. */
    void remove(TcpListener listener) {
        SocketLinkDriver.requireOffLoop(loop);
        if (listeners.remove(listener.family(), listener)) {
            driver.ports.forget(listener.family(), address().port());
        }
        if (listeners.isEmpty()) {
            unbind();
        }
        CountDownLatch done = new CountDownLatch(1);
        loop.afterNextPoll(done);
        SocketLinkDriver.await(done, List.of(loop));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        SocketChannel child = (SocketChannel) message;
        driver.track(child);
        InetSocketAddress remote = child.remoteAddress();
        // A dual-stack listener that is alone accepts both families.
        boolean ipv4 =
                remote != null && remote.getAddress() instanceof Inet4Address && serves(SocketProtocolFamily.INET);
        TcpListener listener = listeners.get(ipv4 ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6);
        if (listener == null || !listener.accept(child)) {
            driver.counts().acceptsFailed.increment();
            driver.dispose(child);
        }
    }

    /** Pauses accepting after an error. The usual cause is a lack of file descriptors, and retrying at once would spin. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        driver.counts().acceptsFailed.increment();
        ChannelConfig config = context.channel().config();
        if (config.isAutoRead()) {
            config.setAutoRead(false);
            loop.io()
                    .schedule(
                            () -> config.setAutoRead(true),
                            driver.options().acceptPause().toNanos(),
                            TimeUnit.NANOSECONDS);
        }
    }
}
