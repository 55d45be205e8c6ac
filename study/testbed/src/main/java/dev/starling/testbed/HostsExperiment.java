package dev.starling.testbed;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs many complete libp2p hosts in one process and in virtual time. Each host dials random others, performs the
 * handshake, negotiates a muxer, runs identify and pings once.
 *
 * <p>Each host starts dialling at a random time within {@link #DIALING}. The run ends when all hosts are done, or after
 * {@link Settings#duration()}.
 */
public final class HostsExperiment {
    private static final Duration DIALING = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The settings of a run.
     *
     * @param peers the number of hosts
     * @param links the number of hosts that each one dials
     * @param security the security protocol: {@code noise} or {@code tls}
     * @param latencyMin the minimum one-way latency; the latency is drawn once per pair of hosts
     */
    public record Settings(
            int peers, int links, String security, Duration latencyMin, Duration latencyMax, Duration duration) {
        /** Validates the settings. */
        public Settings {
            if (peers < 2 || peers > 1_000_000) {
                throw new IllegalArgumentException("--peers takes 2 to 1000000, not " + peers);
            }
            if (links < 1 || links >= peers || links > 64) {
                throw new IllegalArgumentException(
                        "--links must be from 1 to 64 and less than --peers (" + peers + "), not " + links);
            }
            if (!Set.of("noise", "tls").contains(security)) {
                throw new IllegalArgumentException("--security takes noise or tls, not \"" + security + "\"");
            }
        }
    }

    /**
     * The results of a run.
     *
     * @param connections the number of open connections at the end, each counted once
     * @param handshakes the number of completed handshakes
     * @param pings the number of answered pings
     * @param failed the number of failed dials and pings
     * @param events the number of events in the trace
     * @param cpuSeconds the CPU time of the process, including the start of the hosts
     * @param heapBytes the live heap at the end, after a garbage collection
     */
    public record Run(
            long seed,
            int hosts,
            int connections,
            long handshakes,
            int pings,
            int failed,
            double virtualSeconds,
            long events,
            String traceHash,
            double cpuSeconds,
            long heapBytes) {}

    private final Settings settings;
    private final long seed;
    private final SimulatedWorld world;
    private final List<Peer> peers = new ArrayList<>();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger handshakes = new AtomicInteger();
    private final AtomicInteger pings = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    private HostsExperiment(Settings settings, long seed, SimulatedWorld world) {
        this.settings = settings;
        this.seed = seed;
        this.world = world;
    }

    /** Executes one run. The same settings and seed give the same trace in every process. */
    public static Run run(Settings settings, long seed, Progress progress) {
        Duration before = cpu();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).latency(settings.latencyMin(), settings.latencyMax())) {
            HostsExperiment experiment = new HostsExperiment(settings, seed, world);
            experiment.open(progress);
            experiment.dial();
            experiment.await(progress);
            Run result = experiment.result(before);
            experiment.close();
            return result;
        }
    }

    private void open(Progress progress) {
        for (int i = 0; i < settings.peers(); i++) {
            peers.add(world.peer(options -> options.listen("0.0.0.0:0")
                    .listen("/ip4/0.0.0.0/tcp/4001")
                    .security(List.of(settings.security()))));
            progress.at("opening hosts", i + 1, settings.peers());
        }
    }

    private void dial() {
        SplittableRandom random = new SplittableRandom(seed);
        for (Peer peer : peers) {
            Set<Peer> others = new HashSet<>();
            List<Peer> chosen = new ArrayList<>();
            while (chosen.size() < settings.links()) {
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

    private void await(Progress progress) {
        long step = Math.max(1, settings.duration().toMillis() / 100);
        for (long at = 0; at < settings.duration().toMillis() && done.get() < peers.size(); at += step) {
            world.runUntil(() -> done.get() == peers.size(), Duration.ofMillis(step));
            progress.at("connecting", done.get(), peers.size());
        }
    }

    private Run result(Duration before) {
        int ends = peers.stream().mapToInt(peer -> peer.connections().size()).sum();
        double cpuSeconds = cpu().minus(before).toMillis() / 1000.0;
        return new Run(
                seed,
                peers.size(),
                ends / 2,
                handshakes.get(),
                pings.get(),
                failed.get(),
                world.elapsed().toNanos() / 1e9,
                world.eventCount(),
                world.traceHash(),
                cpuSeconds,
                heapBytes());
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

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
