package dev.starling.net;

import dev.starling.core.Endpoint;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ChaCha20Poly1305;
import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.internal.core.crypto.JdkCrypto;
import dev.starling.internal.groups.Groups;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.peer.PeerHost;
import dev.starling.internal.host.platform.Uninterruptibly;
import dev.starling.internal.host.platform.Variables;
import dev.starling.internal.host.serving.Drain;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.http.tls.WebTlsOptions;
import dev.starling.internal.sockets.discovery.DnsSettings;
import dev.starling.internal.sockets.discovery.MdnsOptions;
import dev.starling.internal.sockets.loop.NettyCheck;
import dev.starling.internal.sockets.quic.QuicSwitch;
import dev.starling.internal.sockets.tcp.IoLoops;
import dev.starling.internal.sockets.tcp.LinkOptions;
import dev.starling.internal.sockets.udp.LocalNetworks;
import dev.starling.internal.sockets.udp.UdpDatagramDriver;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.reach.Connectivity;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The world of real sockets and the wall clock. This class is thread-safe.
 *
 * <p>Each datagram state machine, such as that of the Stream Relay Protocol, has its own event loop in a thread named
 * {@code starling-…}. The byte streams of all peers share a few threads named {@code starling-io-N}, which start on
 * demand, as do the threads {@code starling-computing-N}, which sign and verify bursts of messages. Application code runs on virtual threads.
 *
 * <p>All threads are daemon threads, so a server ends its {@code main} with {@link #awaitClose}. Close the world before
 * the process exits, because a JVM whose threads are blocked in the kernel takes 300 ms longer to exit.
 */
public final class RealWorld implements World {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    static {
        DeferredBouncyCastle.begin();
        ChaCha20Poly1305.useJdkPoly1305(CpuFeatures.hasVectorPoly1305());
        Errno.load();
        InternalWorld.register(RealWorld.class, world -> world.new InternalView());
    }

    private final WorldClock clock = WorldClock.system();
    private final BiConsumer<? super String, ? super Throwable> failures;
    private final WaitPoints waits = new WaitPoints(() -> false);
    private final HandlerThreads handlers;
    private final ComputingThreads computingThreads = new ComputingThreads();
    private final Set<Peer> peers = ConcurrentHashMap.newKeySet();
    /** The datagram drivers that belong to no peer. */
    private final Set<UdpDatagramDriver> datagrams = ConcurrentHashMap.newKeySet();

    private @Nullable IoLoops ioLoops;

    private final Set<ScheduledExecutorService> executors = ConcurrentHashMap.newKeySet();
    private volatile DnsSettings names = DnsSettings.DEFAULT;
    private volatile MdnsOptions mdns = MdnsOptions.DEFAULT;
    private volatile WebTlsOptions tls = WebTlsOptions.NONE;
    private volatile Consumer<? super Peer> broken = any -> {};
    private volatile BiConsumer<? super System.Logger.Level, ? super String> problems = RealWorld::logProblem;
    private volatile boolean closed;
    /** The wait points of {@link #awaitClose}, which are released last. */
    private final WaitPoints ending = new WaitPoints(() -> false);

    private volatile boolean ended;

    private RealWorld(BiConsumer<? super String, ? super Throwable> failures) {
        this.failures = failures;
        handlers = new HandlerThreads(this::handlerFailed);
    }

    /** Opens a world that logs failures to the system logger {@code dev.starling.net}. */
    public static RealWorld open() {
        return open((text, cause) -> log().log(System.Logger.Level.ERROR, text, cause));
    }

    /**
     * Opens a world that reports failures to a callback.
     *
     * @param failures called with a message and the cause when application code throws, or when a state machine
     *     violates an invariant, which closes its peer; it runs on any thread and must not block
     */
    public static RealWorld open(BiConsumer<? super String, ? super Throwable> failures) {
        return new RealWorld(failures);
    }

    /**
     * Resolves the names in addresses with these DNS servers instead of the system's. Call it before the first peer
     * uses libp2p.
     *
     * @param servers the servers, in the order in which they are queried
     */
    public RealWorld nameServers(List<Endpoint> servers) {
        names = DnsSettings.DEFAULT.servers(servers);
        return this;
    }

    /**
     * Restricts multicast DNS to this machine. Call it before the first peer uses libp2p.
     *
     * @param port 5353, or another port that no other program uses for this multicast group
     * @throws IllegalArgumentException if the port is out of range
     */
    public RealWorld mdnsOnLoopback(int port) {
        mdns = MdnsOptions.DEFAULT.loopback().port(port);
        return this;
    }

    /**
     * Sets the certificate with which peers listen for secure WebSockets ({@code /tls/ws}), which HTTPS pages need.
     * Call it before the first peer uses libp2p.
     *
     * @param certificates a PEM file with the certificate, followed by its chain; it is reloaded when it is renewed
     * @param key the file with the private key, or null if the first file contains it
     */
    public RealWorld certificate(Path certificates, @Nullable Path key) {
        tls = tls.certificate(certificates, key);
        return this;
    }

    /**
     * Trusts the certificates of a PEM file, in addition to the JVM's, when dialing {@code /tls/ws}. It replaces an earlier
     * file for later dials, and null removes that file.
     */
    public synchronized RealWorld trustCertificates(@Nullable Path certificates) {
        tls = tls.trusted(certificates);
        if (ioLoops != null) {
            ioLoops.tls(tls);
        }
        return this;
    }

    /**
     * Sets a listener for peers that are closed because they violated an invariant. No other failure closes a peer.
     *
     * @param listener called on any thread; it must not block
     */
    public RealWorld onInvariantViolation(Consumer<? super Peer> listener) {
        broken = listener;
        return this;
    }

    /**
     * Sets a listener for lasting problems, in place of the system logger {@code dev.starling.peer}. An unreachable bootstrap peer, a lost
     * relay reservation, and a group, topic or document without peers each cause one {@code WARNING} with the cause, and one {@code INFO}
     * when they end. Call it before opening the first peer.
     *
     * @param listener called with the level and a human-readable message, on an event loop; it must not block
     */
    public RealWorld onProblem(BiConsumer<? super System.Logger.Level, ? super String> listener) {
        problems = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /** Returns whether peers can use QUIC. They can on every platform, unless the JVM runs with {@code -Dstarling.quic=false}. */
    public static boolean supportsQuic() {
        return QuicSwitch.isOn();
    }

    @Override
    public Peer peer(Identity identity, Consumer<PeerOptions> options) {
        PeerSettings set = new PeerSettings();
        options.accept(set);
        Connectivity.install(set);
        refuseIfClosed();
        AtomicReference<PeerHost> made = new AtomicReference<>();
        RealPeerDriver driver = new RealPeerDriver(
                clock,
                computingThreads,
                () -> new RealLinkDriver(
                        ioLoops().driver(), identity, set.yamux().streams().inboundMax(), set.libp2pListenAddresses()),
                new RealPeerDriver.Listeners(
                        this::handlerFailed,
                        failures,
                        cause -> machineFailed(made.get(), cause),
                        () -> ended(made.get())));
        driver.logProblemsTo(problems);
        PeerHost host = new PeerHost(identity, set, driver, Groups::lazy);
        made.set(host);
        Peer peer = host.peer();
        peers.add(peer);
        host.open();
        JdkCrypto.loadPolicy();
        if (closed) {
            peer.close();
            refuseIfClosed();
        }
        return peer;
    }

    /** Returns the event loops for byte streams. A world that uses none does not load Netty. */
    private synchronized IoLoops ioLoops() {
        refuseIfClosed();
        IoLoops made = ioLoops;
        if (made == null) {
            NettyCheck.run();
            made = IoLoops.open(LinkOptions.DEFAULT, clock, failures)
                    .names(names)
                    .mdns(mdns)
                    .tls(tls);
            ioLoops = made;
        }
        return made;
    }

    private synchronized @Nullable IoLoops madeIoLoops() {
        return ioLoops;
    }

    private void ended(@Nullable PeerHost host) {
        if (host != null) {
            host.closed("closed by its user");
            peers.remove(host.peer());
        }
    }

    private void machineFailed(@Nullable PeerHost host, Throwable cause) {
        if (host == null) {
            // No machine runs before the host exists.
            return;
        }
        Peer peer = host.peer();
        failures.accept(
                "peer " + peer.label()
                        + " is closed: it broke an invariant (an internal consistency check failed), which is a"
                        + " defect of Starling; please report it",
                cause);
        host.closed("it broke an invariant: " + cause);
        broken.accept(peer);
        // Closing waits for the event loop, which is the current thread.
        Thread.ofVirtual().name("starling-closing-" + peer.label()).start(peer::close);
    }

    private void handlerFailed(String name, Throwable cause) {
        String handler = name.startsWith("the ") ? name : "the handler \"" + name + '"';
        failures.accept(handler + " failed with an exception", cause);
    }

    private void refuseIfClosed() {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the world is closed; open another with RealWorld.open");
        }
    }

    @Override
    public DatagramDriver newDatagramDriver() {
        refuseIfClosed();
        UdpDatagramDriver made = new UdpDatagramDriver(clock, LocalNetworks.DEFAULT, datagrams::remove);
        datagrams.add(made);
        if (closed) {
            made.close();
            refuseIfClosed();
        }
        return made;
    }

    @Override
    public Identity newIdentity() {
        return Identity.generate(new SecureRandom());
    }

    @Override
    public Duration elapsed() {
        return Duration.ofNanos(clock.nowNs());
    }

    /**
     * Blocks for a duration, or until the world is closed. See {@link World#close} for a thread that keeps waiting after that.
     *
     * @throws PeerException with {@code INTERRUPTED} if the thread is interrupted; its interrupt flag stays set
     */
    @Override
    public void sleep(Duration duration) {
        waits.point().await(() -> false, duration);
    }

    /** Runs application code on a virtual thread, which is interrupted when the world is closed. */
    @Override
    public void spawn(String name, Runnable body) {
        refuseIfClosed();
        handlers.spawn(name, body);
    }

    @Override
    public <T> Pending<T> pending() {
        return new DefaultPending<>(waits.point());
    }

    @Override
    public void awaitClose() {
        ending.point().await(() -> ended, FOR_EVER);
    }

    @Override
    public Clock clock() {
        return Clock.systemUTC();
    }

    @Override
    public RandomGenerator random() {
        return new SecureRandom();
    }

    @Override
    public ScheduledExecutorService newScheduledExecutor(int threads) {
        refuseIfClosed();
        executors.removeIf(ScheduledExecutorService::isTerminated);
        ScheduledExecutorService executor = Executors.newScheduledThreadPool(
                threads, Thread.ofVirtual().name("starling-executor-", 1).factory());
        executors.add(executor);
        return executor;
    }

    @Override
    public Lock newLock() {
        return new ReentrantLock();
    }

    @Override
    public <T> BlockingQueue<T> newQueue(int capacity) {
        return new LinkedBlockingQueue<>(capacity);
    }

    @Override
    public String name() {
        return "real";
    }

    @Override
    public DrainReport drain(Duration timeout) {
        return Drain.peers(InternalPeer.ofAll(peers), timeout, this::close);
    }

    /** Closes all peers in parallel as described in {@link World#close}, and blocks until their state is durable. Further calls have no effect. */
    @Override
    public void close() {
        closed = true;
        executors.forEach(ScheduledExecutorService::shutdownNow);
        waits.close();
        Linger.thenCloseOrFail(InternalPeer.ofAll(peers), this::closeNow);
    }

    private void closeNow() {
        List<Thread> closers = new ArrayList<>();
        for (Peer peer : peers) {
            closers.add(Thread.ofVirtual().name("starling-closing").start(peer::close));
        }
        handlers.close();
        closers.forEach(closer -> Uninterruptibly.await(closer::join));
        datagrams.forEach(UdpDatagramDriver::close);
        IoLoops made = madeIoLoops();
        if (made != null) {
            made.close();
        }
        computingThreads.close();
        ended = true;
        ending.close();
    }

    private static void logProblem(System.Logger.Level level, String message) {
        System.getLogger("dev.starling.peer").log(level, message);
    }

    /** Returns the logger. It is looked up only when needed, because that adds 8 ms to the start. */
    private static System.Logger log() {
        return System.getLogger("dev.starling.net");
    }

    private final class InternalView implements InternalWorld {
        @Override
        public LinkDriver newLinkDriver() {
            // Its sockets are closed with the loops, even if the caller forgets to close it.
            return ioLoops().driver();
        }

        @Override
        public Map<String, String> environment() {
            return Variables.ofProcess();
        }
    }
}
