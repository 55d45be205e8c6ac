package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dcutr.PunchPlan;
import dev.starling.dcutr.PunchTalk;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peerstore.PeerBook;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces connections over relays by direct ones (DCUtR): both sides dial each other at the same moment, so that each router takes the
 * other side for an answer. On the home loop, except where it says otherwise.
 */
final class HolePuncher implements HostProtocol {
    /** In the field 97.6 % of the successes come at the first (arXiv 2510.27500). */
    private static final int ATTEMPTS = 3;

    private static final Duration DIRECT_WITHIN = Duration.ofSeconds(5);
    /** A public address that does not answer for so long has a firewall before it; it goes on being dialed. */
    private static final long ALONE_NS = 1_000_000_000L;

    private static final Duration PUNCHED_WITHIN = Duration.ofSeconds(6);
    private static final int ADDRESSES_MAX = 8;
    private static final int PORT_MIN = 1024;

    private final NamedPlaces places = new NamedPlaces();
    private final SeenAddresses seen;
    private final Paths paths;
    private volatile @Nullable ProtocolHost host;
    /** Peers with whom it is being tried, each with the latest connection over a relay: an earlier one may have lost its way. */
    private final Map<PeerId, Long> trying = new HashMap<>();

    private final PunchFailures again = new PunchFailures(/* soon= */ false);
    /** Those that we are dialing because they have asked us to: each once at a time. From any thread. */
    private final Set<PeerId> answering = ConcurrentHashMap.newKeySet();

    HolePuncher(SeenAddresses seen, Paths paths) {
        this.seen = seen;
        this.paths = paths;
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this has joined no host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(PunchTalk.PROTOCOL, this::asked);
    }

    /** Where others may find us: what we know, and what a single one has seen. */
    private List<Multiaddr> own() {
        List<Multiaddr> all = new ArrayList<>(seen.by(1));
        Stream.concat(host().addressesFor(RelayClient.ANYWHERE).stream(), seen.guessed().stream())
                .filter(SeenAddresses::isPublic)
                .filter(address -> !all.contains(address))
                .forEach(all::add);
        return all.size() > ADDRESSES_MAX ? all.subList(0, ADDRESSES_MAX) : all;
    }

    private volatile List<Multiaddr> offered = List.of();

    // ---- who has dialed over the relay

    /** On the connection's loop. */
    private StreamUse<?> asked(HostConnection connection) {
        PeerId peer = connection.remote();
        boolean welcome = connection.relayed() && connection.outbound();
        return new StreamUse<>(PunchTalk.answering(welcome ? offered : List.of()), new StreamUse.Result<PunchPlan>() {
            @Override
            public void ready(PunchPlan plan) {
                if (!welcome || !answering.add(peer)) {
                    return;
                }
                List<Multiaddr> to = toBeDialed(plan.addresses(), connection);
                if (to.isEmpty()) {
                    answering.remove(peer);
                } else {
                    host().home().execute(() -> paths.meets(peer, /* sprayed= */ false));
                    host().connectDirectly(peer, to, true, PUNCHED_WITHIN, new Told(peer));
                }
            }

            @Override
            public void ended(String code, String reason) {
                host().count(code.equals(StreamUse.DONE) ? "punch-answered" : code);
            }
        });
    }

    /**
     * A stranger's word leads to public addresses only, to no services of machines, and to one place of each family.
     *
     * @param by on which it was said
     */
    static List<Multiaddr> worthDialing(List<Multiaddr> told, HostConnection by) {
        Optional<IpAddress> teller =
                by.remoteAddress().endpoint().map(Endpoint::ip).or(() -> PeerBook.ANYBODY);
        Map<Boolean, IpAddress> places = new HashMap<>();
        return told.stream()
                .filter(SeenAddresses::isPublic)
                .filter(address -> PeerBook.acceptable(address, teller))
                .filter(address -> address.endpoint()
                        .filter(at -> at.port() >= PORT_MIN)
                        .filter(at ->
                                at.ip().equals(places.computeIfAbsent(at.ip().v4(), family -> at.ip())))
                        .isPresent())
                .distinct()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    /** From any thread. */
    private List<Multiaddr> toBeDialed(List<Multiaddr> told, HostConnection by) {
        List<Multiaddr> worth = worthDialing(told, by);
        List<Multiaddr> may = places.take(worth, by.loop().nowNs());
        if (may.size() < worth.size()) {
            host().count("punch-place-spared");
        }
        return may;
    }

    /** On the connection's loop. */
    @Override
    public void opened(HostConnection connection) {
        if (!connection.relayed()) {
            places.answered(connection.remoteAddress());
        }
    }

    private final class Told implements ProtocolHost.Answer {
        private final PeerId peer;

        Told(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void connected(HostConnection connection) {
            answering.remove(peer);
            paths.met(connection, /* sprayed= */ false);
            host().count("punch-dialed");
        }

        @Override
        public void failed(PeerException why) {
            answering.remove(peer);
            paths.meetsNot(peer);
            host().count("punch-dialed-failed");
        }
    }

    // ---- who was dialed over the relay

    @Override
    public void identified(HostConnection connection, Identified said) {
        offered = own();
        if (!connection.relayed()
                || connection.outbound()
                || trying.getOrDefault(connection.remote(), -1L) >= connection.number()) {
            return;
        }
        trying.put(connection.remote(), connection.number());
        List<Multiaddr> open =
                done(connection) ? List.of() : toBeDialed(said.message().listenAddresses(), connection);
        if (open.isEmpty()) {
            punch(connection, 1);
            return;
        }
        AtomicBoolean punching = new AtomicBoolean();
        Runnable otherwise = () -> {
            if (punching.compareAndSet(false, true)) {
                punch(connection, 1);
            }
        };
        LinkLoop home = host().home();
        home.timer(otherwise).at(home.nowNs() + ALONE_NS);
        host().connectDirectly(connection.remote(), open, false, DIRECT_WITHIN, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection direct) {
                if (punching.compareAndSet(false, true)) {
                    host().count("punch-not-needed");
                }
            }

            @Override
            public void failed(PeerException why) {
                otherwise.run();
            }
        });
    }

    /** The direct connection beside this one has gone. */
    void anew(HostConnection relayed) {
        punch(relayed, 1);
    }

    private boolean done(HostConnection connection) {
        return !connection.isOpen() || LostWays.isDirect(host(), connection.remote());
    }

    private void punch(HostConnection connection, int attempt) {
        if (trying.getOrDefault(connection.remote(), -1L) > connection.number()) {
            return;
        }
        if (attempt > ATTEMPTS || done(connection) || !connection.speaks(PunchTalk.PROTOCOL)) {
            // Each push of its identify would begin anew, so it counts as being tried until the peer has gone.
            paths.meetsNot(connection.remote());
            host().count(done(connection) ? "punch-done" : "punch-given-up");
            if (attempt > ATTEMPTS && !done(connection)) {
                LinkLoop home = host().home();
                home.timer(() -> punch(connection, 1)).at(home.nowNs() + again.failed(connection.remote()));
            }
            return;
        }
        PunchTalk talk = PunchTalk.starting(own());
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(PunchTalk.PROTOCOL), new StreamUse<>(talk, new Meeting(connection, attempt))));
    }

    /** One attempt; the stream lives on the connection's loop, what follows on the home loop. */
    private final class Meeting implements StreamUse.Result<PunchPlan> {
        private final HostConnection connection;
        private final int attempt;
        private boolean agreed;

        Meeting(HostConnection connection, int attempt) {
            this.connection = connection;
            this.attempt = attempt;
        }

        @Override
        public void ready(PunchPlan plan) {
            agreed = true;
            host().home().execute(() -> {
                LinkLoop home = host().home();
                home.timer(() -> meet(toBeDialed(plan.addresses(), connection))).at(home.nowNs() + plan.waitNs());
            });
        }

        private void meet(List<Multiaddr> addresses) {
            paths.meets(connection.remote(), /* sprayed= */ false);
            List<Dialing> dials = new ArrayList<>();
            for (Multiaddr address : addresses) {
                dials.add(host().meet(address, (code, reason) -> host().count("punch-" + code)));
            }
            LinkLoop home = host().home();
            home.timer(() -> {
                        dials.forEach(Dialing::cancel);
                        punch(connection, attempt + 1);
                    })
                    .at(home.nowNs() + (addresses.isEmpty() ? 0 : PUNCHED_WITHIN.toNanos()));
        }

        @Override
        public void ended(String code, String reason) {
            if (!agreed) {
                host().home().execute(() -> {
                    host().count(code);
                    trying.remove(connection.remote(), connection.number());
                });
            }
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        trying.remove(peer);
        again.forget(peer);
    }
}
