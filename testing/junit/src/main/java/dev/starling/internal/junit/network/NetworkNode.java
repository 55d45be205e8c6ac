package dev.starling.internal.junit.network;

import dev.starling.config.RelayLimits;
import dev.starling.config.SwarmConfig;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.Source;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.reach.RelayService;
import dev.starling.sim.Latency;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One node of the simulated public network. Until it is needed, it is only an identity and an address. */
final class NetworkNode {
    /** go-libp2p's {@code relay.DefaultResources}. Its circuits have no limit in total. */
    private static final RelayLimits RELAY =
            RelayLimits.DEFAULT.reservations(128).reservationsPerIp(8).circuits(128 * 16);

    private static final RelayLimits FULL_RELAY =
            RelayLimits.DEFAULT.reservations(0).reservationsPerIp(8).circuits(0).circuit(RELAY.circuit());
    /** go-libp2p's default watermarks. Starling's limits for each IP address are already those of go-libp2p. */
    private static final SwarmConfig.Watermarks WATERMARKS = new SwarmConfig.Watermarks(192, 160);
    /** Starling's own protocols for NAT traversal, with which Kubo does not help. */
    private static final List<String> EXTENSIONS = List.of(
            "/starling/path/1.0.0",
            "/starling/witness/1.0.0",
            "/starling/mapped/1.0.0",
            "/starling/pulse/1.0.0",
            "/starling/return/1.0.0");

    /** RFM 7 fetched 5 MB from one provider in 4.9 s on average. */
    private static final long UPLINK_BITS_PER_SECOND = 8_500_000;

    private static final Latency SLOW_LATENCY =
            new Latency.LogNormal(Duration.ofMillis(650), 0.4, Duration.ofMillis(300), Duration.ofSeconds(2));

    private final SimulatedWorld world;
    private final SimulatedHost machine;
    private final Identity identity;
    private final KadPeer peer;
    private final Behaviour behaviour;
    private final boolean relayFull;
    private @Nullable NodeRecords records;
    private @Nullable Ipfs ipfs;
    private boolean provides;

    NetworkNode(SimulatedWorld world, String name, Behaviour behaviour, boolean quic, boolean relayFull) {
        this.world = world;
        this.behaviour = behaviour;
        this.relayFull = relayFull;
        machine = world.nextNat(NatKind.OPEN).newHost(name);
        identity = world.newIdentity();
        Multiaddr tcp = Multiaddr.parse("/ip4/" + machine.ip() + "/tcp/4001");
        peer = new KadPeer(
                identity.peerId(),
                quic ? List.of(tcp, Multiaddr.parse("/ip4/" + machine.ip() + "/udp/4001/quic-v1")) : List.of(tcp));
    }

    KadPeer peer() {
        return peer;
    }

    KadKey key() {
        return KadKey.ofPeer(peer);
    }

    Behaviour behaviour() {
        return behaviour;
    }

    NodeRecords records() {
        if (records == null) {
            records = new NodeRecords();
        }
        return records;
    }

    boolean hasStarted() {
        return ipfs != null;
    }

    /** Makes the first packet for this node start it. */
    void startOnDemand(Function<NetworkNode, List<NetworkNode>> routingTables) {
        if (behaviour != Behaviour.UNREACHABLE) {
            machine.spawnOnFirstPacket("start", () -> start(routingTables));
        }
    }

    /** Adds content to this node, and blocks until it is served. */
    Cid add(Source content, Function<NetworkNode, List<NetworkNode>> routingTables) {
        Pending<Ipfs> started = world.pending();
        machine.spawn("start", () -> started.complete(start(routingTables)));
        provides = true;
        return started.await(Duration.ofMinutes(1))
                .orElseThrow(() -> new IllegalStateException(machine.name() + " did not start"))
                .add(content);
    }

    private Ipfs start(Function<NetworkNode, List<NetworkNode>> routingTables) {
        if (ipfs != null) {
            return ipfs;
        }
        RelayService relay = new RelayService(relayFull ? FULL_RELAY : RELAY);
        boolean relays = behaviour != Behaviour.BOOTSTRAP;
        Peer opened = world.peer(identity, options -> {
            configure(options);
            options.protocol(new NodeDht(this, routingTables.apply(this)));
            options.protocol(new ConnectionTrimmer(
                    () -> provides || (relays && relay.counters().getOrDefault("reservations", 0L) > 0)));
            if (relays) {
                options.protocol(relay);
            }
        });
        EXTENSIONS.forEach(InternalPeer.of(opened).protocolHost()::withdraw);
        LinkModel link = SimulatorAccess.simulator(world).links();
        link = link.bandwidth(UPLINK_BITS_PER_SECOND, link.queueBytes());
        SimulatorAccess.simulator(world)
                .link(
                        SimulatorAccess.node(world, opened),
                        behaviour == Behaviour.SLOW ? link.latency(SLOW_LATENCY) : link);
        ipfs = Ipfs.on(opened, IpfsOptions.defaults().withoutDht());
        return ipfs;
    }

    private void configure(PeerOptions options) {
        // The node knows that it is public, so it neither reserves at relays nor asks for dial-backs.
        options.srp(false).reservesRelays(false).outboundOnly(true).label(machine.name());
        peer.addresses().forEach(address -> options.listen(address.toString()));
        options.swarm(swarm -> swarm.connections(swarm.connections()
                .limits(1024, 1024, 128)
                .trimming(SwarmConfig.STRICT
                        .connections()
                        .trimming()
                        .inbound(WATERMARKS)
                        .outbound(swarm.connections().trimming().outbound())
                        .graceNs(Nanos.MINUTE)
                        .silenceNs(10 * Nanos.SECOND))));
    }
}
