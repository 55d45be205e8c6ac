package dev.starling.net.tcp;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.socket.InterfaceAddresses;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A bound TCP port, and the only handler of its channel. It assigns accepted connections to the loops round robin. */
final class TcpListener extends ChannelInboundHandlerAdapter implements Listening {
    private final SocketLinkDriver driver;
    private final DriverLoop loop;
    private final ServerSocketChannel channel;
    private final TcpAddress wanted;
    private final LinkAcceptor acceptor;

    TcpListener(
            SocketLinkDriver driver,
            DriverLoop loop,
            ServerSocketChannel channel,
            TcpAddress wanted,
            LinkAcceptor acceptor) {
        this.driver = driver;
        this.loop = loop;
        this.channel = channel;
        this.wanted = wanted;
        this.acceptor = acceptor;
    }

    @Override
    public List<Multiaddr> addresses() {
        int port = channel.localAddress() == null
                ? wanted.port()
                : channel.localAddress().getPort();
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

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        SocketChannel child = (SocketChannel) message;
        driver.track(child);
        try {
            DriverLoop to = driver.next();
            driver.configure(child);
            if (wanted.kind() == TcpAddress.Kind.WSS) {
                child.pipeline().addLast(driver.tls().accepted(EventLoops.buffers(), loop.nowNs()));
            }
            child.pipeline()
                    .addLast(
                            wanted.ws()
                                    ? new ServerUpgrade(driver, to, child, wanted, acceptor)
                                    : new AcceptedLink(driver, to, child, acceptor));
            to.io().register(child).addListener(registered -> driver.registered(child));
        } catch (RuntimeException e) {
            // The remote peer has disconnected, or the world is closed.
            driver.counts().acceptsFailed.increment();
            driver.dispose(child);
        }
    }

    /**
     * Pauses accepting after an error. The usual cause is a lack of file descriptors, and retrying at once would spin.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        driver.counts().acceptsFailed.increment();
        if (channel.config().isAutoRead()) {
            channel.config().setAutoRead(false);
            long ns = driver.options().acceptPause().toNanos();
            loop.io().schedule(() -> channel.config().setAutoRead(true), ns, TimeUnit.NANOSECONDS);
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
        SocketLinkDriver.requireOffLoop(loop);
        forget();
        channel.close().awaitUninterruptibly();
        CountDownLatch done = new CountDownLatch(1);
        loop.afterNextPoll(done);
        SocketLinkDriver.await(done, List.of(loop));
    }

    private void forget() {
        if (channel.localAddress() != null) {
            driver.ports.forget(channel.localAddress().getPort());
        }
    }
}
