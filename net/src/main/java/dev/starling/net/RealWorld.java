package dev.starling.net;

import dev.starling.core.Endpoint;
import dev.starling.identity.ChaCha20Poly1305;
import dev.starling.identity.Identity;
import dev.starling.net.discovery.DnsSettings;
import dev.starling.net.discovery.MdnsOptions;
import dev.starling.net.loop.NettyCheck;
import dev.starling.net.tcp.IoLoops;
import dev.starling.net.tcp.LinkOptions;
import dev.starling.net.tls.WebTlsOptions;
import dev.starling.net.udp.Networks;
import dev.starling.net.udp.UdpDatagrams;
import dev.starling.net.udp.WorldClock;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.host.PeerHost;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkDriver;
import dev.starling.reach.Reach;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Peers on real sockets, under the wall clock. Each machine of datagrams, as that of the Stream Relay Protocol, has a loop of
 * its own, a daemon thread {@code starling-…}; byte streams of all peers share a few, {@code starling-io-N}, begun when they are
 * needed; application code runs on virtual threads. Safe to use from any thread.
 *
 * <p>All threads are daemons: a server's {@code main} ends with {@link #awaitClose}. Close the world before the process exits: a JVM that exits while threads wait inside the kernel takes 300 ms longer.
 */
public final class RealWorld implements World {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    static {
        ChaCha20Poly1305.processor(Processor.multipliesVectors());
    }

    private final WorldClock clock = WorldClock.system();
    private final BiConsumer<? super String, ? super Throwable> failures;
    private final Waits waits = new Waits(() -> false);
    private final Handlers handlers;
    private final Set<Peer> peers = ConcurrentHashMap.newKeySet();
    /** Those without a peer. */
    private final Set<UdpDatagrams> datagrams = ConcurrentHashMap.newKeySet();

    private @Nullable IoLoops ioLoops;
    private volatile DnsSettings names = DnsSettings.DEFAULT;
    private volatile MdnsOptions mdns = MdnsOptions.DEFAULT;
    private volatile WebTlsOptions tls = WebTlsOptions.NONE;
    private volatile Consumer<? super Peer> broken = any -> {};
    private volatile boolean closed;
    /** Where {@link #awaitClose} waits: longer than everybody else. */
    private final Waits ending = new Waits(() -> false);

    private volatile boolean ended;

    private RealWorld(BiConsumer<? super String, ? super Throwable> failures) {
        this.failures = failures;
        handlers = new Handlers(this::handlerFailed);
    }

    /** A world that reports failures to the system logger {@code dev.starling.net}. */
    public static RealWorld open() {
        return open((text, cause) -> log().log(System.Logger.Level.ERROR, text, cause));
    }

    /**
     * A world that reports elsewhere.
     *
     * @param failures told, with one sentence and the cause, of each peer whose machine broke an invariant, which closes
     *     that peer, and of each piece of application code that threw; on any thread, must not block
     */
    public static RealWorld open(BiConsumer<? super String, ? super Throwable> failures) {
        return new RealWorld(failures);
    }

    /**
     * Asks these name servers for the names in addresses instead of the system's; before the first name is looked up.
     *
     * @param servers in the order in which they are asked
     */
    public RealWorld nameServers(List<Endpoint> servers) {
        names = DnsSettings.DEFAULT.servers(servers);
        return this;
    }

    /**
     * Multicast DNS stays on this machine; before the first peer that speaks it.
     *
     * @param port 5353, or another whose group nobody else has joined
     */
    public RealWorld mdnsOnLoopback(int port) {
        mdns = MdnsOptions.DEFAULT.loopback().port(port);
        return this;
    }

    /**
     * Peers can listen for WebSockets over TLS, {@code /tls/ws}, which pages served by https need; before the first
     * peer with byte streams.
     *
     * @param certificates a PEM file: the certificate, then what leads to its authority; a renewed one is found by itself
     * @param key the file of its private key; null where the first one has it
     */
    public RealWorld certificate(Path certificates, @Nullable Path key) {
        tls = tls.certificate(certificates, key);
        return this;
    }

    /** Trusts the certificates of a PEM file beside the JVM's when it dials {@code /tls/ws}; before the first peer. */
    public RealWorld trust(Path certificates) {
        tls = tls.trusted(certificates);
        return this;
    }

    /**
     * Tells of each peer that broke an invariant and is therefore being closed, beside what is reported of it: all other
     * failures leave the peer as it is.
     *
     * @param listener on any thread, must not block
     */
    public RealWorld whenBroken(Consumer<? super Peer> listener) {
        broken = listener;
        return this;
    }

    @Override
    public Peer peer(Identity identity, Consumer<PeerOptions> options) {
        PeerOptions set = new PeerOptions();
        options.accept(set);
        Reach.joins(set);
        refuseIfClosed();
        AtomicReference<PeerHost> made = new AtomicReference<>();
        RealPeerDriver driver = new RealPeerDriver(
                clock,
                () -> new RealLinks(ioLoops().driver(), identity),
                new RealPeerDriver.Listeners(
                        this::handlerFailed,
                        this::warn,
                        cause -> machineFailed(made.get(), cause),
                        () -> ended(made.get())));
        PeerHost host = new PeerHost(identity, set, driver);
        made.set(host);
        Peer peer = host.peer();
        peers.add(peer);
        host.open();
        if (closed) {
            peer.close();
            refuseIfClosed();
        }
        return peer;
    }

    /** The threads of all peers' byte streams; a world without such streams has none, and loads nothing of Netty. */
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
            // No machine runs before there is a host.
            return;
        }
        Peer peer = host.peer();
        failures.accept(
                "peer " + peer.label()
                        + " is closed: it broke an invariant, which is a defect of Starling; please report it",
                cause);
        host.closed("it broke an invariant: " + cause);
        broken.accept(peer);
        // Not here: closing waits for the loop, and this is the loop.
        Thread.ofVirtual().name("starling-closing-" + peer.label()).start(peer::close);
    }

    private void handlerFailed(String name, Throwable cause) {
        failures.accept("the handler \"" + name + "\" threw; what it was doing is over", cause);
    }

    private void warn(String what, String why) {
        failures.accept(what, new PeerException(PeerException.Code.TIMEOUT, why));
    }

    private void refuseIfClosed() {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the world is closed; open another");
        }
    }

    @Override
    public LinkDriver links() {
        // Its sockets end with the loops, whoever forgets to close it.
        return ioLoops().driver();
    }

    @Override
    public DatagramDriver datagrams() {
        refuseIfClosed();
        UdpDatagrams made = new UdpDatagrams(clock, Networks.DEFAULT, datagrams::remove);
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
     * Waits; returns early when the world is closed.
     *
     * @throws PeerException with {@code INTERRUPTED} when the thread is interrupted, which stays so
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
        return new Pending<>(waits.point());
    }

    @Override
    public void awaitClose() {
        ending.point().await(() -> ended, FOR_EVER);
    }

    @Override
    public String name() {
        return "real";
    }

    /** Closes all peers, each making its state durable, at the same time. Idempotent. */
    @Override
    public void close() {
        closed = true;
        waits.close();
        List<Thread> closers = new ArrayList<>();
        for (Peer peer : peers) {
            closers.add(Thread.ofVirtual().name("starling-closing").start(peer::close));
        }
        handlers.close();
        closers.forEach(RealWorld::join);
        datagrams.forEach(UdpDatagrams::close);
        IoLoops made = madeIoLoops();
        if (made != null) {
            made.close();
        }
        ended = true;
        ending.close();
    }

    private static void join(Thread closer) {
        boolean interrupted = false;
        while (true) {
            try {
                closer.join();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Looked for when there is something to say, since that takes a start eight milliseconds. */
    private static System.Logger log() {
        return System.getLogger("dev.starling.net");
    }
}
