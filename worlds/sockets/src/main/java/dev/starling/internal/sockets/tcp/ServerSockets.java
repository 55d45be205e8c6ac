package dev.starling.internal.sockets.tcp;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.sockets.loop.ClosedPorts;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.internal.sockets.loop.NettyTransport;
import dev.starling.internal.sockets.socket.BindErrors;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkAcceptor;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Binds the listeners of one driver. Without epoll, the listeners at {@code 0.0.0.0} and {@code ::} with the same port share one
 * dual-stack socket, because the JDK has no {@code IPV6_V6ONLY}. The listeners of one port must not be opened or closed concurrently.
 */
final class ServerSockets {
    private final SocketLinkDriver driver;

    /** The wildcard sockets that a listener of the other family would conflict with, by port. */
    private final Map<Integer, AcceptingSocket> shareable = new ConcurrentHashMap<>();

    ServerSockets(SocketLinkDriver driver) {
        this.driver = driver;
    }

    TcpListener listen(Multiaddr address, TcpAddress wanted, LinkAcceptor acceptor) {
        AcceptingSocket own = wanted.ip().isWildcard() ? shareable.get(wanted.port()) : null;
        AcceptingSocket socket =
                own == null || own.serves(wanted.family()) ? new AcceptingSocket(driver, driver.current()) : own;
        TcpListener listener = new TcpListener(driver, socket, wanted, acceptor);
        if (!socket.isBound()) {
            socket.add(listener);
            bind(address, wanted, socket, create(address, wanted));
        } else {
            if (socket.address().ip().v4()) {
                extendToIpv6(address, wanted, socket);
            }
            socket.add(listener);
        }
        if (driver.ports.shares(wanted) && driver.ports.shares(socket.address())) {
            driver.ports.addListener(wanted, socket.address().port());
        }
        return listener;
    }

    /** Replaces an IPv4 socket with a dual-stack one. If another program has the IPv6 port, the IPv4 socket is restored. */
    private void extendToIpv6(Multiaddr address, TcpAddress wanted, AcceptingSocket socket) {
        TcpAddress ipv4 = socket.address();
        try {
            ClosedPorts.closeAndRelease(socket.loop.io(), socket::unbind);
        } catch (ChannelException e) {
            throw cannotBind(address, wanted, e);
        }
        try {
            bind(address, ipv4.at(wanted.ip(), wanted.port()), socket, create(address, wanted));
        } catch (PeerException unavailable) {
            try {
                bind(ipv4.multiaddr(), ipv4, socket, create(ipv4.multiaddr(), ipv4));
            } catch (PeerException lost) {
                driver.failed("the listener at " + ipv4.multiaddr() + " has lost its port", lost);
            }
            throw unavailable;
        }
    }

    private ServerSocketChannel create(Multiaddr address, TcpAddress wanted) {
        try {
            return driver.transport().server(wanted.family());
        } catch (RuntimeException e) {
            throw cannotBind(address, wanted, e);
        }
    }

    private static PeerException cannotBind(Multiaddr address, TcpAddress wanted, Throwable cause) {
        return BindErrors.tcp(address, new Endpoint(wanted.ip(), wanted.port()), LinkFault.text(cause), cause);
    }

    private void bind(Multiaddr address, TcpAddress wanted, AcceptingSocket socket, ServerSocketChannel channel) {
        driver.track(channel);
        channel.config().setOption(ChannelOption.SO_BACKLOG, driver.options().backlog());
        channel.config().setAllocator(SocketBuffers.pool());
        channel.pipeline().addLast(socket);
        ChannelFuture registered = socket.loop.io().register(channel).awaitUninterruptibly();
        driver.registered(channel);
        Throwable problem = registered.cause() == null ? tryToBind(socket.loop, channel, wanted) : registered.cause();
        InetSocketAddress local = problem == null ? channel.localAddress() : null;
        if (local == null) {
            driver.dispose(channel);
            channel.closeFuture().awaitUninterruptibly();
            driver.forget(channel);
            throw driver.isClosing() || problem == null
                    ? SocketLinkDriver.closed()
                    : cannotBind(address, wanted, problem);
        }
        socket.bound(channel, wanted.at(wanted.ip(), local.getPort()));
        if (wanted.ip().isWildcard() && driver.transport().isDualStack()) {
            shareable.put(local.getPort(), socket);
            channel.closeFuture().addListener(closed -> shareable.remove(local.getPort(), socket));
        }
    }

    /** Returns the failure, or null. */
    private @Nullable Throwable tryToBind(DriverLoop loop, ServerSocketChannel channel, TcpAddress wanted) {
        if (driver.ports.shares(wanted)) {
            Throwable taken = wanted.port() == 0 ? null : probePort(loop, wanted);
            if (taken != null) {
                return taken;
            }
            driver.ports.share(channel);
        }
        return channel.bind(wanted.socket()).awaitUninterruptibly().cause();
    }

    /**
     * Probes whether the port is free. With SO_REUSEPORT, the bind would succeed beside another such program, which
     * would get half of the connections.
     *
     * <p>The probe does not listen. A child process that is just starting holds a copy of every socket, so the probe can
     * outlive its close, and it must not block the real listener then.
     */
    private @Nullable Throwable probePort(DriverLoop loop, TcpAddress wanted) {
        if (driver.transport() == NettyTransport.NIO) {
            // A registered channel holds its port after closing until its selector runs again, so the probe is not
            // registered.
            try (java.nio.channels.SocketChannel probe = java.nio.channels.SocketChannel.open(
                    wanted.ip().v4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6)) {
                // On Windows, which lacks SO_REUSEPORT, this option would permit the bind beside a listener.
                probe.setOption(StandardSocketOptions.SO_REUSEADDR, NettyTransport.SUPPORTS_REUSE_PORT);
                probe.bind(wanted.socket());
                return null;
            } catch (IOException problem) {
                return problem;
            }
        }
        SocketChannel probe = driver.transport()
                .restrictTo(wanted.family(), driver.transport().channel(wanted.family()));
        probe.config().setReuseAddress(true);
        ChannelFuture registered = loop.io().register(probe).awaitUninterruptibly();
        Throwable problem = registered.cause() == null
                ? probe.bind(wanted.socket()).awaitUninterruptibly().cause()
                : registered.cause();
        probe.close().awaitUninterruptibly();
        return problem;
    }
}
