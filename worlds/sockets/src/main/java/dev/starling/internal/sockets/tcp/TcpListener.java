package dev.starling.internal.sockets.tcp;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import java.util.List;

/** A listen address on an {@link AcceptingSocket}. It assigns accepted connections to the loops round robin. */
final class TcpListener implements Listening {
    private final SocketLinkDriver driver;
    private final AcceptingSocket socket;
    private final TcpAddress wanted;
    private final LinkAcceptor acceptor;

    TcpListener(SocketLinkDriver driver, AcceptingSocket socket, TcpAddress wanted, LinkAcceptor acceptor) {
        this.driver = driver;
        this.socket = socket;
        this.wanted = wanted;
        this.acceptor = acceptor;
    }

    @Override
    public List<Multiaddr> addresses() {
        int port = socket.address().port();
        if (!wanted.ip().isWildcard()) {
            return List.of(wanted.at(wanted.ip(), port).multiaddr());
        }
        return InterfaceAddresses.own().stream()
                .filter(ip -> ip.v4() == wanted.ip().v4())
                .map(ip -> wanted.at(ip, port).multiaddr())
                .toList();
    }

    @Override
    public boolean changes() {
        return wanted.ip().isWildcard();
    }

    SocketProtocolFamily family() {
        return wanted.family();
    }

    /** Takes over a connection, and returns false if that fails. */
    boolean accept(SocketChannel child) {
        try {
            DriverLoop to = driver.next();
            driver.configure(child);
            if (wanted.kind() == TcpAddress.Kind.WSS) {
                child.pipeline().addLast(driver.tls().accepted(SocketBuffers.pool(), socket.loop.nowNs()));
            }
            child.pipeline()
                    .addLast(
                            wanted.ws()
                                    ? new ServerUpgrade(driver, to, child, wanted, acceptor)
                                    : new AcceptedLink(driver, to, child, acceptor));
            to.io().register(child).addListener(registered -> driver.registered(child));
            return true;
        } catch (RuntimeException e) {
            // The remote peer has disconnected, or the world is closed.
            return false;
        }
    }

    /** An accepted plain TCP connection, which needs no upgrade. */
    private static final class AcceptedLink extends TcpLink {
        private final LinkAcceptor acceptor;

        AcceptedLink(SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, LinkAcceptor acceptor) {
            super(driver, loop, channel);
            this.acceptor = acceptor;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (hasAddresses(channel)) {
                driver.counts().accepted.increment();
                begin(acceptor);
            } else {
                driver.counts().acceptsFailed.increment();
                channel.close();
            }
        }
    }

    @Override
    public void close() {
        socket.remove(this);
    }
}
