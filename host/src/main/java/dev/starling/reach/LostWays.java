package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathTalk;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.relay.RelayCodec;
import dev.starling.tables.TokenBucket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Connections whose way has gone: mappings die, routers restart, laptops come into other networks, and nobody says so. Where there is a reason for
 * doubt the other side is asked ({@link Doubt}), another connection is looked for beside the first, and the first ends only when it is proven
 * that its way is gone, and not that somebody is busy. On the home loop, except where it says otherwise.
 */
final class LostWays implements HostProtocol {
    /** One of the {@link Doubt.Word}s, and the answer. */
    static final String PROTOCOL = "/starling/pulse/1.0.0";

    private static final int DOUBTS_MAX = 64;
    /** With one peer at a time. */
    private static final int SEARCHES_MAX = 2;

    /** With one peer: many more, and the swarm would give up those in use. */
    private static final int CONNECTIONS_MAX = 4;

    private static final int SEARCHES_AT_ONCE = 4;
    private static final long SEARCH_EVERY_NS = 5_000_000_000L;
    private static final long MOVED_NS = 10_000_000_000L;
    private static final long ROUNDS_APART_NS = 5_000_000_000L;
    /** Enough for a loop to look at its sockets between two tasks. */
    static final long ROUND_NS = 5_000_000L;

    final Answers answers = new Answers();

    private volatile @Nullable ProtocolHost host;
    /** By the connection's number. Each ends with the question that it has asked, at the latest with the connection. */
    private final Map<Long, Doubt> doubts = new LinkedHashMap<>();

    private DatagramDriver.@Nullable Watch watch;
    /** Of the last look; by the thread that looks. */
    private @Nullable List<LocalNetwork> networks;

    private final Map<PeerId, Integer> searches = new HashMap<>();
    /** Many that fall silent while our own way stands are busy, and further connections would make them busier. */
    private final TokenBucket budget = new TokenBucket(1, SEARCH_EVERY_NS, SEARCHES_AT_ONCE);
    /** Until then our own way counts as changed, and searches are not counted. */
    private long movedUntilNs = Long.MIN_VALUE;
    /** From when on all connections may be asked again. */
    private long nextRoundNs = Long.MIN_VALUE;

    /** Whether there is a connection with a peer that goes over no relay, and whose way is not in doubt. From any thread. */
    static boolean isDirect(ProtocolHost host, PeerId peer) {
        return host.connections().stream()
                .anyMatch(one -> one.remote().equals(peer)
                        && !one.relayed()
                        && one.isOpen()
                        && !one.traffic().isSilent());
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        watch = given.datagrams().networks(this::look);
    }

    /** On a thread of the world. */
    private void look(List<LocalNetwork> now) {
        List<LocalNetwork> before = networks;
        networks = now;
        ProtocolHost present = host;
        if (present != null && before != null && !now.equals(before)) {
            present.home().execute(this::moved);
        }
    }

    /** This machine is in other networks, or its router has another address: every connection is in doubt. */
    void moved() {
        ProtocolHost present = host;
        if (present != null) {
            movedUntilNs = present.home().nowNs() + MOVED_NS;
            present.connections().forEach(this::doubt);
        }
    }

    @Override
    public void end() {
        DatagramDriver.Watch looking = watch;
        if (looking != null) {
            looking.close();
        }
        List.copyOf(doubts.values()).forEach(Doubt::end);
        host = null;
    }

    // ---- reasons

    /** On the connection's loop. */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost present = host;
        if (present == null) {
            return;
        }
        if (isThroughRouter(connection)) {
            connection.traffic().watch(() -> present.home().execute(() -> quiet(present, connection)));
        }
        present.home().execute(() -> cameAgain(present, connection));
    }

    /** Who has not said yet what it speaks cannot be asked; whether it is our own way that has gone, the relays tell. */
    private void quiet(ProtocolHost present, HostConnection connection) {
        if (connection.identified().isDone()) {
            doubt(connection);
        } else {
            present.connections().stream()
                    .filter(one -> relays(one) && isThroughRouter(one))
                    .forEach(this::doubt);
        }
    }

    /** How long an answer takes is better known before one is missed. */
    @Override
    public void identified(HostConnection connection, Identified said) {
        if (isThroughRouter(connection) && !connection.traffic().isMeasured()) {
            doubt(connection);
        }
        found(connection);
    }

    private static boolean isThroughRouter(HostConnection connection) {
        return connection.relayed()
                || (connection
                                .localAddress()
                                .endpoint()
                                .map(Endpoint::ip)
                                .filter(IpAddress::isPrivate)
                                .isPresent()
                        && SeenAddresses.isPublic(connection.remoteAddress()));
    }

    /** Whoever comes again, from elsewhere or over a relay, may have lost the way by which he came before. */
    private void cameAgain(ProtocolHost present, HostConnection connection) {
        for (HostConnection older : present.connections()) {
            if (older.number() == connection.number() || !older.remote().equals(connection.remote())) {
                continue;
            }
            Doubt doubt = doubts.get(older.number());
            if (doubt != null) {
                doubt.beside(connection);
            } else if (!older.relayed()
                    && (connection.relayed() ? !connection.outbound() : !isSameHost(older, connection))) {
                doubt(older);
            }
        }
    }

    private static boolean isSameHost(HostConnection one, HostConnection other) {
        return one.remoteAddress()
                .endpoint()
                .map(Endpoint::ip)
                .equals(other.remoteAddress().endpoint().map(Endpoint::ip));
    }

    /** Asks whether a connection still leads anywhere. */
    private void doubt(HostConnection connection) {
        ProtocolHost present = host;
        Doubt before = doubts.get(connection.number());
        if (before != null) {
            before.again();
        } else if (present != null
                && connection.isOpen()
                && connection.speaks(PROTOCOL)
                && doubts.size() < DOUBTS_MAX) {
            Doubt doubt = new Doubt(this, present, connection);
            doubts.put(connection.number(), doubt);
            doubt.begin();
        }
    }

    /** A connection stays silent: what has cut it may have cut others, those with relays first of all. What else leads there, does it? */
    void silent(Doubt doubt) {
        ProtocolHost present = host;
        if (present != null) {
            present.connections().stream()
                    .filter(one -> one.remote().equals(doubt.remote()) && one.isOpen())
                    .filter(one -> one.number() != doubt.number())
                    .forEach(doubt::beside);
            List<HostConnection> all = present.connections().stream()
                    .filter(LostWays::isThroughRouter)
                    .toList();
            List<HostConnection> relays = all.stream().filter(LostWays::relays).toList();
            relays.forEach(this::doubt);
            // While a relay answers it is not our own way that has gone.
            boolean own = relays.isEmpty() || relays.stream().anyMatch(one -> one.number() == doubt.number());
            long nowNs = present.home().nowNs();
            if (own && nowNs >= nextRoundNs) {
                nextRoundNs = nowNs + ROUNDS_APART_NS;
                all.forEach(this::doubt);
            }
        }
    }

    void over(HostConnection connection) {
        doubts.remove(connection.number());
    }

    /** Here a peer answers; if it relays, it may lead to others. */
    void found(HostConnection connection) {
        ProtocolHost present = host;
        if (present != null && relays(connection)) {
            if (doubts.values().stream()
                    .anyMatch(doubt -> doubt.isSilent() && doubt.remote().equals(connection.remote()))) {
                movedUntilNs = present.home().nowNs() + MOVED_NS;
            }
            List.copyOf(doubts.values()).forEach(Doubt::lookSoon);
        }
    }

    /** A direct way was given up, for whose sake no other was looked for when the peer called over a relay. */
    void lostDirect(PeerId peer) {
        ProtocolHost present = host;
        if (present != null) {
            present.connections().stream()
                    .filter(one -> one.remote().equals(peer) && one.relayed() && !one.outbound() && one.isOpen())
                    .max(Comparator.comparingLong(HostConnection::number))
                    .ifPresent(relayed -> {
                        present.joined(HolePuncher.class).ifPresent(puncher -> puncher.anew(relayed));
                        present.joined(Ways.class).ifPresent(ways -> ways.begin(relayed));
                    });
        }
    }

    /** The relay by which a connection goes, if we are connected with it. */
    Optional<HostConnection> relayOf(HostConnection connection) {
        ProtocolHost present = host;
        return present == null
                ? Optional.empty()
                : present.connections().stream()
                        .filter(one ->
                                !one.relayed() && one.isOpen() && !one.traffic().isSilent())
                        .filter(one -> RelayClient.isBy(one.remote(), connection.remoteAddress()))
                        .findFirst();
    }

    static boolean relays(HostConnection connection) {
        return connection.speaks(RelayCodec.HOP.protocol()) && !connection.relayed() && connection.isOpen();
    }

    /** Whether one more connection with a peer may be looked for. */
    boolean beginsSearch(HostConnection silent) {
        PeerId peer = silent.remote();
        ProtocolHost present = host;
        int under = searches.getOrDefault(peer, 0);
        if (present == null
                || under >= SEARCHES_MAX
                || under
                                + present.connections().stream()
                                        .filter(one -> one.remote().equals(peer))
                                        .count()
                        >= CONNECTIONS_MAX) {
            return false;
        }
        long nowNs = present.home().nowNs();
        boolean counted = nowNs >= movedUntilNs
                && !relays(silent)
                && present.connections().stream().anyMatch(LostWays::relays);
        if (counted && !budget.take(1, nowNs)) {
            return false;
        }
        searches.put(peer, under + 1);
        return true;
    }

    void endsSearch(PeerId peer) {
        searches.computeIfPresent(peer, (id, count) -> count > 1 ? count - 1 : null);
    }

    /** Where a peer may be found that is silent where it was: at relays that are not in doubt themselves. */
    List<Multiaddr> waysTo(HostConnection silent) {
        ProtocolHost present = host;
        List<Multiaddr> all = new ArrayList<>();
        if (silent.outbound()) {
            all.add(silent.remoteAddress());
        }
        if (present != null) {
            present.connections().stream()
                    .filter(one -> relays(one) && !one.remote().equals(silent.remote()))
                    .filter(one -> !one.traffic().isSilent())
                    .map(relay -> RelayClient.circuit(relay).withPeerId(silent.remote()))
                    .forEach(all::add);
        }
        return all;
    }

    // ---- answers

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(PROTOCOL, connection -> new StreamUse<>(new PathTalk(), new Answering(connection)));
    }

    /** On the connection's loop. */
    private final class Answering implements StreamUse.Result<Boolean> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;
        private boolean asked;

        Answering(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream open) {
            stream = open;
        }

        @Override
        public void received(ByteBuffer question) {
            ProtocolHost present = host;
            if (asked || present == null) {
                return;
            }
            asked = true;
            if (!Doubt.Word.isAwake(question)) {
                // Not in here: what the stream itself has to say in answer to its beginning goes first.
                connection.loop().execute(() -> answer(Doubt.Word.THERE));
                return;
            }
            List<LinkLoop> all = present.connections().stream()
                    .map(HostConnection::loop)
                    .distinct()
                    .toList();
            AtomicInteger missing = new AtomicInteger(all.size() + 1);
            Runnable round = () -> {
                if (missing.decrementAndGet() == 0) {
                    connection.loop().execute(() -> answer(Doubt.Word.AWAKE));
                }
            };
            all.forEach(one -> afterRound(one, round));
            round.run();
        }

        private void answer(Doubt.Word word) {
            OpenedStream open = stream;
            if (open != null) {
                open.write(word.framed());
                open.finish();
            }
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
        }
    }

    /** Runs a task on a loop that has handed over what had come for it before. From any thread. */
    static void afterRound(LinkLoop loop, Runnable task) {
        loop.execute(() -> loop.timer(task).at(loop.nowNs() + ROUND_NS));
    }
}
