package dev.starling.node.rooms;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamLink;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Connects two members of a room that cannot dial each other, along the connections that carry the room's messages. The members in between
 * splice streams, and the two ends run an ordinary encrypted libp2p connection over them. Only members are served and used as hops.
 *
 * <p>A route is found by depth-first search with a growing hop limit. Each member handles a request once, so a search costs at most one
 * stream for each direction of each connection. docs/protocol/transfer.md describes the wire format.
 */
final class RoomTunnels implements HostProtocol, Transport {
    private static final String HOP = "/starling/room-tunnel/hop/1.0.0";
    private static final String STOP = "/starling/room-tunnel/stop/1.0.0";
    private static final Multiaddr ACCEPTED = Multiaddr.parse("/memory/0");
    private static final byte[] CONNECTED = {1};
    private static final int HOPS_MAX = 16;
    private static final int SEEN_MAX = 1024;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * A request for a tunnel.
     *
     * @param hops the number of members that may still forward it, including the receiver
     */
    private record Request(long id, int hops, PeerId target) {
        private static final int HEAD_BYTES = Long.BYTES + 2;

        static Request read(Stream stream) {
            ByteBuffer head = ByteBuffer.wrap(stream.readExactly(HEAD_BYTES));
            long id = head.getLong();
            int hops = Math.min(HOPS_MAX, Byte.toUnsignedInt(head.get()));
            byte[] target = stream.readExactly(Byte.toUnsignedInt(head.get()));
            try {
                return new Request(id, hops, PeerId.of(Bytes.wrap(target)));
            } catch (IllegalArgumentException e) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "a tunnel request has no valid peer id, so it was ignored; a member of the room may run another version of Starling",
                        e);
            }
        }

        byte[] encoded() {
            Bytes peer = target.bytes();
            return ByteBuffer.allocate(HEAD_BYTES + peer.length())
                    .putLong(id)
                    .put((byte) hops)
                    .put((byte) peer.length())
                    .put(peer.backingArray())
                    .array();
        }
    }

    private record Attempt(HostConnection firstHop, Request request) {}

    private final Peer peer;
    private final ProtocolHost host;
    private final Predicate<PeerId> isMember;
    private final AtomicLong numbers;
    /** The attempts in progress, by the {@code /memory} address under which the host dials them. */
    private final Map<Multiaddr, Attempt> attempts = new ConcurrentHashMap<>();

    private final SequencedSet<Long> seen = new LinkedHashSet<>();

    private RoomTunnels(Peer peer, Predicate<PeerId> isMember) {
        this.peer = peer;
        this.isMember = isMember;
        host = ProtocolHost.of(peer);
        numbers = new AtomicLong(host.eventLoop().epochMs());
    }

    /**
     * Installs the tunnel protocols on a peer.
     *
     * @param isMember called on any thread; must not block
     */
    static RoomTunnels on(Peer peer, Predicate<PeerId> isMember) {
        RoomTunnels tunnels = new RoomTunnels(peer, isMember);
        tunnels.host.add(tunnels);
        InternalHost.of(tunnels.host).inFlight().ignore(HOP);
        peer.handle(HOP, tunnels::forward);
        return tunnels;
    }

    // ---- the dialing end

    /** Returns whether any member other than the target could carry a tunnel. */
    boolean hasHopsTo(PeerId target) {
        return hops().stream().anyMatch(hop -> !hop.remote().equals(target));
    }

    /** Blocks until there is a connection with the target, and returns false if no route is found in time. */
    boolean connect(PeerId target, Duration timeout) {
        long deadlineNs = host.eventLoop().nowNs() + timeout.toNanos();
        for (int hops = 1; hops <= HOPS_MAX && isMember.test(target); hops *= 2) {
            Request request =
                    new Request(((long) peer.peerId().hashCode() << 32) ^ numbers.incrementAndGet(), hops, target);
            isNew(request);
            for (HostConnection firstHop : hops()) {
                long leftNs = Math.min(deadlineNs - host.eventLoop().nowNs(), 2 * ANSWER_TIMEOUT.toNanos());
                if (leftNs > 0 && connects(new Attempt(firstHop, request), Duration.ofNanos(leftNs))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean connects(Attempt attempt, Duration timeout) {
        PeerId target = attempt.request.target;
        Multiaddr address = Multiaddr.parse("/memory/" + numbers.incrementAndGet());
        Pending<Boolean> connected = host.pending();
        attempts.put(address, attempt);
        try {
            host.connectDirectly(
                    target, List.of(address.withPeerId(target)), false, timeout, new ProtocolHost.ConnectCallback() {
                        @Override
                        public void connected(HostConnection connection) {
                            connected.complete(true);
                        }

                        @Override
                        public void failed(PeerException why) {
                            host.incrementCounter("tunnel-no-route");
                            connected.complete(false);
                        }
                    });
            return connected.await(timeout).orElse(false);
        } finally {
            attempts.remove(address);
        }
    }

    /**
     * Returns the connections to members that can carry a file. Tunnels are excluded, so that no tunnel runs through
     * itself.
     */
    private List<HostConnection> hops() {
        return host.connections().stream()
                .filter(one -> one.isOpen() && one.relayLimit().isEmpty() && !dials(one.remoteAddress()))
                .filter(one -> isMember.test(one.remote()))
                .toList();
    }

    @Override
    public List<Transport> transports(ProtocolHost given) {
        return List.of(this);
    }

    @Override
    public boolean dials(Multiaddr address) {
        return address.components().getFirst().protocol() == MultiaddrProtocol.MEMORY;
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        Attempt attempt = address.withoutPeerId().map(attempts::get).orElse(null);
        if (attempt == null) {
            host.eventLoop()
                    .execute(() -> failure.failed("bad-address", address + " is not a tunnel that is being opened"));
            return () -> {};
        }
        HostConnection hop = attempt.firstHop;
        AtomicBoolean cancelled = new AtomicBoolean();
        AtomicBoolean settled = new AtomicBoolean();
        StreamLink<Boolean> link = new StreamLink<>(
                hop.loop(),
                ACCEPTED,
                address.withoutPeerId().orElseThrow(),
                opened -> {
                    settled.set(true);
                    return connected.accepted(opened);
                },
                (code, reason) -> {
                    if (!settled.get() && !cancelled.get()) {
                        failure.failed(code, reason);
                    }
                });
        hop.loop()
                .execute(() -> hop.open(
                        List.of(HOP),
                        new StreamUse<>(TunnelEndpoint.dialing(Bytes.wrap(attempt.request.encoded())), link)));
        return () -> hop.loop().execute(() -> {
            if (!settled.get()) {
                cancelled.set(true);
                link.abort();
            }
        });
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        throw new PeerException(
                PeerException.Code.BAD_ADDRESS, "cannot listen at " + address + ": tunnels are only dialed");
    }

    // ---- the accepting end

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                STOP,
                lastHop -> new StreamUse<>(
                        TunnelEndpoint.accepting(isMember.test(lastHop.remote())),
                        new StreamLink<Boolean>(
                                lastHop.loop(), ACCEPTED, ACCEPTED, host.acceptor(), (code, reason) -> {})));
    }

    // ---- the members in between

    private boolean isNew(Request request) {
        synchronized (seen) {
            if (seen.size() == SEEN_MAX) {
                seen.removeFirst();
            }
            return seen.add(request.id);
        }
    }

    private void forward(Stream previous) {
        PeerId from = previous.connection().remote();
        Optional<Stream> next = Optional.empty();
        if (isMember.test(from)) {
            previous.timeout(ANSWER_TIMEOUT);
            Request request = Request.read(previous);
            previous.timeout(Duration.ZERO);
            next = isNew(request) ? nextHop(request, from) : Optional.empty();
        }
        if (next.isEmpty()) {
            host.incrementCounter("tunnel-not-forwarded");
            previous.reset();
            return;
        }
        host.incrementCounter("tunnel-forwarded");
        Stream onward = next.get();
        Pending<Boolean> returned = host.pending();
        host.spawn("room tunnel", () -> {
            copy(CONNECTED, onward, previous);
            returned.complete(true);
        });
        copy(new byte[0], previous, onward);
        // A libp2p connection does not stay half closed, so the other direction gets only a moment more.
        if (returned.await(ANSWER_TIMEOUT).isEmpty()) {
            previous.reset();
            onward.reset();
        }
        onward.close();
    }

    private Optional<Stream> nextHop(Request request, PeerId from) {
        List<HostConnection> hops = hops();
        for (Connection hop : hops) {
            if (hop.remote().equals(request.target)) {
                return open(hop, STOP, stream -> {});
            }
        }
        Request onward = new Request(request.id, request.hops - 1, request.target);
        return hops.stream()
                .filter(hop -> onward.hops > 0 && !hop.remote().equals(from))
                .map(hop -> open(hop, HOP, stream -> {
                    stream.timeout(ANSWER_TIMEOUT);
                    stream.write(onward.encoded());
                    stream.readExactly(CONNECTED.length);
                    stream.timeout(Duration.ZERO);
                }))
                .filter(Optional::isPresent)
                .findFirst()
                .orElse(Optional.empty());
    }

    private Optional<Stream> open(Connection hop, String protocol, Consumer<Stream> handshake) {
        Stream stream = null;
        try {
            stream = hop.open(ANSWER_TIMEOUT, protocol);
            handshake.accept(stream);
            return Optional.of(stream);
        } catch (PeerException noRoute) {
            host.incrementCounter("tunnel-no-route");
            if (stream != null) {
                stream.reset();
            }
            return Optional.empty();
        }
    }

    private static void copy(byte[] prefix, Stream from, Stream to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.write(prefix);
            for (int count = from.read(buffer, 0, buffer.length);
                    count >= 0;
                    count = from.read(buffer, 0, buffer.length)) {
                to.write(buffer, 0, count);
            }
            to.closeWrite();
        } catch (PeerException broken) {
            // The resets report it to both ends.
            from.reset();
            to.reset();
        }
    }
}
