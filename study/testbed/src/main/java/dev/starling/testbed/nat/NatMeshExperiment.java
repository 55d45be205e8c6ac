package dev.starling.testbed.nat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The connectivity one minute after many hosts behind NATs, which share one relay, all dial each other at once.
 *
 * @param connected the number of connected pairs
 * @param direct the number of directly connected pairs
 * @param connectedAfter the time until all pairs were connected, or empty if they never were
 */
public record NatMeshExperiment(int pairs, int connected, int direct, Optional<Duration> connectedAfter) {
    /** A bootstrap node relays at most 64 connections per peer. */
    public static final int HOMES_MAX = 64;

    static final RelayLimits AS_A_SEED = RelayLimits.DEFAULT
            .reservations(4096)
            .reservationsPerIp(512)
            .circuits(4096)
            .circuitsPerPeer(HOMES_MAX)
            .circuit(CircuitLimit.NONE)
            .bytesPerSecond(1 << 20);
    private static final Duration LATENCY = Duration.ofMillis(25);
    private static final Duration BEGINNING = Duration.ofSeconds(10);
    private static final int SECONDS = 60;

    /**
     * Executes one run with TCP and QUIC and an RTT of 50 ms.
     *
     * @param homes the number of hosts, from 2 to {@link #HOMES_MAX}
     * @param hard the fraction of hosts behind symmetric NATs with random ports; the other NATs are port-restricted
     */
    public static NatMeshExperiment run(int homes, double hard, long seed, Progress progress) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).latency(LATENCY, LATENCY)) {
            Peer relay = NatPairExperiment.relay(world, NatPairExperiment.TCP_AND_QUIC, new RelayService(AS_A_SEED));
            List<Peer> all = new ArrayList<>();
            for (int i = 0; i < homes; i++) {
                // Spread the types evenly, so that both dial and are dialled.
                boolean isHard = Math.round((i + 1) * hard) > Math.round(i * hard);
                all.add(NatPairExperiment.host(
                        world, isHard ? NatKind.SYM : NatKind.PRC, NatPairExperiment.TCP_AND_QUIC, relay));
            }
            world.run(BEGINNING);
            for (int i = 0; i < homes; i++) {
                Peer caller = all.get(i);
                all.subList(0, i).forEach(called -> world.spawn("call", () -> call(caller, called)));
            }
            int pairs = homes * (homes - 1) / 2;
            Optional<Duration> after = Optional.empty();
            for (int second = 1; second <= SECONDS; second++) {
                world.run(Duration.ofSeconds(1));
                if (after.isEmpty() && pairsWith(all, Connection::isOpen) == pairs) {
                    after = Optional.of(Duration.ofSeconds(second));
                }
                progress.at("seconds", second, SECONDS);
            }
            int direct = pairsWith(all, one -> one.isOpen() && !one.relayed());
            return new NatMeshExperiment(pairs, pairsWith(all, Connection::isOpen), direct, after);
        }
    }

    private static void call(Peer caller, Peer called) {
        try {
            caller.connect(List.of(Multiaddr.parse("/p2p/" + called.peerId())), Duration.ofSeconds(SECONDS));
        } catch (PeerException unreached) {
            // The pair is counted as not connected.
        }
    }

    private static int pairsWith(List<Peer> all, Predicate<Connection> wanted) {
        int pairs = 0;
        for (int i = 0; i < all.size(); i++) {
            List<Connection> has = all.get(i).connections();
            for (Peer called : all.subList(0, i)) {
                if (has.stream().filter(wanted).anyMatch(one -> one.remote().equals(called.peerId()))) {
                    pairs++;
                }
            }
        }
        return pairs;
    }
}
