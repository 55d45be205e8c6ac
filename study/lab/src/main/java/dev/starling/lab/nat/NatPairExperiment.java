package dev.starling.lab.nat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Connection;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.PeerStatus;
import dev.starling.reach.Connectivity;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Measures how two peers, each behind a NAT of a given type, connect when they know only one or two public peers. */
public final class NatPairExperiment {
    static final List<String> TCP_AND_QUIC = List.of("/ip4/0.0.0.0/tcp/", "/ip4/0.0.0.0/udp/");

    private static final int RELAY_PORT = 9001;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration SETTLED = Duration.ofMillis(500);
    /** The size of a probe (docs/protocol/path.md). No other datagram is this short. */
    private static final int PROBE_BYTES = 22;

    private static final Duration BEGINNING = Duration.ofSeconds(60);
    /** Peers that have no direct path after this time count as relayed. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** The transport between the peers. */
    public enum Transport {
        /** libp2p over TCP, with relays and simultaneous open. */
        TCP,
        /** libp2p over TCP and QUIC, which adds UDP traversal of symmetric NATs. */
        QUIC,
        /** The Stream Relay Protocol over UDP. */
        SRP;

        /** Returns the name used in options. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of a run. Times are virtual and start at the dial; with SRP they start when the caller is opened,
     * because groups discover their members automatically.
     *
     * @param connected the time until the peers could communicate, or empty if they never could
     * @param direct the time until the path was direct, or empty if it stayed relayed
     * @param way the kind of path: {@code dialed}, {@code tcp-open}, {@code punched}, {@code sprayed} or
     *     {@code relayed}
     * @param probes the port probes that both sides sent until then; not counted for SRP
     */
    public record Result(Optional<Duration> connected, Optional<Duration> direct, String way, int probes) {}

    private final SimulatedWorld world;
    private final NatRouter caller;
    private final NatRouter called;
    private int probes;

    private NatPairExperiment(SimulatedWorld world, NatRouter caller, NatRouter called) {
        this.world = world;
        this.caller = caller;
        this.called = called;
    }

    /** Executes one run behind routers that allow all outbound ports. */
    public static Result run(Transport transport, NatKind caller, NatKind called, Duration latency, long seed) {
        return run(transport, NatRouter.of(caller), NatRouter.of(called), latency, seed);
    }

    /**
     * Executes one run.
     *
     * @param latency the one-way latency
     */
    public static Result run(Transport transport, NatRouter caller, NatRouter called, Duration latency, long seed) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).latency(latency, latency)) {
            NatPairExperiment pair = new NatPairExperiment(world, caller, called);
            return switch (transport) {
                case TCP -> {
                    SimulatorAccess.simulator(world).disableQuic();
                    yield pair.streams(List.of("/ip4/0.0.0.0/tcp/"));
                }
                case QUIC -> pair.streams(TCP_AND_QUIC);
                case SRP -> pair.packets();
            };
        }
    }

    private Optional<Duration> until(BooleanSupplier holds, Duration since, Duration timeout) {
        Duration end = world.elapsed().plus(timeout);
        while (!holds.getAsBoolean()) {
            if (world.elapsed().compareTo(end) >= 0) {
                return Optional.empty();
            }
            world.run(STEP);
        }
        return Optional.of(world.elapsed().minus(since));
    }

    // ---- streams

    private static void listen(PeerOptions options, List<String> listenPrefixes, int port) {
        listenPrefixes.forEach(prefix -> options.listen(prefix + port + (prefix.endsWith("udp/") ? "/quic-v1" : "")));
    }

    static Peer relay(SimulatedWorld world, List<String> listenPrefixes, RelayService service) {
        return relay(world, listenPrefixes, RELAY_PORT, service);
    }

    private static Peer relay(SimulatedWorld world, List<String> listenPrefixes, int port, RelayService service) {
        return world.peer(options -> {
            listen(options.srp(false), listenPrefixes, port);
            options.protocol(service);
        });
    }

    static Peer host(SimulatedWorld world, NatKind nat, List<String> listenPrefixes, Peer relay) {
        return host(world, NatRouter.of(nat), listenPrefixes, relay);
    }

    private static Peer host(SimulatedWorld world, NatRouter router, List<String> listenPrefixes, Peer relay) {
        router.next(world);
        return world.peer(options -> {
            listen(options.srp(false), listenPrefixes, 4001);
            relay.addresses().forEach(address -> options.bootstrap(address.toString()));
        });
    }

    private Result streams(List<String> listenPrefixes) {
        int port = caller.relayPort(called.relayPort(RELAY_PORT));
        Peer relay =
                relay(world, listenPrefixes, port, new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE)));
        Peer one = host(world, called, listenPrefixes, relay);
        Peer other = host(world, caller, listenPrefixes, relay);
        until(() -> ready(one) && ready(other), world.elapsed(), BEGINNING);
        // A public host knows its addresses before it has a relay reservation.
        world.run(SETTLED);
        SimulatorAccess.simulator(world).add(this::count);
        Duration asked = world.elapsed();
        Connection first;
        try {
            first = other.connect(List.of(Multiaddr.parse("/p2p/" + one.peerId())), TIMEOUT);
        } catch (PeerException e) {
            return new Result(Optional.empty(), Optional.empty(), "none", 0);
        }
        Duration connected = world.elapsed().minus(asked);
        Optional<Duration> direct = until(() -> direct(other, first).isPresent(), asked, TIMEOUT);
        return new Result(
                Optional.of(connected),
                direct,
                Connectivity.pathKind(other, direct(other, first).orElse(first)).code(),
                probes);
    }

    private Rule.Verdict count(Rule.Packet passing) {
        probes += !passing.stream() && passing.data().length == PROBE_BYTES ? 1 : 0;
        return Rule.Verdict.PASS;
    }

    /** Returns whether a peer is reachable, either directly or through the relay. */
    static boolean ready(Peer peer) {
        return !peer.connections().isEmpty()
                && peer.addresses().stream().anyMatch(address -> {
                    boolean relayed = address.has(MultiaddrProtocol.P2P_CIRCUIT);
                    return relayed
                            || address.endpoint()
                                    .map(at -> !at.ip().isPrivate())
                                    .orElse(false);
                });
    }

    private static Optional<Connection> direct(Peer peer, Connection first) {
        return peer.connections().stream()
                .filter(one -> one.remote().equals(first.remote()) && !one.relayed() && one.isOpen())
                .findFirst();
    }

    // ---- packets

    private Peer member(NatRouter router, List<String> seeds) {
        router.next(world);
        return world.peer(options -> options.bootstrap(seeds));
    }

    private Result packets() {
        Peer seedOne = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001"));
        Peer seedTwo = world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9002"));
        List<String> seeds =
                List.of(seedOne.srpEndpoint().toString(), seedTwo.srpEndpoint().toString());
        Peer one = member(called, seeds);
        until(() -> one.natDetection().isDone(), world.elapsed(), BEGINNING);
        one.joinGroup(GroupKeys.reference("pair", "of two"));
        world.run(Duration.ofSeconds(1));
        Duration asked = world.elapsed();
        Peer other = member(caller, seeds);
        other.joinGroup(GroupKeys.reference("pair", "of two"));
        Optional<Duration> connected = until(() -> link(other, one).isPresent(), asked, TIMEOUT);
        Optional<Duration> direct = until(
                () -> link(other, one).map(PeerStatus.Link::path).orElse("").equals("direct"), asked, TIMEOUT);
        return new Result(
                connected, direct, direct.isPresent() ? "punched" : connected.isPresent() ? "relayed" : "none", 0);
    }

    private static Optional<PeerStatus.Link> link(Peer from, Peer to) {
        return from.status().links().stream()
                .filter(link -> link.peerId().equals(to.srpId()))
                .findFirst();
    }
}
