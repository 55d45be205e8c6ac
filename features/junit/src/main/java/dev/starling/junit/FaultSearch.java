package dev.starling.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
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
        SAVAGE(2);

        final int weight;

        Intensity(int weight) {
            this.weight = weight;
        }
    }

    private final List<Fault> permanent;
    private final TimedFaults timed;
    private final @Nullable SiteFaults sites;
    private final List<Fault> schedule = new ArrayList<>();

    FaultSearch(RandomGenerator random, Set<FaultKind> kinds, List<Node> nodes, long periodMs) {
        Dice dice = new Dice(random);
        Intensity intensity =
                dice.weighted(List.of(Intensity.values()), one -> one.weight).orElseThrow();
        FaultMix mix = new FaultMix(dice, kinds, intensity != Intensity.ROUNDS);
        Incidents incidents = new Incidents(dice, mix, nodes, periodMs);
        long minutes = Math.clamp(periodMs / 60_000, 1, 8);
        permanent = intensity == Intensity.NONE ? List.of() : incidents.permanent();
        timed = new TimedFaults(dice, mix, incidents, periodMs);
        switch (intensity) {
            case NONE, PURSUING -> {}
            case LIGHT -> timed.scatter(dice.uniform(2, 5));
            case ROUNDS -> timed.alternate(dice.logUniform(2, 5 * minutes));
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
        return times;
    }

    @Override
    public List<Fault> atTime(long nowMs) {
        List<Fault> faults = new ArrayList<>(nowMs == 0 ? permanent : List.of());
        faults.addAll(timed.at(nowMs));
        schedule.addAll(faults);
        return faults;
    }

    @Override
    public List<Fault> atStep(Node node, Trigger step, String name, long nowMs) {
        if (sites == null) {
            return List.of();
        }
        List<Fault> faults = new ArrayList<>(sites.at(node, step.step(), name, nowMs));
        faults.replaceAll(fault -> fault.withTrigger(step));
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
