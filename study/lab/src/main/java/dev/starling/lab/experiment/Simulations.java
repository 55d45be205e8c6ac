package dev.starling.lab.experiment;

import dev.starling.lab.OptionRange;
import dev.starling.lab.crowd.Links;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig;
import dev.starling.overlay.epidemic.flood.FloodConfig;
import dev.starling.overlay.epidemic.gossip.GossipConfig;
import dev.starling.overlay.epidemic.rumor.RumorConfig;
import dev.starling.overlay.tree.plumtree.PlumtreeConfig;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Creates experiments from command-line values. Each method throws {@link IllegalArgumentException} for an invalid
 * value.
 */
public final class Simulations {
    private enum Policy {
        FOREVER,
        DIE
    }

    private Simulations() {}

    /**
     * Creates a {@link GossipExperiment}.
     *
     * @param mode push, pull or push-pull
     * @param policy forever or die
     */
    public static Experiment gossip(String mode, String policy, int fanout, int peers, double dead, double loss) {
        return new GossipExperiment(
                word("--mode", mode, GossipConfig.Mode.values()),
                fanout,
                word("--policy", policy, Policy.values()) == Policy.FOREVER,
                peers,
                dead,
                Links.UNIT.loss(loss));
    }

    /**
     * Creates a {@link RumorExperiment}.
     *
     * @param variant push or pull
     */
    public static Experiment rumor(String variant, boolean feedback, boolean counter, int k, int peers, double loss) {
        return new RumorExperiment(
                word("--variant", variant, RumorConfig.Variant.values()), feedback, counter, k, peers, loss);
    }

    /**
     * Creates a {@link FloodExperiment}.
     *
     * @param graph the topology, in the syntax of {@link GraphKind#parse}
     * @param ttl the hop limit, or null for no limit
     * @param latencyTicks the maximum latency of a message, in ticks
     * @param floods the number of consecutive floods
     */
    public static Experiment flood(
            String graph, int peers, @Nullable Integer ttl, double dead, double loss, int latencyTicks, int floods) {
        OptionRange.atLeast("--latency-ticks", latencyTicks, 1);
        return new FloodExperiment(
                GraphKind.parse(graph),
                peers,
                ttl == null ? FloodConfig.UNLIMITED : ttl,
                dead,
                new Links(loss, 1, latencyTicks),
                floods);
    }

    /**
     * Creates a {@link TreeExperiment}.
     *
     * @param protocol stp, rstp, plumtree or bfs
     * @param graph the topology, in the syntax of {@link GraphKind#parse}
     * @param failure peers, root or link
     * @param notified whether the neighbours of dead peers are notified immediately
     * @param threshold the number of hops that a new Plumtree branch must save to replace the current one; null selects
     *     the default, and 0 disables the optimization
     * @param between the number of items published during the repair
     */
    public static Experiment tree(
            String protocol,
            String graph,
            int peers,
            double dead,
            String failure,
            boolean notified,
            @Nullable Integer threshold,
            int between) {
        int hops = threshold == null ? PlumtreeConfig.DEFAULT.thresholdHops() : threshold;
        OptionRange.atLeast("--threshold", hops, 0);
        return new TreeExperiment(
                word("--protocol", protocol, TreeExperiment.Protocol.values()),
                GraphKind.parse(graph),
                peers,
                dead,
                word("--failure", failure, TreeExperiment.Failure.values()),
                notified,
                hops == 0 ? PlumtreeConfig.NO_OPTIMIZATION : hops,
                between);
    }

    /**
     * Creates an experiment with anti-entropy or bimodal multicast.
     *
     * @param mode push, pull or push-pull
     * @param offered the rounds for which an item is offered, or null for no limit
     * @param bimodal whether the run starts with a multicast
     */
    public static Experiment repair(
            String mode,
            int peers,
            double informed,
            double loss,
            double dead,
            @Nullable Integer offered,
            boolean bimodal) {
        return new RepairExperiment(
                word("--mode", mode, AntiEntropyConfig.Mode.values()),
                peers,
                informed,
                loss,
                dead,
                offered == null ? AntiEntropyConfig.FOREVER : offered,
                bimodal);
    }

    /** Returns the enum constant with this command-line name, which is in lower case with dashes. */
    private static <T extends Enum<T>> T word(String what, String text, T[] constants) {
        for (T constant : constants) {
            if (word(constant).equals(text.toLowerCase(Locale.ROOT))) {
                return constant;
            }
        }
        throw new IllegalArgumentException(what + " must be one of "
                + String.join(
                        ", ", Arrays.stream(constants).map(Simulations::word).toList()) + ", not \"" + text + "\"");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
