package dev.starling.lab.nat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Steps;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Measures the connectivity one minute after many hosts behind NATs, which share one relay, all dial each other at once,
 * with TCP and QUIC and an RTT of 50 ms. The outcome contains the numbers of {@code pairs}, of {@code connected} pairs and
 * of {@code direct} ones, and {@code connectedMs}, the time until all were connected, rounded up to a second.
 */
public final class NatMeshExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Connect many peers behind mixed NAT types to each other at once.",
            """
            The peers know only one relay. Prints how many pairs are connected a minute later, and how many directly; the \
            exit code is 1 if a pair is not connected.
            """,
            List.of("", "--peers 20 --hard 0.5 --runs 3"),
            """
            pairs = Pairs
            connected = Connected pairs
            direct = Directly connected pairs
            connectedMs = Time until all are connected, ms
            """);

    /** A bootstrap node relays at most 64 connections per peer. */
    private static final int HOMES_MAX = 64;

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

    private final int homes = parameters.peers(50, 2, HOMES_MAX);
    private final double hard = parameters
            .share("--hard", 0.3)
            .help("Fraction of the peers behind symmetric NATs; the others are behind port-restricted NATs.");

    public NatMeshExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 1;
    }

    @Override
    public boolean isCorrect(Outcome outcome) {
        return outcome.number("connected") == outcome.number("pairs");
    }

    @Override
    public Outcome run(long seed) {
        return run(seed, Steps.NONE);
    }

    @Override
    public Outcome run(long seed, Steps progress) {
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
            double connectedMs = Double.NaN;
            for (int second = 1; second <= SECONDS; second++) {
                world.run(Duration.ofSeconds(1));
                if (Double.isNaN(connectedMs) && pairsWith(all, Connection::isOpen) == pairs) {
                    connectedMs = 1000.0 * second;
                }
                progress.at("seconds", second, SECONDS);
            }
            int direct = pairsWith(all, one -> one.isOpen() && !one.relayed());
            return new Outcome(seed)
                    .with("pairs", pairs)
                    .with("connected", pairsWith(all, Connection::isOpen))
                    .with("direct", direct)
                    .with("connectedMs", connectedMs);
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
