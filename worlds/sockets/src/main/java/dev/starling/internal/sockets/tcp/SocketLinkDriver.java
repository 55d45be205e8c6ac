package dev.starling.internal.sockets.tcp;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.platform.Variables;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.http.HttpFetcher;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.netty.CallerThread;
import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.http.tls.WebSocketTls;
import dev.starling.internal.http.websocket.WebSocketTextLink;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsConfig;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.sockets.discovery.MdnsService;
import dev.starling.internal.sockets.loop.DriverLoop;
import dev.starling.internal.sockets.loop.EventLoops;
import dev.starling.internal.sockets.loop.NettyTransport;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LinkDriver} of one peer on the real network. It runs TCP and WebSocket links on the event loops that the
 * world shares.
 */
public final class SocketLinkDriver implements LinkDriver, DriverLoop.Owner, ChannelFutureListener {
    /**
     * The limit on data that waits in the kernel and is not yet in flight. Without it, a bulk stream fills megabytes of
     * the send buffer, and every other stream of the connection queues behind them. The JDK's sockets lack this option.
     */
    private static final int UNSENT_KERNEL_BYTES = 256 << 10;

    private final LinkCounters counts = new LinkCounters();
    final UpgradeQueue upgrades;
    final PortReuse ports;

    private final IoLoops loops;
    private final ServerSockets serverSockets = new ServerSockets(this);
    private final RecvByteBufAllocator readBuffers;
    private final @Nullable DriverLoop[] views;
    private final DriverLoop home;
    private final AtomicInteger turns = new AtomicInteger();
    /** All open sockets of this driver. */
    private final Set<Channel> sockets = ConcurrentHashMap.newKeySet();
    /** Gains a permit for each socket that closes while the driver is closing. */
    private final Semaphore socketClosed = new Semaphore(0);

    private @Nullable HttpFetcher http;
    private volatile boolean closing;
    private volatile boolean closed;

    SocketLinkDriver(IoLoops loops) {
        this.loops = loops;
        ports = new PortReuse(loops.transport);
        upgrades = new UpgradeQueue(loops.options.upgradesMax());
        int most = loops.options.receiveBytesMax();
        readBuffers = new AdaptiveRecvByteBufAllocator(512, Math.min(2048, most), most);
        // The last slot is for the NIO loop of a world that uses epoll.
        views = new @Nullable DriverLoop[loops.options.loops() + 1];
        EventLoops.Loop first = loops.home();
        home = view(first);
        turns.set(first.number());
    }

    private DriverLoop view(EventLoops.Loop loop) {
        return view(loop, loop.number());
    }

    private synchronized DriverLoop view(EventLoops.Loop loop, int slot) {
        DriverLoop view = views[slot];
        if (view == null) {
            view = new DriverLoop(loop, loops.clock, this);
            views[slot] = view;
        }
        return view;
    }

    @Override
    public DriverLoop hostLoop() {
        return home;
    }

    /** Returns the loop for the next link. If that loop cannot start for lack of file descriptors, the link shares the host's loop. */
    public DriverLoop next() {
        try {
            return loops.options.homeOnly() ? home : view(loops.loop(turns.getAndIncrement()));
        } catch (PeerException e) {
            EventLoops.rethrowUnlessCannotStart(e);
            return home;
        }
    }

    LinkOptions options() {
        return loops.options;
    }

    WebSocketTls tls() {
        return loops.tls();
    }

    NettyTransport transport() {
        return loops.transport;
    }

    /** Returns the driver's counters, which other transports share. */
    public LinkCounters counts() {
        return counts;
    }

    /** Returns whether a socket at {@code ::} takes its port for IPv4 too. */
    public boolean hasDualStackSockets() {
        return loops.transport.isDualStack();
    }

    /** Reports an exception from Starling's or the application's code. */
    @Override
    public void failed(String text, Throwable cause) {
        loops.failed(text, cause);
    }

    boolean isClosing() {
        return closing;
    }

    /** Tests whether the driver is closed, so that no callback may run. */
    @Override
    public boolean isClosed() {
        return closed;
    }

    // ---- sockets

    /** Tracks a new socket, so that closing the driver closes it. The caller then calls {@link #registered}. */
    void track(Channel socket) {
        sockets.add(socket);
        socket.closeFuture().addListener(this);
    }

    /** Called after a socket's registration has completed or failed. */
    void registered(Channel socket) {
        if (closing) {
            dispose(socket);
        }
    }

    /** Closes a socket, on its loop if it is registered. */
    void dispose(Channel socket) {
        if (socket instanceof SocketChannel stream) {
            // The remote peer may already have a link, and must not take this for an orderly close.
            TcpLink.reset(stream);
        }
        if (socket.isRegistered()) {
            socket.close();
        } else {
            socket.unsafe().closeForcibly();
            forget(socket);
        }
    }

    /** Called when a socket has closed. */
    @Override
    public void operationComplete(ChannelFuture closeFuture) {
        forget(closeFuture.channel());
    }

    void forget(Channel socket) {
        sockets.remove(socket);
        if (closing) {
            socketClosed.release();
        }
    }

    /** Returns the number of open sockets: links, pending connections and listeners. */
    int openSockets() {
        return sockets.size();
    }

    /** Applies the common socket options. On some systems this throws if the remote peer has already disconnected. */
    void configure(SocketChannel socket) {
        socket.config()
                .setAutoRead(false)
                .setAllowHalfClosure(true)
                .setTcpNoDelay(true)
                .setKeepAlive(true)
                // The kernel or the caller enforces the timeout.
                .setConnectTimeoutMillis(0)
                .setAllocator(SocketBuffers.pool())
                .setRecvByteBufAllocator(readBuffers);
        if (socket instanceof EpollSocketChannel linux) {
            linux.config().setTcpNotSentLowAt(UNSENT_KERNEL_BYTES);
        }
    }

    @Override
    public boolean dials(Multiaddr address) {
        try {
            return canBeDialed(TcpAddress.of(address));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean canBeDialed(TcpAddress to) {
        return to.port() != 0 && !to.ip().isWildcard();
    }

    /** Returns whether the settings name a proxy for a host. */
    public static boolean hasProxyFor(ProxySettings proxies, String host, int port) {
        return ProxyTunnel.to(host, port, proxies).isPresent();
    }

    /** Dials through the proxy of the given settings. */
    public Optional<Dialing> dialThroughProxy(
            ProxySettings proxies,
            String host,
            int port,
            Predicate<IpAddress> allowed,
            LinkAcceptor connected,
            Dialing.Failure failure) {
        return ProxyTunnel.to(host, port, proxies).map(tunnel -> {
            String target = host + ", port " + port;
            DriverLoop loop;
            try {
                loop = closing
                        ? home
                        : transport() == NettyTransport.NIO ? next() : view(loops.nioLoop(), views.length - 1);
            } catch (PeerException e) {
                EventLoops.rethrowUnlessCannotStart(e);
                TcpDialAttempt failed = new TcpDialAttempt(this, home, target, connected, failure);
                failed.failed(LinkFault.NO_DESCRIPTOR, LinkFault.explain(e));
                return failed;
            }
            TcpDialAttempt dialing = new TcpDialAttempt(this, loop, target, connected, failure);
            tunnel.open(allowed, dialing);
            return dialing;
        });
    }

    @Override
    public Dialing dial(Multiaddr address, DialMode mode, LinkAcceptor connected, Dialing.Failure failure) {
        DriverLoop loop = closing ? home : next();
        TcpDialAttempt dialing = new TcpDialAttempt(this, loop, address.toString(), connected, failure);
        try {
            TcpAddress to = TcpAddress.of(address);
            if (canBeDialed(to)) {
                loop.submit(() -> begin(dialing, to, mode));
            } else {
                dialing.failed(LinkFault.BAD_ADDRESS, "port 0 and the unspecified address cannot be dialed");
            }
        } catch (IllegalArgumentException e) {
            dialing.failed(LinkFault.BAD_ADDRESS, LinkFault.text(e));
        }
        return dialing;
    }

    private static void begin(TcpDialAttempt dialing, TcpAddress to, DialMode mode) {
        // The prelinker cannot link a switch that has both patterns and enum constants.
        switch (mode) {
            case DialMode.Kind kind -> {
                switch (kind) {
                    case USUAL, UNTRUSTED -> dialing.begin(to);
                    case FROM_LISTEN_PORT, ACCEPT_HOLE_PUNCH -> dialing.beginFromOwnPort(to);
                    case FROM_ANY_PORT, ANONYMOUS -> dialing.beginFromAnyPort(to);
                }
            }
            // Only QUIC dials from a chosen port.
            case DialMode.FromPort unused -> dialing.beginFromOwnPort(to);
            case DialMode.FromAddress(IpAddress own) -> dialing.beginFromAddress(own, to);
        }
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        try {
            return loops.names().resolveTxt(name, response);
        } catch (PeerException e) {
            EventLoops.rethrowUnlessCannotStart(e);
            // The caller's timeout ends the query, as if no name server had responded.
            return () -> {};
        }
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return resolve(address, found -> {}, answer);
    }

    @Override
    public Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        AtomicBoolean unwanted = new AtomicBoolean();
        CompletableFuture<DnsaddrOutput.Done> asked = lookUp(
                address,
                found -> home.execute(() -> {
                    if (!unwanted.get()) {
                        early.accept(found);
                    }
                }));
        asked.whenComplete((done, cancelled) -> home.execute(() -> {
            if (done != null && !unwanted.get()) {
                answer.accept(done);
            }
        }));
        return () -> {
            unwanted.set(true);
            asked.cancel(false);
        };
    }

    private CompletableFuture<DnsaddrOutput.Done> lookUp(Multiaddr address, Consumer<List<Multiaddr>> early) {
        try {
            return loops.names().resolve(address, early);
        } catch (PeerException e) {
            EventLoops.rethrowUnlessCannotStart(e);
            return CompletableFuture.completedFuture(
                    new DnsaddrOutput.Done(List.of(), List.of(address + ": " + e.getMessage())));
        }
    }

    @Override
    public LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events) {
        if (closing) {
            throw closed();
        }
        return MdnsService.open(
                self,
                MdnsConfig.DEFAULT,
                loops.mdns(),
                event -> home.execute(() -> events.accept(event)),
                text -> log().log(System.Logger.Level.WARNING, text));
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return CallerThread.call(() -> bind(address, acceptor));
    }

    private Listening bind(Multiaddr address, LinkAcceptor acceptor) {
        if (closing) {
            throw closed();
        }
        TcpAddress wanted;
        try {
            wanted = TcpAddress.of(address);
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, LinkFault.text(e), e);
        }
        if (wanted.kind() == TcpAddress.Kind.WSS) {
            try {
                loops.tls().check(home.nowNs());
            } catch (PeerException e) {
                throw new PeerException(e.code(), "cannot listen on " + address + ": " + e.getMessage(), e);
            }
        }
        Listening made = serverSockets.listen(address, wanted, acceptor);
        if (made.addresses().isEmpty()) {
            made.close();
            throw new PeerException(
                    PeerException.Code.CANNOT_BIND,
                    "cannot listen on " + address + ": no interface of this machine has an address of that family");
        }
        return made;
    }

    /**
     * Returns the current thread's loop, so that a loop never waits for another. Outside a loop it returns the host's
     * event loop.
     */
    synchronized DriverLoop current() {
        for (DriverLoop view : views) {
            if (view != null && view.inLoop()) {
                return view;
            }
        }
        return home;
    }

    static PeerException closed() {
        return new PeerException(
                PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
    }

    @Override
    public byte[] fetch(WebQuestion question, Duration timeout) {
        return CallerThread.call(() -> http().fetch(question, timeout));
    }

    @Override
    public void stream(WebQuestion question, String accept, Duration timeout, BodyReader reader) {
        CallerThread.run(() -> http().stream(question, accept, timeout, reader));
    }

    /** The client is created on first use, so that other commands do not load the HTTP codec. */
    private synchronized HttpFetcher http() {
        if (closing) {
            throw closed();
        }
        if (http == null) {
            http = new HttpFetcher(new ProxySettings(Variables.ofProcess()));
        }
        return http;
    }

    private synchronized void closeHttp() {
        if (http != null) {
            CallerThread.run(http::close);
        }
    }

    @Override
    public boolean hasIpv6() {
        return InterfaceAddresses.own().stream().anyMatch(ip -> !ip.v4());
    }

    @Override
    public void inform(String message) {
        System.getLogger("dev.starling.net").log(System.Logger.Level.INFO, message);
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return WebSocketTextLink.open(server, handler);
    }

    @Override
    public HeapBudgets budgets() {
        return HeapBudgets.PROCESS;
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = counts.byName();
        all.put("link-sockets-open", (long) openSockets());
        return all;
    }

    // ---- closing

    @Override
    public void close() {
        List<DriverLoop> all = all();
        all.forEach(SocketLinkDriver::requireOffLoop);
        closing = true;
        closeHttp();
        for (Channel socket : sockets) {
            end(socket);
        }
        awaitSockets();
        // Links are notified in a task that follows the one that closes their socket.
        awaitNextPoll(all);
        closed = true;
        awaitNextPoll(all);
    }

    private synchronized List<DriverLoop> all() {
        List<DriverLoop> all = new ArrayList<>();
        for (DriverLoop view : views) {
            if (view != null) {
                all.add(view);
            }
        }
        return all;
    }

    private static void end(Channel socket) {
        if (!socket.isRegistered() && !socket.hasAttr(TcpLink.DETACHED)) {
            // The thread that registers the socket checks whether the driver is closing.
            return;
        }
        socket.eventLoop().execute(() -> {
            if (socket.pipeline().last() instanceof TcpLink link) {
                link.abort();
            }
            socket.close();
        });
    }

    private void awaitSockets() {
        while (!sockets.isEmpty()) {
            socketClosed.acquireUninterruptibly();
        }
        // Another thread may be waiting here too.
        socketClosed.release();
    }

    private static void awaitNextPoll(List<DriverLoop> all) {
        CountDownLatch done = new CountDownLatch(all.size());
        all.forEach(loop -> loop.afterNextPoll(done));
        await(done, all);
    }

    /** Waits for a latch, or until all loops have terminated and dropped their tasks. */
    public static void await(CountDownLatch done, List<DriverLoop> of) {
        boolean interrupted = false;
        while (true) {
            try {
                if (done.await(100, TimeUnit.MILLISECONDS)
                        || of.stream().allMatch(loop -> loop.io().isTerminated())) {
                    break;
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    public static void requireOffLoop(DriverLoop loop) {
        if (loop.inLoop()) {
            throw new IllegalStateException("an event loop cannot wait for itself; close from another thread");
        }
    }

    /** Returns the logger. It is looked up only when needed, because that adds 8 ms to start-up. */
    private static System.Logger log() {
        return System.getLogger("dev.starling.net");
    }
}
