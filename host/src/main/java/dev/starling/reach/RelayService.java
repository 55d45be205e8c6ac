package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathTalk;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.relay.CircuitLimit;
import dev.starling.relay.RelayBook;
import dev.starling.relay.RelayCodec;
import dev.starling.relay.RelayLimits;
import dev.starling.relay.RelayMessage;
import dev.starling.relay.RelayStatus;
import dev.starling.relay.RelayTalk;
import dev.starling.relay.Reservation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Carries connections to peers whom nobody can dial (circuit relay v2): for whoever runs a public peer and lends it to others.
 *
 * {@snippet :
 * Peer relay = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001")
 *         .protocol(new RelayService(RelayLimits.DEFAULT)));
 * }
 */
public final class RelayService implements HostProtocol {
    private static final long SECOND = 1_000_000_000L;
    private static final long ANSWERED_NS = 5 * SECOND;
    /** As go weighs them: such a connection goes after others, and goes. */
    private static final int WEIGHT = 10;

    /** js-libp2p dials back in its own name (AutoNAT), and closes that connection when it has said a number. */
    private static final long VISIT_NS = 5 * SECOND;

    private static final String TAG = "reserved";

    private final RelayLimits limits;
    /** On the home loop. */
    private final RelayBook book;

    private final Map<PeerId, Pace> paces = new ConcurrentHashMap<>();
    private final Set<Circuit> carried = ConcurrentHashMap.newKeySet();
    /** The same by whom they lead to. On the home loop. */
    private final Map<PeerId, List<Circuit>> calls = new HashMap<>();
    /** Of each peer the number of its youngest connection that is no such visit: it has lasted, or asked for a place. On the home loop. */
    private final Map<PeerId, Long> staying = new HashMap<>();

    private final Witness witness;
    private volatile @Nullable ProtocolHost host;

    /** One that gives away so much. */
    public RelayService(RelayLimits limits) {
        this(limits, List.of());
    }

    /**
     * One beside a STUN server, by which those who are connected over the relay find a direct way; without one it answers STUN itself, at any
     * two ports that are free.
     *
     * @param stunPorts two ports of UDP at which the address of this host answers
     */
    public RelayService(RelayLimits limits, List<Integer> stunPorts) {
        this.limits = limits;
        book = new RelayBook(limits);
        witness =
                new Witness((one, other) -> carried.stream().anyMatch(circuit -> circuit.joins(one, other)), stunPorts);
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("the relay has joined no host yet");
        }
        return present;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                RelayCodec.HOP.protocol(),
                from -> new StreamUse<>(RelayTalk.answering(RelayCodec.HOP), new Asker(from)),
                PathTalk.WITNESS,
                witness::asked);
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        witness.begin(given);
    }

    @Override
    public void end() {
        witness.end();
    }

    @Override
    public void opened(HostConnection connection) {
        LinkLoop home = host().home();
        home.execute(() -> home.timer(() -> stays(connection)).at(home.nowNs() + VISIT_NS));
    }

    private void stays(HostConnection connection) {
        if (connection.isOpen() && !connection.relayed()) {
            staying.merge(connection.remote(), connection.number(), Math::max);
        }
    }

    /** The youngest that is there to stay: whoever has come again may have lost the way by which he came before. */
    private Optional<HostConnection> wayTo(PeerId peer) {
        return host().connections().stream()
                .filter(one -> one.remote().equals(peer) && !one.relayed() && one.isOpen())
                .max(Comparator.comparing((HostConnection one) ->
                                one.outbound() || one.number() <= staying.getOrDefault(peer, -1L))
                        .thenComparingLong(HostConnection::number));
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        witness.listens(connection.remote(), said.message().listenAddresses());
    }

    @Override
    public void disconnected(PeerId peer) {
        witness.gone(peer);
        paces.remove(peer);
        staying.remove(peer);
        host().prefer(peer, TAG, 0);
        book.gone(peer, host().home().nowNs());
    }

    private @Nullable Pace pace(HostConnection connection) {
        return limits.bytesPerSecond() == 0
                ? null
                : paces.computeIfAbsent(
                        connection.remote(),
                        peer -> new Pace(
                                limits.bytesPerSecond(), connection.loop().nowNs()));
    }

    private static Optional<IpAddress> ip(HostConnection connection) {
        return connection.remoteAddress().endpoint().map(Endpoint::ip);
    }

    /** Whoever wants something of the relay. */
    private final class Asker extends CircuitEnd {
        private volatile @Nullable Circuit circuit;
        private volatile @Nullable Called called;
        /** Guarded by this. */
        private boolean answered;

        Asker(HostConnection connection) {
            super(connection, pace(connection));
        }

        @Override
        void said(OpenedStream open, RelayMessage message) {
            if (connection.relayed()) {
                // A relay behind a relay would let anybody spin a thread through all of them.
                refuse(open, RelayStatus.PERMISSION_DENIED);
                return;
            }
            switch (message.kind()) {
                case RESERVE -> host().home().execute(this::reserve);
                case CONNECT -> message.peer().ifPresent(wanted -> host().home().execute(() -> connect(wanted)));
                case STATUS -> refuse(open, RelayStatus.UNEXPECTED_MESSAGE);
            }
        }

        private void refuse(OpenedStream open, RelayStatus status) {
            host().count("relay-" + status.code());
            say(open, RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(status, CircuitLimit.NONE)));
            answered(open);
        }

        /** Whoever was answered and does not end the stream has it ended. */
        private void answered(OpenedStream open) {
            open.finish();
            LinkLoop loop = connection.loop();
            loop.timer(() -> run(OpenedStream::reset)).at(loop.nowNs() + ANSWERED_NS);
        }

        private void refuse(RelayStatus status) {
            run(open -> refuse(open, status));
        }

        /** On the home loop. */
        private void reserve() {
            LinkLoop home = host().home();
            RelayStatus status = book.reserve(connection.remote(), ip(connection), home.nowNs());
            if (status != RelayStatus.OK) {
                refuse(status);
                return;
            }
            host().count("relay-reserved");
            stays(connection);
            calls.getOrDefault(connection.remote(), List.of()).forEach(one -> one.asker.call(one));
            // Whoever is reached by way of us is cut off when there are too many connections and this one goes.
            host().prefer(connection.remote(), TAG, WEIGHT);
            PeerId self = host().identity().peerId();
            List<Multiaddr> own = host().addressesFor(connection.remoteAddress()).stream()
                    .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                    .map(address -> address.withPeerId(self))
                    .toList();
            // rust-libp2p takes no place at a relay that names no address.
            List<Multiaddr> named = own.isEmpty() ? List.of(Multiaddr.parse("/p2p/" + self)) : own;
            RelayMessage granted = RelayMessage.granted(
                    Reservation.granted(
                            host().identity(),
                            connection.remote(),
                            home.epochMs() / 1000 + limits.reservationSeconds(),
                            named),
                    limits.circuit());
            run(open -> {
                say(open, RelayTalk.framed(RelayCodec.HOP, granted));
                answered(open);
            });
        }

        /** On the home loop. */
        private void connect(PeerId wanted) {
            LinkLoop home = host().home();
            RelayStatus status = book.open(connection.remote(), ip(connection), wanted, home.nowNs());
            if (status != RelayStatus.OK) {
                refuse(status);
                return;
            }
            Circuit begun = new Circuit(this, wanted);
            calls.computeIfAbsent(wanted, first -> new ArrayList<>()).add(begun);
            circuit = begun;
            if (isOver()) {
                begun.endOver();
                return;
            }
            if (!call(begun)) {
                begun.endOver();
                refuse(RelayStatus.NO_RESERVATION);
            }
        }

        /**
         * Calls; again where nobody has answered and the called has come anew since, as after his router's restart. On the home loop.
         *
         * @return whether there was such a connection
         */
        private synchronized boolean call(Circuit wanted) {
            Called before = called;
            HostConnection to = answered || isOver() ? null : wayTo(wanted.to).orElse(null);
            if (to == null || (before != null && to.number() <= before.connection.number())) {
                return false;
            }
            Called other = new Called(to, this, wanted);
            called = other;
            if (before != null) {
                host().count("relay-called-again");
                before.reset();
            }
            RelayTalk calling = RelayTalk.asking(
                    RelayCodec.STOP,
                    RelayMessage.connect(connection.remote(), limits.circuit(), witness.ways(connection.remote())));
            to.loop().execute(() -> to.open(List.of(RelayCodec.STOP.protocol()), new StreamUse<>(calling, other)));
            return true;
        }

        /** Whether this is the call that counts; no other follows it then. From any thread. */
        private synchronized boolean isAnsweredBy(Called one) {
            boolean last = one.equals(called);
            answered |= last;
            return last;
        }

        /** On the home loop. */
        private void unanswered(Called one, String code) {
            if (one.equals(called) && !call(one.circuit) && isAnsweredBy(one)) {
                host().count(code);
                refuse(RelayStatus.CONNECTION_FAILED);
                one.circuit.endOver();
            }
        }

        @Override
        void over(String code) {
            Called other = called;
            if (other != null && !code.equals(StreamUse.DONE)) {
                other.reset();
            }
            Circuit carried = circuit;
            if (carried != null) {
                carried.endOver();
            }
        }
    }

    /** Whoever is called for somebody. */
    private final class Called extends CircuitEnd {
        private final Asker asker;
        private final Circuit circuit;
        private boolean agreed;

        Called(HostConnection connection, Asker asker, Circuit circuit) {
            super(connection, pace(connection));
            this.asker = asker;
            this.circuit = circuit;
        }

        @Override
        void said(OpenedStream open, RelayMessage message) {
            agreed = asker.isAnsweredBy(this);
            if (!agreed || asker.isOver()) {
                open.reset();
                return;
            }
            host().count("relay-connected");
            long bytes = limits.circuit().bytes();
            asker.run(to -> {
                asker.say(to, RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(RelayStatus.OK, limits.circuit())));
                asker.joins(this, bytes);
                joins(asker, bytes);
            });
            circuit.carries(asker, this);
        }

        @Override
        void over(String code) {
            if (agreed) {
                circuit.endOver();
            } else {
                host().home().execute(() -> asker.unanswered(this, code));
            }
        }
    }

    /** A connection that is carried, for those who count. */
    private final class Circuit {
        private final Asker asker;
        private final PeerId from;
        private final PeerId to;
        private final AtomicBoolean over = new AtomicBoolean();
        private volatile LinkLoop.@Nullable Timer limit;

        Circuit(Asker asker, PeerId to) {
            this.asker = asker;
            from = asker.connection.remote();
            this.to = to;
            carried.add(this);
        }

        boolean joins(PeerId one, PeerId other) {
            return (from.equals(one) && to.equals(other)) || (from.equals(other) && to.equals(one));
        }

        void carries(CircuitEnd one, CircuitEnd other) {
            long seconds = limits.circuit().seconds();
            if (seconds == 0) {
                return;
            }
            LinkLoop home = host().home();
            home.execute(() -> {
                LinkLoop.Timer timer = home.timer(() -> {
                    host().count("relay-time-over");
                    one.reset();
                    other.reset();
                });
                limit = timer;
                timer.at(over.get() ? Env.NEVER : home.nowNs() + seconds * SECOND);
            });
        }

        /** One of the two has ended, or never came to be; the other follows. */
        void endOver() {
            if (over.compareAndSet(false, true)) {
                carried.remove(this);
                host().home().execute(() -> {
                    LinkLoop.Timer timer = limit;
                    if (timer != null) {
                        timer.at(Env.NEVER);
                    }
                    calls.computeIfPresent(to, (same, all) -> all.remove(this) && all.isEmpty() ? null : all);
                    book.closed(from, to);
                });
            }
        }
    }
}
