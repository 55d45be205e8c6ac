package dev.starling.internal.sockets.loop;

import dev.starling.internal.sockets.socket.NativeAccess;
import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.spi.SelectorProvider;

/** The socket implementations of Netty that Starling uses. */
public enum NettyTransport {
    NIO {
        @Override
        public IoHandlerFactory handlers() {
            return NioIoHandler.newFactory();
        }

        @Override
        public SocketChannel channel(SocketProtocolFamily family) {
            return new NioSocketChannel(SelectorProvider.provider(), family);
        }

        @Override
        public ServerSocketChannel server(SocketProtocolFamily family) {
            return new NioServerSocketChannel(SelectorProvider.provider(), family);
        }

        @Override
        public void enableReusePort(Channel socket) {
            socket.config().setOption(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
    },
    EPOLL {
        @Override
        public IoHandlerFactory handlers() {
            return EpollIoHandler.newFactory();
        }

        @Override
        public SocketChannel channel(SocketProtocolFamily family) {
            return new EpollSocketChannel(family);
        }

        @Override
        public ServerSocketChannel server(SocketProtocolFamily family) {
            return restrictTo(family, new EpollServerSocketChannel(family));
        }

        @Override
        public void enableReusePort(Channel socket) {
            socket.config().setOption(SO_REUSEPORT, 1);
        }
    };

    /** Whether SO_REUSEPORT is available, as on Linux and macOS. */
    public static final boolean SUPPORTS_REUSE_PORT = supportsReusePort();

    /** Linux: level IPPROTO_IPV6, option 26. */
    private static final IntegerUnixChannelOption IPV6_V6ONLY = new IntegerUnixChannelOption("IPV6_V6ONLY", 41, 26);

    /** Linux: level SOL_SOCKET, option 15. Netty's own constant applies only to listening sockets. */
    private static final IntegerUnixChannelOption SO_REUSEPORT =
            new IntegerUnixChannelOption("SO_REUSEPORT_OF_ALL", 1, 15);

    public abstract IoHandlerFactory handlers();

    /** Creates a socket that is neither bound nor registered. */
    public abstract SocketChannel channel(SocketProtocolFamily family);

    public abstract ServerSocketChannel server(SocketProtocolFamily family);

    /** Sets IPV6_V6ONLY, so that a peer can listen on both families at one port. The JDK's sockets lack this option. */
    public <C extends Channel> C restrictTo(SocketProtocolFamily family, C socket) {
        if (this == EPOLL && family == SocketProtocolFamily.INET6) {
            socket.config().setOption(IPV6_V6ONLY, 1);
        }
        return socket;
    }

    /** Sets SO_REUSEPORT on a socket. */
    public abstract void enableReusePort(Channel socket);

    /** Returns whether a socket at {@code ::} takes its port for IPv4 too, so that the two families must share one socket. */
    public boolean isDualStack() {
        return this == NIO;
    }

    private static boolean supportsReusePort() {
        try (java.nio.channels.SocketChannel any = java.nio.channels.SocketChannel.open()) {
            return any.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
        } catch (IOException none) {
            return false;
        }
    }

    /**
     * Returns epoll if it is available and the process may load native code ({@code --enable-native-access}). Without
     * that permission, loading it would make the JVM warn on stderr.
     */
    public static NettyTransport best(boolean epollWanted) {
        boolean permitted = epollWanted && NativeAccess.isEnabledFor(Epoll.class);
        return permitted && Epoll.isAvailable() ? EPOLL : NIO;
    }
}
