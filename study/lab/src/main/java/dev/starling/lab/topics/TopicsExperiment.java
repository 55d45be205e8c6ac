package dev.starling.lab.topics;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Statistics;
import dev.starling.internal.libp2p.gossipsub.GossipCount;
import dev.starling.lab.OptionRange;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Graphs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Measures delivery ratio and latency in one gossipsub topic, in which random hosts publish one after another. */
public final class TopicsExperiment {
    /** The warm-up time in which the meshes stabilize. */
    private static final Duration BEFORE = Duration.ofSeconds(5);

    private static final Duration AFTER = Duration.ofSeconds(4);

    /**
     * The settings of a run.
     *
     * @param links the number of links per host
     * @param messages the number of messages; an honest host publishes one every 100 ms
     * @param silent the fraction of hosts that receive messages but forward none
     * @param bitsPerSecond the bandwidth of each host in each direction
     * @param latencyMin the minimum one-way latency; the latency is drawn once per pair of hosts
     */
    public record Settings(
            int peers,
            int links,
            int messages,
            int messageBytes,
            double silent,
            long bitsPerSecond,
            Duration latencyMin,
            Duration latencyMax) {
        /** Validates the settings. */
        public Settings {
            OptionRange.between("--peers", peers, 3, 100_000);
            OptionRange.between("--links (fewer than --peers)", links, 1, peers - 1);
            if (peers * (long) links % 2 != 0) {
                throw new IllegalArgumentException(
                        "--peers or --links must be even, because each link has two ends, but they are " + peers
                                + " and " + links);
            }
            OptionRange.between("--messages", messages, 1, 100_000);
            OptionRange.between("--message (in bytes)", messageBytes, 8, 512 << 10);
            OptionRange.atLeast("--bandwidth (in bytes per second)", bitsPerSecond / 8.0, 1024);
            if (silent > 0.95) {
                throw new IllegalArgumentException(
                        "--silent must be at most 0.95, because some hosts must publish and receive, not " + silent);
            }
        }
    }

    /**
     * The results of a run.
     *
     * @param delivered the fraction of messages that honest hosts received
     * @param medianMs the median time from publication to delivery
     * @param sent the total number of RPCs, including control messages
     * @param duplicates the number of copies that arrived at a host that already had the message
     */
    public record Run(
            long seed,
            double delivered,
            double medianMs,
            double p99Ms,
            double maxMs,
            long sent,
            long sentBytes,
            long duplicates,
            double virtualSeconds) {}

    private final Settings settings;
    private final long[] publishedNs;
    private final int[] by;
    private final long[] delaysNs;
    private int deliveries;

    private TopicsExperiment(Settings settings) {
        this.settings = settings;
        publishedNs = new long[settings.messages()];
        by = new int[settings.messages()];
        delaysNs = new long[Math.multiplyExact(settings.messages(), settings.peers())];
    }

    /** Executes one run. Equal settings and seeds give equal results. */
    public static Run run(Settings settings, long seed) {
        return new TopicsExperiment(settings).run(seed);
    }

    private Run run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Graph graph = Graphs.regular(settings.peers(), settings.links(), random.split());
        TopicNetwork[] own = new TopicNetwork[1];
        TopicNetwork network = new TopicNetwork(settings, graph, random, (host, content, nowNs) -> {
            if (own[0].isHonest(host)) {
                int message = ByteBuffer.wrap(content.backingArray()).getInt();
                delaysNs[deliveries++] = nowNs - publishedNs[message];
            }
        });
        own[0] = network;
        network.run(BEFORE.toNanos());
        int honest = settings.peers() - (int) Math.round(settings.silent() * settings.peers());
        for (int i = 0; i < settings.messages(); i++) {
            by[i] = random.nextInt(honest);
            publishedNs[i] = network.nowNs();
            network.publish(
                    by[i],
                    Bytes.wrap(ByteBuffer.allocate(settings.messageBytes())
                            .putInt(i)
                            .array()));
            if (i < settings.messages() - 1) {
                network.run(Duration.ofMillis(100).toNanos());
            }
        }
        network.run(AFTER.toNanos());
        Arrays.sort(delaysNs, 0, deliveries);
        long wanted = (long) settings.messages() * (honest - 1);
        return new Run(
                seed,
                (double) deliveries / wanted,
                ms(0.5),
                ms(0.99),
                ms(1),
                network.sentMessages(),
                network.sentBytes(),
                network.counted(GossipCount.DUPLICATES),
                network.seconds());
    }

    private double ms(double share) {
        return Statistics.quantile(delaysNs, deliveries, share) / MS;
    }
}
