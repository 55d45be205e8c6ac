package dev.starling.lab.nat;

import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures one user's throughput over a relay while others saturate it with many streams each. Every host has a 40
 * Mbit/s link.
 */
final class RelayFairnessExperiment {
    private static final List<String> TCP = List.of("/ip4/0.0.0.0/tcp/");
    private static final Duration LATENCY = Duration.ofMillis(25);
    private static final long LINK_BITS = 40_000_000;
    private static final int QUEUE_BYTES = 256 << 10;
    private static final int GREEDY_STREAMS = 8;
    private static final Duration BEGINNING = Duration.ofSeconds(5);
    private static final Duration MEASURED = Duration.ofSeconds(5);
    private static final String SINK = "/sink/1.0.0";

    private RelayFairnessExperiment() {}

    /** Returns the bytes per second that each user gets if the relay's link is shared equally. */
    static double equalShare(int users) {
        return LINK_BITS / 8.0 / users;
    }

    /** Returns the throughput of one stream in bytes per second, while {@code greedy} other users compete. */
    static double bytesPerSecond(RelayLimits limits, int greedy, long seed) {
        try (SimulatedWorld world =
                SimulatedWorld.seeded(seed).latency(LATENCY, LATENCY).bandwidth(LINK_BITS, QUEUE_BYTES)) {
            Peer relay = NatPairExperiment.relay(world, TCP, new RelayService(limits));
            for (int i = 0; i < greedy; i++) {
                send(world, relay, GREEDY_STREAMS);
            }
            AtomicLong arrived = send(world, relay, 1);
            world.run(BEGINNING);
            long before = arrived.get();
            world.run(MEASURED);
            return (arrived.get() - before) / (double) MEASURED.toSeconds();
        }
    }

    /**
     * Starts two hosts that have no direct path, one of which sends continuously. Returns the counter of bytes
     * received.
     */
    private static AtomicLong send(SimulatedWorld world, Peer relay, int streams) {
        Peer to = NatPairExperiment.host(world, NatKind.SYM, TCP, relay);
        Peer from = NatPairExperiment.host(world, NatKind.SYM, TCP, relay);
        AtomicLong arrived = new AtomicLong();
        to.handle(
                SINK,
                stream -> untilClosed(() -> {
                    for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                        arrived.addAndGet(part.length);
                    }
                }));
        world.runUntil(() -> NatPairExperiment.ready(to) && NatPairExperiment.ready(from), BEGINNING);
        Connection connection = from.connect(List.of(Multiaddr.parse("/p2p/" + to.peerId())), BEGINNING);
        byte[] block = new byte[32 << 10];
        for (int i = 0; i < streams; i++) {
            Stream stream = connection.open(SINK);
            world.spawn(
                    "send",
                    () -> untilClosed(() -> {
                        while (true) {
                            stream.write(block);
                        }
                    }));
        }
        return arrived;
    }

    private static void untilClosed(Runnable work) {
        try {
            work.run();
        } catch (PeerException closed) {
            // Only the bytes that arrived are counted.
        }
    }
}
