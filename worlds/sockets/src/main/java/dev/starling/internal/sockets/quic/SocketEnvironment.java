package dev.starling.internal.sockets.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.host.quic.QuicEnvironment;
import dev.starling.internal.host.quic.QuicTransport;
import dev.starling.internal.http.address.SocketAddresses;
import dev.starling.internal.quic.Qlog;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.sockets.loop.ClosedPorts;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.internal.sockets.socket.BindErrors;
import dev.starling.internal.sockets.tcp.LinkFault;
import dev.starling.internal.sockets.tcp.SocketLinkDriver;
import dev.starling.internal.sockets.udp.ChannelPort;
import dev.starling.internal.sockets.udp.SourceRoutes;
import dev.starling.internal.sockets.udp.UdpPorts;
import dev.starling.internal.sockets.udp.ZonedAddresses;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import io.netty.channel.ChannelException;
import io.netty.channel.IoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the QUIC transport of a real peer its sockets, and one of the world's event loops. */
public final class SocketEnvironment extends UdpPorts implements QuicEnvironment {
    static final int SOCKET_BUFFER_BYTES = 4 << 20;
    static final int READS_PER_BURST = 32;

    private final SocketLinkDriver links;
    private final ListenIp listenIp;
    private final DriverLoop loop;
    private final List<WildcardSocket> wildcards = new ArrayList<>();

    /** The first environment opens the file, so that the warning appears when a program starts. */
    private final @Nullable KeyLogFile keyLog = KeyLogFile.OF_PROCESS.orElse(null);

    public SocketEnvironment(SocketLinkDriver links) {
        this(links, ListenIp.NONE);
    }

    public SocketEnvironment(SocketLinkDriver links, ListenIp listenIp) {
        super(QuicConfig.RECEIVE_BYTES_MAX, READS_PER_BURST);
        this.links = links;
        this.listenIp = listenIp;
        loop = links.next();
    }

    /** Tests whether a socket that is bound to a local address has a route to a destination. */
    public static boolean canReach(IpAddress own, Endpoint to) {
        return SourceRoutes.OF_THIS_MACHINE.canReach(
                SocketAddresses.of(own, "", 0).getAddress(), SocketAddresses.of(to.ip(), "", to.port()));
    }

    @Override
    public ListenIp listenIp() {
        return listenIp;
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public LinkLoop hostLoop() {
        return links.hostLoop();
    }

    @Override
    public <T> T call(Supplier<T> task) {
        if (loop.inLoop()) {
            return task.get();
        }
        Promise<T> result = loop.io().newPromise();
        runAndWait(() -> {
            try {
                result.setSuccess(task.get());
            } catch (RuntimeException | Error e) {
                result.setFailure(e);
            }
        });
        if (!result.isDone()) {
            throw new PeerException(PeerException.Code.CLOSED, "the world is closed; open another");
        }
        return result.syncUninterruptibly().getNow();
    }

    /** Closes a transport that uses this environment. Call this before the link driver closes, and not on an event loop. */
    public void close(QuicTransport transport) {
        SocketLinkDriver.requireOffLoop(loop);
        runAndWait(() -> transport.close(LinkFault.ABORTED.code, "aborted by this side"));
    }

    private void runAndWait(Runnable task) {
        CountDownLatch done = new CountDownLatch(1);
        loop.execute(task);
        loop.afterNextPoll(done);
        SocketLinkDriver.await(done, List.of(loop));
    }

    @Override
    public UdpPort bind(QuicAddress local, UdpPort.Receiver receiver) {
        if (!local.ip().isWildcard() || !links.hasDualStackSockets()) {
            return open(local, receiver);
        }
        wildcards.removeIf(WildcardSocket::isClosed);
        for (WildcardSocket own : wildcards) {
            if (own.canAdd(local.endpoint())) {
                return own.add(local, receiver);
            }
        }
        WildcardSocket socket = new WildcardSocket(local, receiver.isListening(), this);
        wildcards.add(socket);
        return socket.add(local, receiver);
    }

    /** Closes a socket, so that another address can have its port at once. */
    void vacate(UdpPort socket, QuicAddress next) {
        try {
            ClosedPorts.closeAndRelease(loop.io(), socket::close);
        } catch (ChannelException e) {
            throw cannotBind(next, e);
        }
    }

    /** Binds a socket of its own. */
    UdpPort open(QuicAddress local, UdpPort.Receiver receiver) {
        InetSocketAddress address = ZonedAddresses.resolve(local.endpoint(), local.zone());
        try {
            return open(address, SOCKET_BUFFER_BYTES, receiver);
        } catch (IOException | RuntimeException e) {
            throw cannotBind(local, e);
        }
    }

    @Override
    protected ChannelPort bindSocket(
            InetSocketAddress local, int bufferBytes, boolean shared, UdpPort.Receiver receiver) throws IOException {
        return io().isIoType(NioIoHandler.class)
                ? NettyNioPort.bind(local, bufferBytes, shared, receiver, this)
                : EpollPort.bind(local, bufferBytes, shared, receiver, this);
    }

    @Override
    protected void execute(Runnable task) {
        loop.execute(task);
    }

    IoEventLoop io() {
        return (IoEventLoop) loop.io();
    }

    private static PeerException cannotBind(QuicAddress local, Throwable cause) {
        return BindErrors.quic(QuicAddress.multiaddr(local.endpoint()), local.endpoint(), LinkFault.text(cause), cause);
    }

    @Override
    public Qlog.@Nullable Sink qlog(Bytes originalId, boolean client) {
        return QlogFiles.OF_PROCESS.map(files -> files.open(originalId, client)).orElse(null);
    }

    @Override
    public @Nullable Consumer<String> keyLog() {
        return keyLog;
    }

    @Override
    public void failed(String text, Throwable cause) {
        links.failed(text, cause);
    }
}
