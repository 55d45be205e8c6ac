package dev.starling.net.tcp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrOutput;
import dev.starling.discovery.MdnsConfig;
import dev.starling.discovery.MdnsEvent;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.net.discovery.MdnsService;
import dev.starling.net.http.HttpFetcher;
import dev.starling.net.http.ProxySettings;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.loop.Transport;
import dev.starling.net.socket.BindErrors;
import dev.starling.net.tls.WebTls;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.LocalDiscovery;
import dev.starling.peer.link.Resolving;
import dev.starling.peer.link.WebQuestion;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import java.io.IOException;
import java.net.StandardProtocolFamily;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The byte links of one peer, on the loops that the peers of its world share. */
public final class SocketLinks implements LinkDriver, DriverLoop.Owner, ChannelFutureListener {
    private final LinkCounts counts = new LinkCounts();
    final UpgradeQueue upgrades;
    final ListeningPorts ports;

    private final IoLoops loops;
    private final RecvByteBufAllocator pieces;
    private final @Nullable DriverLoop[] views;
    private final DriverLoop home;
    private final AtomicInteger turns = new AtomicInteger();
    /** Every socket of this driver, from its making to its closing. */
    private final Set<Channel> sockets = ConcurrentHashMap.newKeySet();
    /** Gains a permit for each socket that ends while the driver closes. */
    private final Semaphore socketClosed = new Semaphore(0);

    private @Nullable HttpFetcher http;
    private volatile boolean closing;
    private volatile boolean silent;

    SocketLinks(IoLoops loops) {
        this.loops = loops;
        ports = new ListeningPorts(loops.transport);
        upgrades = new UpgradeQueue(loops.options.upgradesMax());
        int most = loops.options.receiveBytesMax();
        pieces = new AdaptiveRecvByteBufAllocator(512, Math.min(2048, most), most);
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
    public DriverLoop home() {
        return home;
    }

    /** Where the next link lives. */
    public DriverLoop next() {
        return loops.options.homeOnly() ? home : view(loops.loop(turns.getAndIncrement()));
    }

    LinkOptions options() {
        return loops.options;
    }

    WebTls tls() {
        return loops.tls();
    }

    Transport transport() {
        return loops.transport;
    }

    /** What all links of the driver are counted in, also those of other transports. */
    public LinkCounts counts() {
        return counts;
    }

    /** A new UDP socket, neither bound nor registered; its owner closes it before this driver is closed. */
    public DatagramChannel datagrams(SocketProtocolFamily family) {
        return loops.transport.datagrams(family);
    }

    /** Tells of code of ours, or of an application, that threw. */
    @Override
    public void failed(String text, Throwable cause) {
        loops.failed(text, cause);
    }

    boolean isClosing() {
        return closing;
    }

    /** Whether nothing of the driver's user may run any more. */
    @Override
    public boolean isSilent() {
        return silent;
    }

    // ---- sockets

    /** Takes note of a new socket, so that closing the driver closes it; {@link #registered} follows. */
    void track(Channel socket) {
        sockets.add(socket);
        socket.closeFuture().addListener(this);
    }

    /** The socket has a loop, or the loops have ended, which has closed it. */
    void registered(Channel socket) {
        if (closing) {
            dispose(socket);
        }
    }

    /** Closes a socket, registered or not; on its loop where it has one. */
    void dispose(Channel socket) {
        if (socket instanceof SocketChannel stream) {
            // The other side may have a link already: to it this is no orderly end.
            TcpLink.reset(stream);
        }
        if (socket.isRegistered()) {
            socket.close();
        } else {
            socket.unsafe().closeForcibly();
            forget(socket);
        }
    }

    /** A socket is closed. */
    @Override
    public void operationComplete(ChannelFuture closed) {
        forget(closed.channel());
    }

    private void forget(Channel socket) {
        sockets.remove(socket);
        if (closing) {
            socketClosed.release();
        }
    }

    /** How many sockets there are: links, what may become links, and listeners. */
    int openSockets() {
        return sockets.size();
    }

    /** What all sockets of links have in common. Throws where the other side has gone already, on some systems. */
    void configure(SocketChannel socket) {
        socket.config()
                .setAutoRead(false)
                .setAllowHalfClosure(true)
                .setTcpNoDelay(true)
                .setKeepAlive(true)
                // By the kernel, or by whoever dials.
                .setConnectTimeoutMillis(0)
                .setAllocator(EventLoops.buffers())
                .setRecvByteBufAllocator(pieces);
    }

    @Override
    public boolean dials(Multiaddr address) {
        try {
            return canBeDialed(LinkAddress.of(address));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean canBeDialed(LinkAddress to) {
        return to.port() != 0 && !to.ip().isAny();
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, TcpDialing::begin);
    }

    @Override
    public Dialing dialFromOwnPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, TcpDialing::beginFromOwnPort);
    }

    @Override
    public Dialing dialFromAddress(IpAddress own, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, (dialing, to) -> dialing.beginFromAddress(own, to));
    }

    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, TcpDialing::beginFromAnyPort);
    }

    /** Implements {@link dev.starling.peer.proxy.ProxyDialer} with the given settings. */
    public Optional<Dialing> dialThroughProxy(
            ProxySettings proxies,
            String host,
            int port,
            Predicate<IpAddress> allowed,
            LinkAcceptor connected,
            Dialing.Failure failure) {
        return ProxyTunnel.to(host, port, proxies).map(tunnel -> {
            DriverLoop loop =
                    closing ? home : transport() == Transport.NIO ? next() : view(loops.nioLoop(), views.length - 1);
            TcpDialing dialing = new TcpDialing(this, loop, host + ", port " + port, connected, failure);
            tunnel.open(allowed, dialing);
            return dialing;
        });
    }

    private Dialing dial(
            Multiaddr address,
            LinkAcceptor connected,
            Dialing.Failure failure,
            BiConsumer<TcpDialing, LinkAddress> begin) {
        DriverLoop loop = closing ? home : next();
        TcpDialing dialing = new TcpDialing(this, loop, address.toString(), connected, failure);
        try {
            LinkAddress to = LinkAddress.of(address);
            if (canBeDialed(to)) {
                loop.submit(() -> begin.accept(dialing, to));
            } else {
                dialing.failed(Fault.BAD_ADDRESS, "nobody can be reached at port 0, or at the unspecified address");
            }
        } catch (IllegalArgumentException e) {
            dialing.failed(Fault.BAD_ADDRESS, Fault.text(e));
        }
        return dialing;
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        CompletableFuture<DnsaddrOutput.Done> asked = loops.names().resolve(address);
        AtomicBoolean unwanted = new AtomicBoolean();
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
        if (closing) {
            throw closed();
        }
        LinkAddress wanted;
        try {
            wanted = LinkAddress.of(address);
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, Fault.text(e), e);
        }
        if (wanted.kind() == LinkAddress.Kind.WSS) {
            try {
                loops.tls().check(home.nowNs());
            } catch (PeerException e) {
                throw new PeerException(e.code(), "cannot listen on " + address + ": " + e.getMessage(), e);
            }
        }
        Listening made = bind(address, wanted, acceptor);
        if (made.addresses().isEmpty()) {
            made.close();
            throw new PeerException(
                    PeerException.Code.CANNOT_BIND,
                    "cannot listen on " + address + ": no interface of this machine has an address of that family");
        }
        return made;
    }

    private Listening bind(Multiaddr address, LinkAddress wanted, LinkAcceptor acceptor) {
        DriverLoop loop = current();
        ServerSocketChannel socket;
        try {
            socket = loops.transport.server(wanted.family());
        } catch (RuntimeException e) {
            throw BindErrors.tcp(address, new Endpoint(wanted.ip(), wanted.port()), Fault.text(e), e);
        }
        TcpListening listening = new TcpListening(this, loop, socket, wanted, acceptor);
        track(socket);
        socket.config().setOption(ChannelOption.SO_BACKLOG, options().backlog());
        socket.config().setAllocator(EventLoops.buffers());
        socket.pipeline().addLast(listening);
        ChannelFuture registered = loop.io().register(socket).awaitUninterruptibly();
        registered(socket);
        Throwable problem = registered.cause() == null ? bound(loop, socket, wanted) : registered.cause();
        if (problem != null) {
            dispose(socket);
            socket.closeFuture().awaitUninterruptibly();
            forget(socket);
            if (closing) {
                throw closed();
            }
            throw BindErrors.tcp(address, new Endpoint(wanted.ip(), wanted.port()), Fault.text(problem), problem);
        }
        return listening;
    }

    /** Binds; null, or why it could not be. */
    private @Nullable Throwable bound(DriverLoop loop, ServerSocketChannel socket, LinkAddress wanted) {
        if (!ports.shares(wanted)) {
            return socket.bind(wanted.socket()).awaitUninterruptibly().cause();
        }
        Throwable taken = wanted.port() == 0 ? null : taken(loop, wanted);
        if (taken != null) {
            return taken;
        }
        ports.share(socket);
        ChannelFuture bound = socket.bind(wanted.socket()).awaitUninterruptibly();
        if (bound.isSuccess()) {
            ports.listens(wanted, socket.localAddress().getPort());
        }
        return bound.cause();
    }

    /** Another program that shares its port, too, would not keep us from ours, and would get half of the connections. */
    private @Nullable Throwable taken(DriverLoop loop, LinkAddress wanted) {
        if (loops.transport == Transport.NIO) {
            // One that was registered keeps the port for a moment after it has closed: until its selector has looked.
            try (java.nio.channels.ServerSocketChannel probe = java.nio.channels.ServerSocketChannel.open(
                    wanted.ip().v4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6)) {
                probe.bind(wanted.socket());
                return null;
            } catch (IOException problem) {
                return problem;
            }
        }
        ServerSocketChannel probe = loops.transport.server(wanted.family());
        ChannelFuture registered = loop.io().register(probe).awaitUninterruptibly();
        Throwable problem = registered.cause() == null
                ? probe.bind(wanted.socket()).awaitUninterruptibly().cause()
                : registered.cause();
        probe.close().awaitUninterruptibly();
        return problem;
    }

    /** The loop on which we are, so that nobody waits for himself; home when on none. */
    private synchronized DriverLoop current() {
        for (DriverLoop view : views) {
            if (view != null && view.inLoop()) {
                return view;
            }
        }
        return home;
    }

    private static PeerException closed() {
        return new PeerException(PeerException.Code.CLOSED, "the peer is closed; open another");
    }

    @Override
    public byte[] fetch(WebQuestion question) {
        return http().fetch(question);
    }

    /** The client is created on first use, so that other commands do not load the HTTP codec. */
    private synchronized HttpFetcher http() {
        if (closing) {
            throw closed();
        }
        if (http == null) {
            http = new HttpFetcher(new ProxySettings(System.getenv()));
        }
        return http;
    }

    private synchronized void closeHttp() {
        if (http != null) {
            http.close();
        }
    }

    @Override
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = counts.byName();
        all.put("link-sockets-open", (long) openSockets());
        return all;
    }

    // ---- the end

    @Override
    public void close() {
        List<DriverLoop> all = all();
        all.forEach(SocketLinks::refuseOn);
        closing = true;
        closeHttp();
        for (Channel socket : sockets) {
            end(socket);
        }
        awaitSockets();
        // Links are told of their end in a task after the one that closes their socket.
        round(all);
        silent = true;
        round(all);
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
            // Whoever registers it looks whether the driver is closing.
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

    private static void round(List<DriverLoop> all) {
        CountDownLatch done = new CountDownLatch(all.size());
        all.forEach(loop -> loop.round(done));
        await(done, all);
    }

    /** Waits; not for loops that have ended, whose tasks are dropped. */
    static void await(CountDownLatch done, List<DriverLoop> of) {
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

    static void refuseOn(DriverLoop loop) {
        if (loop.inLoop()) {
            throw new IllegalStateException("a loop cannot wait for itself; close from another thread");
        }
    }

    /** Looked for when there is something to say, since that takes a start eight milliseconds. */
    private static System.Logger log() {
        return System.getLogger("dev.starling.net");
    }
}
