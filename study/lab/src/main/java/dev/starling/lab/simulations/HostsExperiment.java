package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Costs;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Latency;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Steps;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.experiment.Syntax;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs many complete libp2p hosts in one process and in virtual time. Each host dials random others, performs the
 * handshake, negotiates a muxer, runs identify and pings once.
 *
 * <p>Each host starts dialling at a random time within 20 s. The run ends when all hosts are done, or after its duration.
 * In the outcome, {@code connections} counts each connection that is open at the end once, and {@code heapBytes} is the
 * live heap of the process at that time.
 */
public final class HostsExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Connect and ping many libp2p hosts, with complete handshakes.",
            """
            Prints the numbers of connections, handshakes, answered pings and failures, the CPU time, and the heap per host. \
            The exit code is 1 if a host could not connect.
            """,
            List.of("--peers 1000 --links 2 --seed 1"),
            """
            hosts = Hosts
            connections = Open connections
            handshakes = Completed handshakes
            pings = Answered pings
            failed = Failed dials and pings
            virtualSeconds = Simulated time, s
            events = Simulator events
            cpuSeconds = CPU time, s
            heapBytes = Heap, bytes
            heapBytesPerHost = Heap per host, bytes
            """);

    private static final Duration DIALING = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private enum Security {
        NOISE,
        TLS
    }

    private final int hosts = parameters.peers(128, 2, 1_000_000);
    private final int links =
            parameters.integer("--links", 2).between(1, 64).help("Number of other hosts that each host dials.");
    private final Security security = parameters
            .choice("--security", Security.NOISE)
            .help("Protocol that encrypts the connections: noise or tls.");
    private final Latency latency = parameters.latency();
    private final Duration duration = parameters
            .duration("--duration", "30s")
            .above(0)
            .help("Simulated time from the first host's start to the end of the run.");

    public HostsExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(links < hosts, "--links must be less than --peers (" + hosts + "), not " + links);
    }

    @Override
    public int defaultRuns() {
        return 5;
    }

    @Override
    public boolean isCorrect(Outcome outcome) {
        return outcome.number("failed") == 0 && outcome.number("handshakes") == (double) hosts * links;
    }

    @Override
    public Map<String, Double> totals(Summary summary) {
        return Map.of(
                "failed",
                Math.rint(summary.mean("failed") * summary.runs()),
                "heapBytesMax",
                summary.of(Outcome.HEAP_BYTES).max());
    }

    @Override
    public Outcome run(long seed) {
        return run(seed, Steps.NONE);
    }

    @Override
    public Outcome run(long seed, Steps progress) {
        Costs costs = new Costs();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).latency(latency.min(), latency.max())) {
            Run run = new Run(seed, world);
            run.open(progress);
            run.dial();
            run.await(progress);
            Outcome outcome = run.outcome().withTrace(world).withCpu(costs).withHeap(hosts);
            run.close();
            return outcome;
        }
    }

    private final class Run {
        private final long seed;
        private final SimulatedWorld world;
        private final List<Peer> peers = new ArrayList<>();
        private final AtomicInteger done = new AtomicInteger();
        private final AtomicInteger handshakes = new AtomicInteger();
        private final AtomicInteger pings = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();

        Run(long seed, SimulatedWorld world) {
            this.seed = seed;
            this.world = world;
        }

        private void open(Steps progress) {
            for (int i = 0; i < hosts; i++) {
                peers.add(world.peer(options -> options.listen("0.0.0.0:0")
                        .listen("/ip4/0.0.0.0/tcp/4001")
                        .security(List.of(Syntax.text(security)))));
                progress.at("opening hosts", i + 1, hosts);
            }
        }

        private void dial() {
            SplittableRandom random = new SplittableRandom(seed);
            for (Peer peer : peers) {
                Set<Peer> others = new HashSet<>();
                List<Peer> chosen = new ArrayList<>();
                while (chosen.size() < links) {
                    Peer other = peers.get(random.nextInt(peers.size()));
                    if (!other.equals(peer) && others.add(other)) {
                        chosen.add(other);
                    }
                }
                long momentNs = random.nextLong(DIALING.toNanos());
                world.at(Duration.ofNanos(momentNs), () -> world.spawn("dials", () -> use(peer, chosen)));
            }
        }

        private void use(Peer peer, List<Peer> others) {
            for (Peer other : others) {
                try {
                    Connection connection = peer.connect(other.addresses(), TIMEOUT);
                    handshakes.incrementAndGet();
                    connection.identified().await(TIMEOUT);
                    connection.ping(TIMEOUT);
                    pings.incrementAndGet();
                } catch (PeerException e) {
                    failed.incrementAndGet();
                }
            }
            done.incrementAndGet();
        }

        private void await(Steps progress) {
            long step = Math.max(1, duration.toMillis() / 100);
            for (long at = 0; at < duration.toMillis() && done.get() < peers.size(); at += step) {
                world.runUntil(() -> done.get() == peers.size(), Duration.ofMillis(step));
                progress.at("connecting", done.get(), peers.size());
            }
        }

        private Outcome outcome() {
            int connections =
                    peers.stream().mapToInt(peer -> peer.connections().size()).sum() / 2;
            return new Outcome(seed)
                    .with("hosts", hosts)
                    .with("connections", connections)
                    .with("handshakes", handshakes.get())
                    .with("pings", pings.get())
                    .with("failed", failed.get())
                    .with("virtualSeconds", world.elapsed().toNanos() / 1e9);
        }

        /** Closes all hosts concurrently. Closing them in turn would keep simulating the others during each shutdown. */
        private void close() {
            AtomicInteger closed = new AtomicInteger();
            for (Peer peer : peers) {
                world.spawn("closes", () -> {
                    peer.close();
                    closed.incrementAndGet();
                });
            }
            world.runUntil(() -> closed.get() == peers.size(), TIMEOUT);
        }
    }
}
