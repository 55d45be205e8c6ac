package dev.starling.lab.topics;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Graphs;
import dev.starling.lab.experiment.Costs;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Latency;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Summary;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Measures delivery ratio and latency in one gossipsub topic, in which a random forwarding host publishes every 100 ms.
 * The outcome contains:
 *
 * <ul>
 *   <li>{@code delivered}: the fraction of messages that the forwarding hosts received;
 *   <li>{@code medianMs}, {@code p99Ms}, {@code maxMs}: the time from a publication to a delivery;
 *   <li>{@code sent}, {@code sentBytes}: all RPCs, including control messages;
 *   <li>{@code duplicates}: the copies that arrived at a host that already had the message.
 * </ul>
 */
public final class TopicsExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure delivery, latency and traffic of a GossipSub topic.",
            """
            Prints the fraction of messages that were delivered, their latency, the traffic, and the duplicates. The first \
            message is published after the meshes have had 5 s to form.
            """,
            List.of("--peers 1000 --links 30 --message 32KiB --messages 1", "--peers 200 --silent 0.5 --runs 5"),
            """
            delivered = Share delivered
            medianMs = Median time to a delivery, ms
            p99Ms = 99th percentile, ms
            maxMs = Longest time to a delivery, ms
            sent = RPCs sent
            sentBytes = Bytes sent
            duplicates = Duplicates
            virtualSeconds = Simulated time, s
            cpuSeconds = CPU time, s
            """);

    /** The warm-up time in which the meshes stabilize. */
    private static final Duration BEFORE = Duration.ofSeconds(5);

    private static final Duration BETWEEN = Duration.ofMillis(100);
    private static final Duration AFTER = Duration.ofSeconds(4);

    final int peers = parameters.peers(1000, 3, 100_000);
    private final int links = parameters
            .integer("--links", 30)
            .atLeast(1)
            .below("--peers", peers)
            .help("Number of neighbours of each host.");
    private final int messages =
            parameters.integer("--messages", 10).between(1, 100_000).help("Number of messages to publish.");
    final int messageBytes = parameters
            .bytes("--message", "1KiB")
            .between(8, 512 << 10)
            .help("Size of each message.")
            .intValue();
    final double silent = parameters
            .share("--silent", 0)
            .atMost(0.95)
            .help("Fraction of the hosts that receive messages but forward none.");
    final long bytesPerSecond = parameters
            .bytes("--bandwidth", "10MiB")
            .atLeast(1024)
            .help("Bandwidth of each host in each direction, in bytes per second.");
    final Latency latency = parameters.latency();

    public TopicsExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(
                peers * (long) links % 2 == 0,
                "--peers or --links must be even, because each link has two ends, but they are " + peers + " and "
                        + links);
    }

    @Override
    public int defaultRuns() {
        return 1;
    }

    @Override
    public Map<String, Double> totals(Summary summary) {
        return Map.of("deliveredMin", summary.of("delivered").min());
    }

    @Override
    public Outcome run(long seed) {
        Costs costs = new Costs();
        SplittableRandom random = new SplittableRandom(seed);
        Graph graph = Graphs.regular(peers, links, random.split());
        int honest = peers - (int) Math.round(silent * peers);
        long[] publishedNs = new long[messages];
        LongStream.Builder delays = LongStream.builder();
        TopicNetwork network = new TopicNetwork(this, graph, random, (host, content, nowNs) -> {
            if (host < honest) {
                delays.add(nowNs
                        - publishedNs[ByteBuffer.wrap(content.backingArray()).getInt()]);
            }
        });
        network.run(BEFORE.toNanos());
        for (int i = 0; i < messages; i++) {
            publishedNs[i] = network.nowNs();
            network.publish(
                    random.nextInt(honest),
                    Bytes.wrap(ByteBuffer.allocate(messageBytes).putInt(i).array()));
            network.run((i < messages - 1 ? BETWEEN : AFTER).toNanos());
        }
        long[] delaysNs = delays.build().sorted().toArray();
        return new Outcome(seed)
                .with("delivered", delaysNs.length / (messages * (honest - 1.0)))
                .with("medianMs", Statistics.quantile(delaysNs, 0.5) / MS)
                .with("p99Ms", Statistics.quantile(delaysNs, 0.99) / MS)
                .with("maxMs", Statistics.quantile(delaysNs, 1) / MS)
                .with("sent", (double) network.sentMessages())
                .with("sentBytes", (double) network.sentBytes())
                .with("duplicates", (double) network.counted(GossipCount.DUPLICATES))
                .with("virtualSeconds", network.seconds())
                .withCpu(costs);
    }
}
