package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.reach.RelayAdmission.ip;

import dev.starling.config.CircuitLimit;
import dev.starling.config.Refusal;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.FairRate;
import dev.starling.internal.host.libp2p.identify.AddressSelection;
import dev.starling.internal.host.liveness.ReturnNotices;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.ServiceMonitor;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.relay.RelayBook;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.internal.libp2p.relay.RelayTalk;
import dev.starling.internal.libp2p.relay.Reservation;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A circuit relay v2 server, which forwards connections to peers that cannot be dialed directly. Add it to a peer that
 * has a public address, and give that address to other peers as a bootstrap address.
 *
 * <pre>{@code
 * Peer relay = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001")
 *         .protocol(new RelayService(RelayLimits.DEFAULT)));
 * }</pre>
 *
 * <p>Relayed connections are encrypted end to end. The relay also answers STUN on two UDP ports and reports observed
 * addresses, which helps its clients to connect directly.
 *
 * <p>An instance belongs to one peer and is thread-safe. The host calls the methods of {@link HostProtocol}.
 */
public final class RelayService implements HostProtocol {
    private static final long CLOSE_TIMEOUT_NS = 5 * SECOND;
    /**
     * The connection manager weight of a client with a reservation, as in go-libp2p. Its connection is trimmed after
     * others, but is not protected.
     */
    private static final int WEIGHT = 10;

    private static final int RESERVATION_ADDRESSES_MAX = 32;
    /** The rest of a response is for the voucher and the fields' headers. */
    private static final int RESERVATION_ADDRESS_BYTES_MAX = RelayCodec.MESSAGE_BYTES_MAX - 512;

    private static final String TAG = "reserved";
    private static final String RESERVATION = "reservation";
    private static final String CIRCUIT = "circuit";

    private volatile RelayLimits limits;
    private volatile ServicePolicy policy = ServicePolicy.OPEN;
    private volatile Consumer<? super Duration> circuitListener = duration -> {};
    private final ServiceMonitor monitor = new ServiceMonitor("relay");
    private final FairRate totalRate = new FairRate(() -> policy.totalBytesPerSecond(), 0);
    /** Accessed on the host's event loop. */
    private final RelayBook book;

    private final Map<PeerId, FairRate> rateLimiters = new ConcurrentHashMap<>();
    private final Set<Circuit> carried = ConcurrentHashMap.newKeySet();
    /** The circuits by destination peer. Accessed on the host's event loop. */
    private final Map<PeerId, List<Circuit>> circuitsByDestination = new HashMap<>();

    private final ClientConnections clients = new ClientConnections(this::host);
    private final RelayAdmission admission;
    private final ReturnNotices returns;
    private final RelayAddressReflector reflector;
    private volatile @Nullable ProtocolHost host;

    /**
     * Creates a relay that answers STUN on two free UDP ports.
     *
     * @param limits the limits for reservations, circuits and bandwidth
     */
    public RelayService(RelayLimits limits) {
        this(limits, List.of());
    }

    /**
     * Creates a relay that refers its clients to a separate STUN server on the same host.
     *
     * @param limits the limits for reservations, circuits and bandwidth
     * @param stunPorts the two UDP ports of that server, or an empty list to answer STUN on two free ports
     */
    public RelayService(RelayLimits limits, List<Integer> stunPorts) {
        this.limits = limits;
        book = new RelayBook(limits);
        admission = new RelayAdmission(book, this::host, peer -> disconnect(peer, "evicted", "the relay is full"));
        returns = new ReturnNotices(book, clients::preferred);
        reflector = new RelayAddressReflector(
                (one, other) -> carried.stream().anyMatch(circuit -> circuit.joins(one, other)), stunPorts);
    }

    /**
     * Replaces the limits and the policy, before or while the relay runs. Does not block.
     *
     * <p>The allow-list decides which peers get a reservation. Every peer may connect to a peer that has one. A peer
     * that the new list excludes loses its reservation and the circuits that lead to it. Reservations and circuits
     * beyond the new limits remain until they end.
     */
    public void configure(RelayLimits limits, ServicePolicy policy) {
        this.limits = limits;
        this.policy = policy;
        ProtocolHost present = host;
        if (present != null) {
            present.eventLoop().execute(this::revokeExcluded);
        }
    }

    /** Passes each refusal to a listener instead of logging it. The listener runs on an event loop and must not block. */
    public void onRefusal(Consumer<? super Refusal> listener) {
        monitor.onRefusal(listener);
    }

    /** Sets the listener for the duration of each circuit that has ended. It runs on an event loop and must not block. */
    public void onCircuitClosed(Consumer<? super Duration> listener) {
        circuitListener = listener;
    }

    /**
     * Returns the counters {@code reservations.opened} and {@code .renewed}, {@code circuits.opened} and
     * {@code .closed}, {@code responses.reservation.STATUS}, {@code responses.circuit.STATUS}, {@code refused.REASON}
     * and {@code bytes}, and the gauges {@code reservations} and {@code circuits}. A missing name is zero. Call this on
     * the host's event loop.
     */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = monitor.counters();
        all.put("reservations", (long) book.reservations(host().eventLoop().nowNs()));
        all.put("circuits", (long) book.circuits());
        return all;
    }

    /** Ends the reservations and circuits of the peers that the allow-list excludes. Runs on the host's event loop. */
    private void revokeExcluded() {
        long nowNs = host().eventLoop().nowNs();
        Set<PeerId> allowed = new HashSet<>();
        List<HostConnection> direct =
                host().connections().stream().filter(one -> !one.relayed()).toList();
        direct.stream().filter(this::isAllowed).forEach(one -> allowed.add(one.remote()));
        for (HostConnection connection : direct) {
            PeerId peer = connection.remote();
            if (allowed.contains(peer)) {
                continue;
            }
            if (book.reserved(peer, nowNs)) {
                monitor.refused(RESERVATION, Refusal.REVOKED, ip(connection), Optional.of(peer));
                disconnect(peer, "revoked", "the relay no longer allows this peer");
            }
            circuitsByDestination.getOrDefault(peer, List.of()).forEach(circuit -> circuit.hop.reset());
        }
    }

    /** The protocol cannot cancel a reservation. The peer learns of its loss only by a disconnection. */
    private void disconnect(PeerId peer, String code, String reason) {
        book.gone(peer, host().eventLoop().nowNs());
        host().tagPeer(peer, TAG, 0);
        clients.all(peer).forEach(one -> one.loop().execute(() -> one.abort(code, reason)));
    }

    private boolean isAllowed(HostConnection connection) {
        return policy.allowed().allows(connection.remote(), ip(connection));
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException(
                    "the relay has not been added to a host yet; add it to a peer before using it");
        }
        return present;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                RelayCodec.HOP.protocol(),
                from -> new StreamUse<>(RelayTalk.answering(RelayCodec.HOP), new HopStream(from)),
                ReturnNotices.PROTOCOL,
                from -> returns.serve(host().eventLoop(), from),
                PathSignallingStream.WITNESS,
                reflector::serveStream);
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        reflector.begin(given);
    }

    @Override
    public void end() {
        reflector.end();
    }

    @Override
    public void opened(HostConnection connection) {
        clients.onOpened(connection);
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        reflector.recordListenAddresses(
                connection.remote(), identified.message().listenAddresses());
    }

    @Override
    public void disconnected(PeerId peer) {
        reflector.disconnected(peer);
        rateLimiters.remove(peer);
        clients.onDisconnected(peer);
        host().tagPeer(peer, TAG, 0);
        admission.onDisconnected(peer);
    }

    private CircuitEnd.Meter meter(HostConnection connection) {
        FairRate ownRate = rateLimiters.computeIfAbsent(
                connection.remote(), peer -> new FairRate(() -> limits.bytesPerSecond(), 0));
        return new CircuitEnd.Meter(ownRate, totalRate, bytes -> monitor.add("bytes", bytes));
    }

    /** The HOP stream of a client that requests a reservation or a circuit. */
    private final class HopStream extends CircuitEnd {
        private volatile @Nullable Circuit circuit;
        private volatile @Nullable StopStream stop;
        /** Guarded by this. */
        private boolean answered;

        private volatile String request = CIRCUIT;

        HopStream(HostConnection connection) {
            super(connection, meter(connection));
        }

        @Override
        void onMessage(OpenedStream open, RelayMessage message) {
            request = message.kind() == RelayMessage.Kind.RESERVE ? RESERVATION : CIRCUIT;
            if (connection.relayed()) {
                // Relaying over a relayed connection would let an attacker chain a circuit through all relays.
                refuse(open, RelayStatus.PERMISSION_DENIED);
                return;
            }
            switch (message.kind()) {
                case RESERVE -> host().eventLoop().execute(this::reserve);
                case CONNECT ->
                    message.peer().ifPresent(wanted -> host().eventLoop().execute(() -> connect(wanted)));
                case STATUS -> refuse(open, RelayStatus.UNEXPECTED_MESSAGE);
            }
        }

        private void refuse(OpenedStream open, RelayStatus status) {
            host().incrementCounter("relay-" + status.code());
            monitor.add("responses." + request + "." + status.code(), 1);
            boolean unlisted = status == RelayStatus.PERMISSION_DENIED && !connection.relayed();
            monitor.refused(
                    request,
                    unlisted ? Refusal.NOT_ALLOWED : status.code(),
                    ip(connection),
                    Optional.of(connection.remote()));
            writeControl(open, RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(status, CircuitLimit.NONE)));
            answered(open);
        }

        /** Finishes the stream after the response, and resets it if the client does not close it in time. */
        private void answered(OpenedStream open) {
            open.finish();
            LinkLoop loop = connection.loop();
            loop.timer(() -> run(OpenedStream::reset)).at(loop.nowNs() + CLOSE_TIMEOUT_NS);
        }

        private void refuse(RelayStatus status) {
            run(open -> refuse(open, status));
        }

        /** Handles a reservation request. Runs on the host's event loop. */
        private void reserve() {
            LinkLoop home = host().eventLoop();
            boolean renews = book.reserved(connection.remote(), home.nowNs());
            RelayStatus status =
                    isAllowed(connection) ? admission.reserve(connection, limits) : RelayStatus.PERMISSION_DENIED;
            if (status != RelayStatus.OK) {
                refuse(status);
                return;
            }
            host().incrementCounter("relay-reserved");
            monitor.add("responses.reservation.ok", 1);
            monitor.add(renews ? "reservations.renewed" : "reservations.opened", 1);
            monitor.debug(() -> (renews ? "renewed the" : "granted a") + " reservation for " + connection.remote());
            clients.onReserved(connection);
            returns.onReturn(connection.remote());
            circuitsByDestination
                    .getOrDefault(connection.remote(), List.of())
                    .forEach(one -> one.hop.openStopStream(one));
            // Trimming this connection would make the client unreachable, so it is trimmed late.
            host().tagPeer(connection.remote(), TAG, WEIGHT);
            PeerId self = host().identity().peerId();
            List<Multiaddr> own = host().addressesFor(connection.remoteAddress()).stream()
                    .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                    .map(address -> address.withPeerId(self))
                    .toList();
            // rust-libp2p rejects a reservation that lists no address.
            List<Multiaddr> named = own.isEmpty()
                    ? List.of(Multiaddr.of(self))
                    : AddressSelection.fit(own, RESERVATION_ADDRESSES_MAX, RESERVATION_ADDRESS_BYTES_MAX);
            RelayMessage granted = RelayMessage.granted(
                    Reservation.granted(
                            host().identity(),
                            connection.remote(),
                            home.epochMs() / 1000 + limits.reservationSeconds(),
                            named),
                    limits.circuit());
            run(open -> {
                writeControl(open, RelayTalk.framed(RelayCodec.HOP, granted));
                answered(open);
            });
        }

        /** Handles a circuit request. Runs on the host's event loop. */
        private void connect(PeerId wanted) {
            RelayStatus status = InternalHost.of(host()).inFlight().isDraining()
                    ? RelayStatus.RESOURCE_LIMIT_EXCEEDED
                    : admission.open(connection, wanted, limits);
            if (status != RelayStatus.OK) {
                refuse(status);
                return;
            }
            Circuit begun = new Circuit(this, wanted);
            circuitsByDestination
                    .computeIfAbsent(wanted, first -> new ArrayList<>())
                    .add(begun);
            admission.add(begun);
            circuit = begun;
            if (hasEnded()) {
                begun.release();
                return;
            }
            if (!openStopStream(begun)) {
                begun.release();
                refuse(RelayStatus.NO_RESERVATION);
            }
        }

        /**
         * Opens the STOP stream to the destination. It is opened again if there was no response and the destination has
         * reconnected since, for example after a router restart. Runs on the host's event loop.
         *
         * @return whether there was a suitable connection
         */
        private synchronized boolean openStopStream(Circuit wanted) {
            StopStream before = stop;
            HostConnection to =
                    answered || hasEnded() ? null : clients.preferred(wanted.to).orElse(null);
            if (to == null || (before != null && to.equals(before.connection))) {
                return false;
            }
            StopStream other = new StopStream(to, this, wanted);
            stop = other;
            if (before != null) {
                host().incrementCounter("relay-called-again");
                before.reset();
            }
            RelayTalk calling = RelayTalk.asking(
                    RelayCodec.STOP,
                    RelayMessage.connect(
                            connection.remote(), limits.circuit(), reflector.observedAddresses(connection.remote())));
            to.loop().execute(() -> to.open(List.of(RelayCodec.STOP.protocol()), new StreamUse<>(calling, other)));
            return true;
        }

        /**
         * Returns whether this is the latest STOP stream, and if so prevents further ones. May be called from any
         * thread.
         */
        private synchronized boolean isAnsweredBy(StopStream one) {
            boolean last = one.equals(stop);
            answered |= last;
            return last;
        }

        /** Retries or refuses the circuit after a STOP stream has failed. Runs on the host's event loop. */
        private void unanswered(StopStream one, String code) {
            if (one.equals(stop) && !openStopStream(one.circuit) && isAnsweredBy(one)) {
                host().incrementCounter(code);
                refuse(RelayStatus.CONNECTION_FAILED);
                one.circuit.release();
            }
        }

        @Override
        void onEnded(String code) {
            StopStream other = stop;
            if (other != null && !code.equals(StreamUse.DONE)) {
                other.reset();
            }
            Circuit carried = circuit;
            if (carried != null) {
                carried.release();
            }
        }
    }

    /** The STOP stream to the destination of a circuit. */
    private final class StopStream extends CircuitEnd {
        private final HopStream hop;
        private final Circuit circuit;
        private boolean agreed;

        StopStream(HostConnection connection, HopStream hop, Circuit circuit) {
            super(connection, meter(connection));
            this.hop = hop;
            this.circuit = circuit;
        }

        @Override
        void onMessage(OpenedStream open, RelayMessage message) {
            agreed = hop.isAnsweredBy(this);
            if (!agreed || hop.hasEnded()) {
                open.reset();
                return;
            }
            host().incrementCounter("relay-connected");
            circuit.connected(connection.loop().nowNs());
            long bytes = limits.circuit().bytes();
            hop.run(to -> {
                hop.writeControl(
                        to, RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(RelayStatus.OK, limits.circuit())));
                hop.forwardTo(this, bytes);
                forwardTo(hop, bytes);
            });
            circuit.startTimeLimit(hop, this);
        }

        @Override
        void onEnded(String code) {
            if (agreed) {
                circuit.release();
            } else {
                host().eventLoop().execute(() -> hop.unanswered(this, code));
            }
        }
    }

    /** The accounting state of one circuit. */
    private final class Circuit implements RelayAdmission.Carried {
        private static final long RELEASED = Long.MIN_VALUE;

        private final HopStream hop;
        private final PeerId from;
        private final PeerId to;
        private final AtomicBoolean over = new AtomicBoolean();
        private final InFlight.Work work;
        private volatile LinkLoop.@Nullable Timer limit;
        /** The time at which the destination accepted. {@link #release} sets it to {@code RELEASED}. */
        private final AtomicLong connectedNs = new AtomicLong(Env.NEVER);

        Circuit(HopStream hop, PeerId to) {
            this.hop = hop;
            from = hop.connection.remote();
            this.to = to;
            carried.add(this);
            InFlight all = InternalHost.of(host()).inFlight();
            work = all.begin(new CutOff(RelayCodec.HOP.protocol(), Optional.of(from), false), hop::reset)
                    .idleWhile(() -> all.drainsWith(from) || all.drainsWith(to) || isIdle());
        }

        @Override
        public HostConnection caller() {
            return hop.connection;
        }

        @Override
        public PeerId to() {
            return to;
        }

        @Override
        public boolean isIdle() {
            return hop.isIdleWith(hop.stop);
        }

        @Override
        public boolean isOrphaned() {
            StopStream stop = hop.stop;
            return stop != null && clients.isReplaced(stop.connection);
        }

        @Override
        public void reset() {
            hop.reset();
        }

        void connected(long nowNs) {
            if (connectedNs.compareAndSet(Env.NEVER, nowNs)) {
                monitor.add("responses.circuit.ok", 1);
                monitor.add("circuits.opened", 1);
                monitor.debug(() -> "opened a circuit from " + from + " to " + to);
            }
        }

        private void reportClosed() {
            long sinceNs = connectedNs.getAndSet(RELEASED);
            if (sinceNs != Env.NEVER) {
                Duration duration = Duration.ofNanos(host().eventLoop().nowNs() - sinceNs);
                monitor.add("circuits.closed", 1);
                monitor.debug(() ->
                        "closed the circuit from " + from + " to " + to + " after " + duration.toMillis() + " ms");
                circuitListener.accept(duration);
            }
        }

        boolean joins(PeerId one, PeerId other) {
            return (from.equals(one) && to.equals(other)) || (from.equals(other) && to.equals(one));
        }

        void startTimeLimit(CircuitEnd one, CircuitEnd other) {
            long seconds = limits.circuit().seconds();
            if (seconds == 0) {
                return;
            }
            LinkLoop home = host().eventLoop();
            home.execute(() -> {
                LinkLoop.Timer timer = home.timer(() -> {
                    host().incrementCounter("relay-time-over");
                    one.reset();
                    other.reset();
                });
                limit = timer;
                timer.at(over.get() ? Env.NEVER : home.nowNs() + seconds * SECOND);
            });
        }

        /** Releases the circuit when one of its ends has closed or could not be opened. The other end follows. */
        void release() {
            if (over.compareAndSet(false, true)) {
                carried.remove(this);
                work.close();
                reportClosed();
                host().eventLoop().execute(() -> {
                    LinkLoop.Timer timer = limit;
                    if (timer != null) {
                        timer.at(Env.NEVER);
                    }
                    circuitsByDestination.computeIfPresent(
                            to, (same, all) -> all.remove(this) && all.isEmpty() ? null : all);
                    admission.remove(this);
                });
            }
        }
    }
}
