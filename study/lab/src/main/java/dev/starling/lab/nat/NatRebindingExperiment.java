package dev.starling.lab.nat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;

/**
 * Measures the outage when a NAT loses its state while two peers behind NATs exchange messages continuously. The
 * application only reopens its stream when the stream breaks.
 */
public final class NatRebindingExperiment {
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration BEGINNING = Duration.ofSeconds(10);
    private static final Duration TALK = Duration.ofSeconds(60);
    private static final Duration AFTERWARDS = Duration.ofSeconds(40);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int PORT = 4001;
    private static final String PROTOCOL = "/talk/1.0.0";

    /** The change at one peer's router. */
    public enum Change {
        /** The router drops all mappings, as after a restart, or after a minute on some carrier networks. */
        MAPPINGS,
        /** The router drops all mappings and gets a new public address, as when a laptop moves to another network. */
        ADDRESS
    }

    private final SimulatedWorld world;
    private final List<Duration> receiveTimes = new ArrayList<>();
    private final AtomicBoolean over = new AtomicBoolean();

    private NatRebindingExperiment(SimulatedWorld world) {
        this.world = world;
    }

    /**
     * Executes one run.
     *
     * @param asks whether the change affects the requester's router instead of the responder's
     * @param kind the router of each peer
     * @param latency the one-way latency
     * @return the longest time without a response or group message
     */
    public static Duration run(
            Transport transport, Change what, boolean asks, NatRouter kind, Duration latency, long seed) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).latency(latency, latency)) {
            NatRebindingExperiment change = new NatRebindingExperiment(world);
            if (transport == Transport.TCP) {
                SimulatorAccess.simulator(world).disableQuic();
            }
            Peer changed = transport == Transport.SRP
                    ? change.group(kind, asks)
                    : change.streams(transport == Transport.QUIC, kind, asks);
            world.run(TALK);
            Duration began = world.elapsed();
            SimulatorAccess.simulator(world).rebootNat(SimulatorAccess.node(world, changed), what == Change.ADDRESS);
            world.run(AFTERWARDS);
            change.over.set(true);
            return change.silence(began);
        }
    }

    private Duration silence(Duration since) {
        Duration longest = Duration.ZERO;
        Duration last = since;
        List<Duration> all = new ArrayList<>(receiveTimes);
        all.add(world.elapsed());
        for (Duration next : all) {
            if (next.compareTo(since) > 0) {
                Duration gap = next.minus(last);
                longest = gap.compareTo(longest) > 0 ? gap : longest;
                last = next;
            }
        }
        return longest;
    }

    private void until(BooleanSupplier holds) {
        world.runUntil(holds, BEGINNING);
    }

    private void repeatedly(String name, Runnable talk) {
        world.spawn(name, () -> {
            while (!over.get()) {
                talk.run();
                world.sleep(STEP);
            }
        });
    }

    private Peer streams(boolean quic, NatRouter kind, boolean asks) {
        ObjIntConsumer<PeerOptions> listens = (options, port) -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/" + port);
            if (quic) {
                options.listen("/ip4/0.0.0.0/udp/" + port + "/quic-v1");
            }
        };
        Peer relay = world.peer(options -> {
            listens.accept(options, kind.relayPort(PORT));
            options.protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE)));
        });
        List<Peer> homes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            kind.next(world);
            homes.add(world.peer(options -> {
                listens.accept(options, PORT);
                relay.addresses().forEach(address -> options.bootstrap(address.toString()));
            }));
        }
        Peer answers = homes.getFirst();
        Peer asking = homes.getLast();
        answers.handle(PROTOCOL, stream -> {
            while (true) {
                stream.write(stream.readExactly(1));
            }
        });
        world.run(BEGINNING);
        repeatedly("asks", () -> talk(asking, answers));
        return asks ? asking : answers;
    }

    private void talk(Peer asking, Peer answers) {
        try (Stream stream = asking.open(answers.peerId(), PROTOCOL)) {
            stream.timeout(TIMEOUT);
            while (!over.get()) {
                stream.write(new byte[1]);
                stream.readExactly(1);
                receiveTimes.add(world.elapsed());
                world.sleep(STEP);
            }
        } catch (PeerException broken) {
            // The caller reopens the stream.
        }
    }

    private Peer group(NatRouter kind, boolean asks) {
        List<String> seeds = new ArrayList<>();
        for (int port = 9001; port <= 9002; port++) {
            String at = "0.0.0.0:" + port;
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen(at))
                    .srpEndpoint()
                    .toString());
        }
        List<Peer> homes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            kind.next(world);
            Peer home = world.peer(options -> options.bootstrap(seeds));
            until(() -> home.natDetection().isDone());
            homes.add(home);
        }
        PeerGroup hears = homes.getFirst().joinGroup(GroupKeys.reference("group", "of two"));
        hears.subscribe(message -> receiveTimes.add(world.elapsed()));
        PeerGroup speaks = homes.getLast().joinGroup(GroupKeys.reference("group", "of two"));
        world.run(BEGINNING);
        repeatedly("speaks", () -> speaks.publish(new byte[] {1}));
        return asks ? homes.getLast() : homes.getFirst();
    }
}
