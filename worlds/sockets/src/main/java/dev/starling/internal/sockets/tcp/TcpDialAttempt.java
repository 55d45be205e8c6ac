package dev.starling.internal.sockets.tcp;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection attempt. The socket is confined to the link's loop; other threads only take part in the race
 * between success, failure and cancellation.
 *
 * <pre>
 *   DIALING ──► CONNECTED           the acceptor has the link
 *      │ └────► FAILING ──► OVER    the failure is reported on the host's event loop
 *      └──────────┴───────► CANCELLED
 * </pre>
 */
final class TcpDialAttempt implements Dialing, ChannelFutureListener {
    private enum State {
        DIALING,
        CONNECTED,
        FAILING,
        OVER,
        CANCELLED
    }

    private final SocketLinkDriver driver;
    private final DriverLoop loop;
    private final String address;
    private final LinkAcceptor acceptor;
    private final Failure failure;
    private final AtomicReference<State> state = new AtomicReference<>(State.DIALING);
    private @Nullable SocketChannel channel;
    private @Nullable TcpLink link;
    private @Nullable ClientUpgrade upgrade;

    TcpDialAttempt(SocketLinkDriver driver, DriverLoop loop, String address, LinkAcceptor acceptor, Failure failure) {
        this.driver = driver;
        this.loop = loop;
        this.address = address;
        this.acceptor = acceptor;
        this.failure = failure;
    }

    /** Dials from the default local port. Called on the link's loop. */
    void begin(TcpAddress to) {
        begin(to, driver.ports.sourceFor(to, loop.nowNs()));
    }

    /** Dials from the listening port. Called on the link's loop. */
    void beginFromOwnPort(TcpAddress to) {
        begin(to, driver.ports.listeningSource(to));
    }

    /** Dials from an ephemeral port. Called on the link's loop. */
    void beginFromAnyPort(TcpAddress to) {
        begin(to, null);
    }

    /** Dials from a given local address. Called on the link's loop. */
    void beginFromAddress(IpAddress own, TcpAddress to) {
        if (own.v4() != to.ip().v4()) {
            failed(LinkFault.BAD_ADDRESS, "it cannot be reached from " + own);
            return;
        }
        try {
            begin(to, new InetSocketAddress(InetAddress.getByAddress(own.toArray()), 0));
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("an IP address has 4 or 16 bytes", impossible);
        }
    }

    private void begin(TcpAddress to, @Nullable InetSocketAddress from) {
        if (state.get() != State.DIALING) {
            return;
        }
        try {
            SocketChannel made = driver.transport().channel(to.family());
            channel = made;
            driver.track(made);
            driver.configure(made);
            if (to.ws()) {
                upgrade = new ClientUpgrade(driver, loop, made, this, to);
                if (to.kind() == TcpAddress.Kind.WSS) {
                    made.pipeline().addLast(driver.tls().dialed(SocketBuffers.pool(), to.certificateName(), to.port()));
                }
                made.pipeline().addLast(upgrade);
            } else {
                link = new TcpLink(driver, loop, made);
                made.pipeline().addLast(link);
            }
            loop.io().register(made);
            driver.registered(made);
            if (from == null) {
                made.connect(to.socket()).addListener(this);
            } else if (from.getPort() == 0) {
                made.connect(to.socket(), from).addListener(this);
            } else {
                driver.ports.share(made);
                made.connect(to.socket(), from).addListener((ChannelFuture future) -> retryIfPortInUse(future, to));
            }
        } catch (RuntimeException e) {
            close();
            failed(LinkFault.of(e), LinkFault.explain(e));
        }
    }

    /** Takes over a socket that is already connected to a proxy's tunnel. The loop must use NIO. Thread-safe. */
    void adopt(java.nio.channels.SocketChannel connected, Multiaddr destination) throws IOException {
        if (driver.isClosing() || !loop.submit(() -> register(connected, destination))) {
            connected.close();
        }
    }

    private void register(java.nio.channels.SocketChannel connected, Multiaddr destination) {
        try {
            SocketChannel made = new NioSocketChannel(connected);
            channel = made;
            driver.track(made);
            driver.configure(made);
            link = new TcpLink(driver, loop, made);
            link.tunnelsTo(destination);
            made.pipeline().addLast(link);
            ChannelFuture registered = loop.io().register(made);
            driver.registered(made);
            registered.addListener(this);
        } catch (RuntimeException e) {
            close();
            failed(LinkFault.of(e), LinkFault.explain(e));
        }
    }

    /**
     * Falls back to an ephemeral port if an existing or recent connection to the destination occupies the listening
     * port.
     */
    private void retryIfPortInUse(ChannelFuture future, TcpAddress to) {
        if (!future.isSuccess() && LinkFault.of(future.cause()) == LinkFault.NO_PORT) {
            close();
            begin(to, null);
        } else {
            operationComplete(future);
        }
    }

    /** Handles the result of connecting. */
    @Override
    public void operationComplete(ChannelFuture future) {
        SocketChannel made = channel;
        if (!future.isSuccess()) {
            close();
            failed(LinkFault.of(future.cause()), LinkFault.explain(future.cause()));
        } else if (state.get() != State.DIALING) {
            close();
        } else if (made == null || !TcpLink.hasAddresses(made)) {
            close();
            failed(LinkFault.RESET, "the connection was closed at once");
        } else if (made.localAddress().equals(made.remoteAddress())) {
            // A TCP self-connect: the kernel chose the dialed port as the local port.
            close();
            failed(LinkFault.REFUSED, "nothing listens there; the socket connected to itself");
        } else if (upgrade != null) {
            upgrade.sendRequest();
        } else if (link != null) {
            connected(link);
        }
    }

    /** Hands over an established link from which nothing has been read. */
    void connected(TcpLink made) {
        if (state.compareAndSet(State.DIALING, State.CONNECTED)) {
            driver.counts().dialed.increment();
            made.begin(acceptor);
        } else {
            close();
        }
    }

    /** Fails the attempt. Thread-safe. */
    void failed(LinkFault fault, String reason) {
        // Closing the driver cancels its attempts and does not count as their failure.
        State next = driver.isClosing() ? State.CANCELLED : State.FAILING;
        if (!state.compareAndSet(State.DIALING, next) || next == State.CANCELLED) {
            return;
        }
        driver.counts().dialFailed(fault);
        driver.hostLoop().execute(() -> {
            if (state.compareAndSet(State.FAILING, State.OVER)) {
                failure.failed(fault.code, "cannot connect to " + address + ": " + reason);
            }
        });
    }

    @Override
    public void cancel() {
        if (state.compareAndSet(State.DIALING, State.CANCELLED)) {
            loop.submit(this::close);
        } else {
            state.compareAndSet(State.FAILING, State.CANCELLED);
        }
    }

    private void close() {
        SocketChannel made = channel;
        if (made != null) {
            TcpLink.reset(made);
            driver.dispose(made);
        }
    }
}
