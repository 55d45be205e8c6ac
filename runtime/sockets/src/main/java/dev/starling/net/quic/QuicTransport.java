package dev.starling.net.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.socket.BindErrors;
import dev.starling.net.tcp.LinkCounters;
import dev.starling.net.tcp.LinkFault;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.Transport;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The QUIC transport of one peer. It has a socket for each listen address, and a dialing socket for each address family
 * without a listener. It dials from the listening port, so that the NAT mapping for that port stays usable for inbound
 * connections. Thread-safe.
 */
public final class QuicTransport implements Transport, AutoCloseable {
    private final SocketLinkDriver links;
    private final Identity identity;
    private final QuicOptions options;
    final LongAdder streamsStalled = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder resetsSent = new LongAdder();
    private final LongAdder migrations = new LongAdder();
    private final LongAdder sendsFailed = new LongAdder();
    private final LongAdder sendsWithheld = new LongAdder();
    /** All open sockets. */
    private final List<QuicSocket> sockets = new ArrayList<>();
    /** The sockets that only dial. */
    private final Map<SocketProtocolFamily, QuicSocket> dialing = new EnumMap<>(SocketProtocolFamily.class);
    /** Guards {@link #dialing} and the opening of sockets. Not a monitor, because binding waits, which would pin a virtual thread on JDK 21. */
    private final Lock dialingLock = new ReentrantLock();

    private final CompletableFuture<QuicTls> tls = new CompletableFuture<>();
    private final AtomicBoolean loading = new AtomicBoolean();
    /** The transport for anonymous dials. It has a throwaway identity and is created on first use. */
    private @Nullable QuicTransport anonymous;

    private boolean closed;

    private QuicTransport(SocketLinkDriver links, Identity identity, QuicOptions options) {
        this.links = links;
        this.identity = identity;
        this.options = options;
    }

    /**
     * Opens the transport of one peer. The native library is loaded when it is first needed.
     *
     * @param links provides the event loops and counters; it must be closed after this transport
     * @param inboundStreams the peer's limit for the streams of one connection, which applies if it is above the default
     * @throws PeerException with UNSUPPORTED if the native library is missing or may not be loaded
     */
    public static QuicTransport open(SocketLinkDriver links, Identity identity, int inboundStreams) {
        QuicOptions usual = QuicOptions.DEFAULT;
        return open(links, identity, usual.inboundStreams(Math.max(usual.inboundStreams(), inboundStreams)));
    }

    static QuicTransport open(SocketLinkDriver links, Identity identity, QuicOptions options) {
        require(QuicLibrary.probe());
        return new QuicTransport(links, identity, options);
    }

    private static void require(@Nullable String problem) {
        if (problem != null) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, problem);
        }
    }

    /** Loads the native library if necessary, and returns whether that has succeeded. */
    public static boolean isAvailable() {
        return QuicLibrary.load() == null;
    }

    /** Tests whether an address is a QUIC v1 address, without loading the native library. */
    public static boolean isQuic(Multiaddr address) {
        return QuicAddress.of(address).isPresent();
    }

    QuicOptions options() {
        return options;
    }

    LinkCounters counts() {
        return links.counts();
    }

    LinkLoop home() {
        return links.hostLoop();
    }

    void failed(String text, Throwable cause) {
        links.failed(text, cause);
    }

    void refused() {
        refused.increment();
    }

    void resetSent() {
        resetsSent.increment();
    }

    void sendFailed() {
        sendsFailed.increment();
    }

    void withheld() {
        sendsWithheld.increment();
    }

    void migrated() {
        migrations.increment();
    }

    Identity identity() {
        return identity;
    }

    /** Starts to load the native library and to create the TLS context, which all sockets share, unless that has begun. */
    void loadTls() {
        if (loading.compareAndSet(false, true)) {
            // A virtual thread would occupy its carrier meanwhile.
            Thread.ofPlatform().daemon().name("starling-quic-load").start(() -> {
                try {
                    require(QuicLibrary.load());
                    tls.complete(new QuicTls(identity, links.hostLoop()));
                } catch (RuntimeException | LinkageError e) {
                    tls.completeExceptionally(e);
                }
            });
        }
    }

    /** Calls {@link #loadTls}, and returns its result. */
    CompletableFuture<QuicTls> loadedTls() {
        loadTls();
        return tls;
    }

    /** Waits for {@link #loadTls}. */
    private QuicTls tls() {
        try {
            return loadedTls().join();
        } catch (CompletionException e) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, LinkFault.text(e.getCause()), e);
        }
    }

    @Override
    public boolean dials(Multiaddr address) {
        return !tls.isCompletedExceptionally()
                && QuicAddress.of(address).filter(QuicTransport::canBeDialed).isPresent();
    }

    /** Loads the library and creates the certificate ahead of time, because that takes longer than a handshake. */
    @Override
    public void prepare(Multiaddr address) {
        awaitLoaded();
    }

    /** Ignores a failure, which the next dial reports. */
    private void awaitLoaded() {
        loadedTls().handle((loaded, failure) -> true).join();
    }

    private static boolean canBeDialed(QuicAddress to) {
        return to.port() != 0 && !to.ip().isWildcard();
    }

    private static QuicAddress address(Multiaddr address) {
        return QuicAddress.of(address)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "cannot use QUIC at " + address
                                + ": expected /ip4/ADDRESS/udp/PORT/quic-v1, or the same with /ip6"));
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return listen(address, acceptor, tls());
    }

    /** Binds the port like {@link #listen}, but loads the native library only for the first connection. */
    public Listening listenOnDemand(Multiaddr address, LinkAcceptor acceptor) {
        return listen(address, acceptor, null);
    }

    private Listening listen(Multiaddr address, LinkAcceptor acceptor, @Nullable QuicTls loaded) {
        QuicAddress wanted = address(address);
        QuicSocket socket;
        try {
            socket = open(wanted.family(), wanted.socket(), acceptor, loaded);
        } catch (IllegalArgumentException noInterface) {
            throw new PeerException(PeerException.Code.BAD_ADDRESS, LinkFault.text(noInterface), noInterface);
        } catch (BindFailure e) {
            throw BindErrors.quic(
                    address, new Endpoint(wanted.ip(), wanted.port()), LinkFault.text(e.problem()), e.problem());
        }
        Listening made = new QuicListener(this, socket, wanted);
        if (made.addresses().isEmpty()) {
            made.close();
            throw new PeerException(
                    PeerException.Code.CANNOT_BIND,
                    "cannot listen on " + address + ": no interface of this machine has an address of that family");
        }
        return made;
    }

    /** Wraps the cause of a failed bind. */
    private static final class BindFailure extends Exception {
        private static final long serialVersionUID = 1;

        BindFailure(Throwable cause) {
            super(cause);
        }

        Throwable problem() {
            Throwable cause = getCause();
            return cause == null ? this : cause;
        }
    }

    private QuicSocket open(
            SocketProtocolFamily family,
            InetSocketAddress at,
            @Nullable LinkAcceptor acceptor,
            @Nullable QuicTls loaded)
            throws BindFailure {
        // Closing waits for this lock. Netty logs a stack trace if a channel is registered with a loop that has ended.
        dialingLock.lock();
        try {
            requireOpen();
            return bind(family, at, acceptor, loaded);
        } finally {
            dialingLock.unlock();
        }
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
        }
    }

    private QuicSocket bind(
            SocketProtocolFamily family,
            InetSocketAddress at,
            @Nullable LinkAcceptor acceptor,
            @Nullable QuicTls loaded)
            throws BindFailure {
        DriverLoop loop = links.next();
        DatagramChannel channel;
        try {
            channel = links.datagrams(family);
        } catch (RuntimeException e) {
            throw new BindFailure(e);
        }
        QuicSocket socket = new QuicSocket(this, loop, channel, acceptor);
        Throwable problem = socket.bind(at, loaded);
        if (problem != null) {
            channel.close().awaitUninterruptibly();
            throw new BindFailure(problem);
        }
        synchronized (this) {
            sockets.add(socket);
        }
        return socket;
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, to -> from(to, true));
    }

    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, to -> from(to, false));
    }

    @Override
    public Dialing dialUnnamed(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return anonymous().dialFromAnyPort(address, connected, failure);
    }

    private synchronized QuicTransport anonymous() {
        requireOpen();
        if (anonymous == null) {
            anonymous = new QuicTransport(links, Identity.generate(new SecureRandom()), options);
        }
        return anonymous;
    }

    /** Dials from a new socket, which closes with the connection. */
    @Override
    public Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, connected, failure, to -> {
            QuicSocket socket = open(to.family(), new InetSocketAddress(any(to.ip()), port), null, null);
            socket.closesWithLast();
            return socket;
        });
    }

    /** Selects the socket for a dial. */
    private interface SocketSelector {
        QuicSocket towards(QuicAddress to) throws BindFailure;
    }

    @Override
    public Dialing meet(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        QuicAddress from = address(address);
        for (QuicSocket socket : open()) {
            if (canBeDialed(from) && socket.reaches(from)) {
                loadTls();
                QuicHolePuncher opening = new QuicHolePuncher(socket, address, from.socket(), failure);
                socket.loop.execute(opening::send);
                return opening;
            }
        }
        home().execute(() -> failure.failed(
                LinkFault.UNREACHABLE.code,
                "cannot punch a hole for " + address + ": this peer has no QUIC listener that reaches it"));
        return () -> {};
    }

    private Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure, SocketSelector from) {
        QuicDialAttempt attempt = new QuicDialAttempt(this, address, connected, failure);
        Optional<QuicAddress> to = QuicAddress.of(address).filter(QuicTransport::canBeDialed);
        if (to.isEmpty()) {
            attempt.failed(LinkFault.BAD_ADDRESS, "it needs /ip4|ip6/ADDRESS/udp/PORT/quic-v1");
            return attempt;
        }
        // Binding waits for the socket's loop, and the caller may be running on it.
        Thread.ofVirtual().name("starling-quic-dial").start(() -> begin(attempt, to.get(), from));
        return attempt;
    }

    private void begin(QuicDialAttempt attempt, QuicAddress to, SocketSelector from) {
        try {
            InetSocketAddress remote = to.socket();
            loadTls();
            QuicSocket socket = from.towards(to);
            QuicTls loaded = tlsFor(socket);
            socket.loop.io().execute(() -> {
                if (attempt.isOver()) {
                    socket.closeIfUnused();
                } else {
                    socket.dial(attempt, remote, loaded);
                }
            });
        } catch (BindFailure e) {
            attempt.failed(LinkFault.of(e.problem()), LinkFault.explain(e.problem()));
        } catch (RuntimeException e) {
            attempt.failed(
                    e instanceof IllegalArgumentException ? LinkFault.BAD_ADDRESS : LinkFault.FAILED,
                    LinkFault.text(e));
        }
    }

    private QuicTls tlsFor(QuicSocket socket) {
        try {
            return tls();
        } catch (PeerException e) {
            socket.loop.execute(socket::closeIfUnused);
            throw e;
        }
    }

    private QuicSocket from(QuicAddress to, boolean fromWhereWeListen) throws BindFailure {
        dialingLock.lock();
        try {
            if (fromWhereWeListen) {
                for (QuicSocket socket : open()) {
                    if (socket.reaches(to)) {
                        return socket;
                    }
                }
            }
            QuicSocket present = dialing.get(to.family());
            if (present == null) {
                present = open(to.family(), new InetSocketAddress(any(to.ip()), 0), null, null);
                dialing.put(to.family(), present);
            }
            return present;
        } finally {
            dialingLock.unlock();
        }
    }

    private static InetAddress any(IpAddress sameFamily) {
        try {
            return InetAddress.getByAddress(new byte[sameFamily.v4() ? 4 : 16]);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("4 and 16 bytes are addresses", impossible);
        }
    }

    private synchronized List<QuicSocket> open() {
        return List.copyOf(sockets);
    }

    /** Returns the counters that the link counters do not include. */
    public SortedMap<String, Long> counters() {
        return new TreeMap<>(Map.of(
                "quic-handshakes-refused",
                refused.sum(),
                "quic-resets-sent",
                resetsSent.sum(),
                "quic-streams-stalled",
                streamsStalled.sum(),
                "quic-migrations",
                migrations.sum(),
                "quic-sends-failed",
                sendsFailed.sum(),
                "quic-sends-withheld",
                sendsWithheld.sum()));
    }

    // ---- closing

    /** Stops accepting on a socket. The socket closes with its last connection, or immediately if it has none. */
    void close(QuicSocket socket) {
        socket.loop.io().submit(socket::stopAccepting).awaitUninterruptibly();
    }

    synchronized void forget(QuicSocket socket) {
        sockets.remove(socket);
    }

    /**
     * Closes all connections and sockets, notifies the handlers, and waits for completion. It must not be called on an
     * event loop.
     */
    @Override
    public void close() {
        List<QuicSocket> last;
        QuicTransport other;
        dialingLock.lock();
        try {
            synchronized (this) {
                closed = true;
                last = List.copyOf(sockets);
                sockets.clear();
                other = anonymous;
            }
        } finally {
            dialingLock.unlock();
        }
        if (other != null) {
            other.close();
        }
        if (loading.get()) {
            // A process that exits while the library is being unpacked would leave it in the temporary folder.
            awaitLoaded();
        }
        List<ChannelFuture> closing = new ArrayList<>();
        last.forEach(socket ->
                socket.loop.io().submit(() -> closing.addAll(socket.abortAll())).awaitUninterruptibly());
        long endNs = System.nanoTime() + 2 * QuicLink.CLOSE_DELAY_NS_MAX;
        closing.forEach(end -> end.awaitUninterruptibly(endNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        last.forEach(socket -> socket.channel.close().awaitUninterruptibly());
        // Links are notified in a task that follows the one that closes their socket.
        last.forEach(socket -> socket.loop.io().submit(() -> {}).awaitUninterruptibly());
    }
}
