package dev.starling.lab.nat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.stun.NatCheckMachine;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Runs the check of {@code starling netcheck} behind a simulated NAT, with three STUN servers that have two addresses
 * each.
 */
final class NetcheckExperiment {
    private static final Duration LONGEST = Duration.ofSeconds(10);

    private NetcheckExperiment() {}

    /** Returns whether the check identifies the NAT type correctly. */
    static boolean isRight(NatKind kind, double loss, long seed) {
        Simulator simulator = new Simulator(seed, LinkModel.DEFAULT.loss(loss));
        List<Endpoint> reflectors = List.of(reflector(simulator), reflector(simulator), reflector(simulator));
        List<NatReport> reports = new ArrayList<>();
        simulator
                .add(new NatCheckMachine(reflectors, List.of()), kind, reports::add)
                .open(0, 0);
        return simulator.runUntil(() -> !reports.isEmpty(), LONGEST)
                && isKind(reports.getFirst().kind(), kind);
    }

    /**
     * Returns whether the detected type matches. A double NAT is detected as the outer one, which is the more
     * restrictive.
     */
    private static boolean isKind(Kind found, NatKind kind) {
        return kind.label().equals(found.word()) || kind.label().endsWith("+" + found.word());
    }

    private static Endpoint reflector(Simulator simulator) {
        SimNode<Void, Void> node =
                simulator.add(new StunServerMachine(StunServerMachine.Config.DEFAULT), NatKind.OPEN, event -> {});
        IpAddress second = simulator.secondAddress(node);
        node.open(0, 3478);
        node.open(1, 3479);
        node.open(2, new Endpoint(second, 3478));
        node.open(3, new Endpoint(second, 3479));
        return Objects.requireNonNull(node.local(0));
    }
}
