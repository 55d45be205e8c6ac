package dev.starling.simulation;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Lets the seed choose a test's options, limits and number of parties. Each choice depends only on the seed and its name, so a node makes
 * the same one after a restart, and a new choice changes no other.
 */
final class Variety {
    private final Simulation simulation;
    private final boolean varies;

    Variety(Simulation simulation) {
        this(simulation, /* varies= */ true);
    }

    private Variety(Simulation simulation, boolean varies) {
        this.simulation = simulation;
        this.varies = varies;
    }

    /** Always takes the first option and the default peer, so that a test with stored replay codes can share a varied workload. */
    static Variety none(Simulation simulation) {
        return new Variety(simulation, /* varies= */ false);
    }

    <T> T oneOf(String name, List<T> options) {
        if (!varies) {
            return options.getFirst();
        }
        RandomGenerator random = SimulatorAccess.simulator(simulation.world()).random("variety of " + name, 0);
        T chosen = options.get(random.nextInt(options.size()));
        simulation.log(name + ": " + chosen);
        return chosen;
    }

    boolean chooses(String name) {
        return oneOf(name, List.of(false, true));
    }

    int between(String name, int min, int max) {
        return oneOf(name, IntStream.rangeClosed(min, max).boxed().toList());
    }

    /** Adds replicas that are named PREFIX1, PREFIX2 and so on. */
    List<Node> nodes(String prefix, int min, int max, Node.Program program) {
        return IntStream.rangeClosed(1, between(prefix + " nodes", min, max))
                .mapToObj(number -> simulation.node(prefix + number, program))
                .toList();
    }

    /** Runs a period of faults, during a part of which the networks of some nodes half work. */
    void runWithFaults(Duration period) {
        for (Node node : simulation.nodes()) {
            String kind = oneOf(
                    "network of " + node,
                    List.of(
                            "sound",
                            "sound",
                            "sound",
                            "size limit",
                            "lost batches",
                            "throttled UDP",
                            "no UDP",
                            "deep queue"));
            Duration start = period.multipliedBy(between("percent before the impairment of " + node, 0, 50))
                    .dividedBy(100);
            Duration length = period.multipliedBy(between("percent with the impairment of " + node, 10, 40))
                    .dividedBy(100);
            SimulatedHost host = node.host();
            Runnable impair = switch (kind) {
                case "size limit" -> () -> host.impairUdp(Rule.dropLargerThan(1100), length);
                case "lost batches" -> () -> host.dropUdpBatches(length);
                case "throttled UDP" -> () -> host.impairUdp(Rule.throttle(16_000, 8_000, Duration.ZERO), length);
                case "no UDP" -> () -> host.impairUdp(Rule.always(Rule.Verdict.DROP), length);
                case "deep queue" -> () -> host.impair(Rule.throttle(50_000, 1500, Duration.ofSeconds(3)), length);
                default -> null;
            };
            if (impair != null) {
                simulation.world().at(simulation.now().plus(start), impair);
            }
        }
        simulation.runWithFaults(period);
    }

    Peer openPeer(Node node) {
        return openPeer(node, options -> {});
    }

    /** Opens a node's peer with options that must not change the behaviour of any feature. */
    Peer openPeer(Node node, Consumer<PeerOptions> more) {
        if (!varies) {
            return node.openPeer(more);
        }
        List<String> security = oneOf("security of " + node, List.of(List.of("noise", "tls"), List.of("tls", "noise")));
        boolean fixedWindows = chooses("fixed windows of " + node);
        boolean onlyTcp = oneOf("only TCP at " + node, List.of(false, false, true));
        return node.openPeer(options -> {
            options.security(security);
            if (onlyTcp) {
                options.listen("/ip4/0.0.0.0/tcp/0");
            }
            if (fixedWindows) {
                options.yamux(yamux -> yamux.windows(YamuxConfig.Windows.fixed()));
            }
            more.accept(options);
        });
    }
}
