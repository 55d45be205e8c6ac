package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStreams;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A local server that other peers can use under a name, from {@link Tunnels#expose}. This class is thread-safe. */
public final class Exposure implements AutoCloseable {
    static final String NOT_ALLOWED = "it is not among the allowed peers";
    private static final int UNREPORTED_REFUSALS_MAX = 64;

    private final String name;

    private final AccessServer access;
    private final Consumer<TunnelEvent> events;
    private final TunnelContext context;
    private final ProtocolHost host;
    private final Splices splices;
    private final Map<SocketAddress, PeerId> callers = new ConcurrentHashMap<>();
    private final Map<Stream, PeerId> callersByStream = new ConcurrentHashMap<>();
    /** The number of open connections of each remote peer, whose libp2p connection must not be trimmed. */
    private final Map<PeerId, Integer> inUse = new ConcurrentHashMap<>();

    private volatile Predicate<? super PeerId> allowed;
    private volatile @Nullable Subscription handler;
    private volatile @Nullable UdpTarget udp;
    private final List<Runnable> restrictions = new CopyOnWriteArrayList<>();
    private final AtomicInteger unreportedRefusals = new AtomicInteger();

    Exposure(Peer peer, String name, Predicate<? super PeerId> allowed, AccessServer access, TunnelContext context) {
        this.name = name;

        this.allowed = allowed;
        this.access = access;
        this.context = context;
        events = context.events();
        host = ProtocolHost.of(peer);
        splices = new Splices(peer, events, this::close);
    }

    void start(Peer peer, TunnelAddress target) {
        register(peer, (caller, stream) -> connect(target, caller, stream));
    }

    void start(Peer peer, StreamHandler target) {
        register(peer, (caller, stream) -> run(new HandledConnection(name, caller, stream, target)));
    }

    void start(UdpTunnels tunnels, TunnelAddress target) {
        try {
            UdpTarget started = new UdpTarget(name, target, tunnels, context, caller -> allowed.test(caller));
            udp = started;
            handler = started;
            access.add(name, this);
            started.start();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    boolean isUdp() {
        return udp != null;
    }

    private void register(Peer peer, BiConsumer<PeerId, Stream> target) {
        try {
            access.add(name, this);
            String protocol = Tunnels.protocol(name);
            Predicate<PeerId> audience = remote -> allows(access.principalOf(remote));
            restrictions.add(InternalHost.of(host).restrict(protocol, audience, this::onRefusedNegotiation));
            restrictions.add(
                    InternalHost.of(host).restrict(ResumeCodec.openProtocol(protocol), audience, remote -> {}));
            handler = ResumableStreams.on(peer)
                    .handle(protocol, context.resumeTimeout(), stream -> serve(stream, target));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** The listeners may block, so they do not run on the event loop. */
    private void onRefusedNegotiation(PeerId remote) {
        if (unreportedRefusals.incrementAndGet() > UNREPORTED_REFUSALS_MAX) {
            unreportedRefusals.decrementAndGet();
            return;
        }
        host.spawn("tunnel refusal", () -> {
            try {
                reportRefusal(access.principalOf(remote), NOT_ALLOWED);
            } finally {
                unreportedRefusals.decrementAndGet();
            }
        });
    }

    boolean allows(PeerId caller) {
        return allowed.test(caller);
    }

    /** Returns whether a caller has permission, and reports it if not. */
    boolean admits(PeerId caller) {
        boolean admitted = allowed.test(caller);
        if (!admitted) {
            reportRefusal(caller, NOT_ALLOWED);
        }
        return admitted;
    }

    void reportRefusal(PeerId caller, String reason) {
        events.accept(new TunnelEvent(TunnelEvent.Kind.REFUSED, name, caller, reason));
    }

    private void serve(Stream stream, BiConsumer<PeerId, Stream> target) {
        PeerId remote = stream.connection().remote();
        PeerId caller = access.principalOf(remote);
        access.awaitRules(caller);
        if (!admits(caller)) {
            stream.reset();
            return;
        }
        if (stream instanceof ResumableStream resumable) {
            resumable.resumeOnlyIf(() -> allowed.test(caller));
            if (access.holds(caller)) {
                resumable.beforeResuming(() -> access.awaitRules(caller));
            }
        }
        context.streams().add(new TunnelStreams.Key(name, caller, true), stream, () -> {});
        callersByStream.put(stream, caller);
        count(remote, 1);
        try {
            target.accept(caller, stream);
        } finally {
            count(remote, -1);
            callersByStream.remove(stream);
        }
    }

    private void connect(TunnelAddress target, PeerId caller, Stream stream) {
        try (SocketChannel socket = LocalSockets.connect(target)) {
            LocalSockets.prepare(socket);
            splice(caller, socket, stream);
        } catch (IOException e) {
            stream.reset();
            events.accept(new TunnelEvent(
                    TunnelEvent.Kind.FAILED,
                    name,
                    caller,
                    "cannot connect to the target " + target + ": " + e.getMessage() + "; check that its server runs"));
        }
    }

    private void splice(PeerId caller, SocketChannel socket, Stream stream) throws IOException {
        SocketAddress local = socket.getLocalAddress();
        if (local instanceof InetSocketAddress) {
            callers.put(local, caller);
        }
        try {
            run(new Splice(name, caller, socket, stream));
        } finally {
            callers.remove(local, caller);
        }
    }

    private void run(TunnelConnection connection) {
        splices.run(
                connection,
                new TunnelEvent(TunnelEvent.Kind.OPENED, name, connection.peer(), ""),
                open -> allowed.test(open.peer()));
    }

    private void count(PeerId remote, int change) {
        inUse.compute(remote, (same, before) -> {
            int now = (before == null ? 0 : before) + change;
            if (before == null || now == 0) {
                host.protect(remote, Tunnels.protocol(name), now > 0);
            }
            return now == 0 ? null : now;
        });
    }

    /** Replaces the rule for access, and resets the open connections of peers that it no longer allows. Does not block. */
    public void allow(Predicate<? super PeerId> rule) {
        Objects.requireNonNull(rule, "rule");
        allowed = rule;
        splices.abortIf(splice -> !rule.test(splice.peer()), "the peer is no longer allowed");
        Optional.ofNullable(udp).ifPresent(UdpTarget::checkCallers);
    }

    /**
     * Returns the peer behind a TCP connection that the target has accepted from this machine, or empty if it is not an
     * open connection of this tunnel. The result is available once the target has received the connection's first byte.
     *
     * @param client the remote address of the accepted socket, or the source of a UDP datagram
     */
    public Optional<PeerId> callerAt(SocketAddress client) {
        UdpTarget target = udp;
        return target == null ? Optional.ofNullable(callers.get(client)) : target.callerAt(client);
    }

    /**
     * Returns the peer behind a stream that the handler of {@link Tunnels#serve} is serving. For a caller that acts for another
     * identity, it is that identity.
     *
     * @throws IllegalArgumentException if this service is not serving the stream
     */
    public PeerId callerOf(Stream stream) {
        PeerId caller = callersByStream.get(stream);
        if (caller == null) {
            throw new IllegalArgumentException("the service " + name + " is not serving " + stream);
        }
        return caller;
    }

    /** Returns the number of open connections. */
    public int connections() {
        UdpTarget target = udp;
        return target == null ? splices.size() : target.connections();
    }

    /**
     * Refuses new connections, blocks until the open ones have ended or the timeout has elapsed, and then {@linkplain #close closes}
     * this service. Draining the peer includes it.
     *
     * @return the connections that were cut off
     */
    public DrainReport drain(Duration timeout) {
        DrainReport report = Objects.requireNonNull(handler).drain(timeout);
        close();
        return report;
    }

    /** Withdraws the service and resets its open connections, without blocking. Closing the peer does the same. */
    @Override
    public void close() {
        access.remove(name, this);
        Subscription registered = handler;
        if (splices.close() && registered != null) {
            registered.close();
        }
        restrictions.forEach(Runnable::run);
    }
}
