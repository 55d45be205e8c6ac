package dev.starling.junit;

import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses the faults of one seed while it runs, and records them as a schedule (ADR 51). */
final class FaultSearch implements FaultSource {
    enum Intensity {
        NONE(1),
        /** A few incidents at random times. */
        LIGHT(5),
        /** One incident after another, so that each hits a healthy system. */
        ROUNDS(12),
        HEAVY(3),
        /** Incidents at a few sites in the code. */
        AIMED(7),
        /** One incident, repeated at any change of state. */
        PURSUING(10),
        SAVAGE(2),
        /** Rounds that each cut the busiest replica off from the others. It is drawn separately, because only some tests allow it. */
        ISOLATING(0);

        final int weight;

        Intensity(int weight) {
            this.weight = weight;
        }
    }

    private static final double ISOLATING_SHARE = 0.15;

    private final List<Fault> permanent;
    private final TimedFaults timed;
    private final @Nullable SiteFaults sites;
    private final LastingFaults lasting;
    private final @Nullable DiskFaults disk;
    private final @Nullable SwitchSearch switches;
    private final List<Fault> schedule = new ArrayList<>();

    FaultSearch(Simulation simulation, Set<FaultKind> kinds, long periodMs) {
        // Each part has a stream of its own, so that it does not shift the choices of the others.
        Function<String, Dice> stream =
                name -> new Dice(SimulatorAccess.simulator(simulation.world()).random(name, 0));
        List<Node> nodes = simulation.nodes();
        boolean threaded = simulation.threads.isPresent();
        lasting = new LastingFaults(stream.apply("lasting faults"), kinds, simulation.tolerances, periodMs);
        disk = threaded ? new DiskFaults(stream.apply("disk faults"), kinds, nodes, periodMs) : null;
        switches = threaded && kinds.contains(FaultKind.TASK_SWITCH)
                ? new SwitchSearch(stream.apply("task switches"), periodMs)
                : null;
        Dice dice = stream.apply("schedule");
        boolean isolating = threaded
                && kinds.contains(FaultKind.PARTITION)
                && nodes.stream().anyMatch(node -> Incidents.canBeIsolated(node, nodes))
                && stream.apply("isolation").chance(ISOLATING_SHARE);
        Intensity intensity = isolating
                ? Intensity.ISOLATING
                : dice.weighted(List.of(Intensity.values()), one -> one.weight).orElseThrow();
        FaultMix mix = new FaultMix(dice, kinds, intensity != Intensity.ROUNDS);
        Incidents incidents = new Incidents(dice, mix, nodes, periodMs);
        long minutes = Math.clamp(periodMs / 60_000, 1, 8);
        permanent = intensity == Intensity.NONE ? List.of() : incidents.permanent();
        timed = new TimedFaults(dice, mix, incidents, periodMs);
        switch (intensity) {
            case NONE, PURSUING -> {}
            case LIGHT -> timed.scatter(dice.uniform(2, 5));
            case ROUNDS -> timed.alternate(dice.logUniform(2, 5 * minutes));
            case ISOLATING -> timed.isolate(dice.uniform(2, 4 * minutes));
            case HEAVY -> timed.scatter(dice.logUniform(5, 12 * minutes));
            case AIMED -> timed.scatter(1);
            case SAVAGE -> timed.scatter(dice.logUniform(12, 30 * minutes));
        }
        sites = switch (intensity) {
            case AIMED, SAVAGE -> new SiteFaults(dice, incidents, new ArmedSites(dice, incidents));
            case PURSUING -> new SiteFaults(dice, incidents, new Pursuit(dice, incidents));
            default -> null;
        };
    }

    @Override
    public SortedSet<Long> timesMs() {
        SortedSet<Long> times = new TreeSet<>(timed.timesMs());
        times.add(0L);
        times.addAll(lasting.timesMs());
        if (disk != null) {
            times.addAll(disk.timesMs());
        }
        return times;
    }

    @Override
    public List<Fault> atTime(long nowMs) {
        List<Fault> faults = new ArrayList<>(nowMs == 0 ? permanent : List.of());
        faults.addAll(timed.at(nowMs));
        if (disk != null) {
            faults.addAll(disk.at(nowMs));
        }
        faults.addAll(lasting.at(nowMs));
        schedule.addAll(faults);
        return faults;
    }

    @Override
    public List<Fault> atStep(Node node, Trigger step, String name, long nowMs) {
        List<Fault> faults = new ArrayList<>(0);
        if (step.step() == Step.SWITCH) {
            if (switches != null) {
                switches.at(node, step, name, nowMs).ifPresent(faults::add);
            }
        } else if (sites != null && !step.step().canOnlyFail()) {
            sites.at(node, step.step(), name, nowMs).forEach(fault -> faults.add(fault.withTrigger(step)));
        }
        schedule.addAll(faults);
        return faults;
    }

    @Override
    public void logged() {
        if (sites != null) {
            sites.logged();
        }
    }

    @Override
    public List<Fault> schedule() {
        return List.copyOf(schedule);
    }
}
