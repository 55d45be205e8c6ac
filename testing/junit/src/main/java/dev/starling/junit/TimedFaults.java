package dev.starling.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Starts incidents at random times. It draws the times in advance, and the victims and kinds when a time has come. */
final class TimedFaults {
    private enum Relation {
        INDEPENDENT,
        /** The incident hits the previous victim around the end of its fault, because recovery is the least tested code. */
        DURING_RECOVERY,
        /** The previous incident happens again soon after its end, as in a restart loop or on a flapping link. */
        REPEATED,
        /** The incident separates the busiest replica, which is probably a leader, from the others. */
        ISOLATING
    }

    private record Slot(long series, Relation relation, long durationMs) {}

    private record Strike(Node victim, Incident incident) {}

    private final Dice dice;
    private final FaultMix mix;
    private final Incidents incidents;
    private final long periodMs;
    private final NavigableMap<Long, Slot> slots = new TreeMap<>();
    private final Map<Long, Strike> latestOfSeries = new HashMap<>();

    TimedFaults(Dice dice, FaultMix mix, Incidents incidents, long periodMs) {
        this.dice = dice;
        this.mix = mix;
        this.incidents = incidents;
        this.periodMs = periodMs;
    }

    /** Plans series of incidents that may overlap. */
    void scatter(long count) {
        for (long series = 0; series < count; series++) {
            plan(series, count);
        }
        slots.tailMap(periodMs).clear();
    }

    /** Plans one incident after another, with time to recover between them, as Jepsen's nemesis does. */
    void alternate(long rounds) {
        alternate(rounds, Relation.INDEPENDENT);
    }

    /** Plans rounds in which a leader may keep serving some clients while its successor serves the others. */
    void isolate(long rounds) {
        alternate(rounds, Relation.ISOLATING);
    }

    private void alternate(long rounds, Relation relation) {
        long roundMs = periodMs / rounds;
        for (long round = 0; round < rounds; round++) {
            long calmMs = dice.uniform(roundMs / 5, 2 * roundMs / 5);
            slots.put(round * roundMs + calmMs, new Slot(round, relation, roundMs - calmMs));
        }
    }

    private void plan(long series, long count) {
        long startMs = dice.chance(0.1)
                ? dice.logUniform(1, Math.min(periodMs, 3_000)) - 1
                : dice.uniform(0, periodMs * 9 / 10);
        if (dice.chance(0.12)) {
            long durationMs = dice.logUniform(20, 2_000);
            for (long left = dice.uniform(3, 6); left > 0; left--) {
                slots.put(startMs, new Slot(series, Relation.REPEATED, durationMs));
                startMs += durationMs + dice.logUniform(10, 3_000);
            }
            return;
        }
        Relation relation = Relation.INDEPENDENT;
        do {
            long durationMs = duration(count);
            slots.put(startMs, new Slot(series, relation, durationMs));
            startMs = Math.max(startMs + 1, startMs + durationMs + dice.uniform(-1_000, 2_000));
            relation = Relation.DURING_RECOVERY;
        } while (dice.chance(0.25));
    }

    /** Many faults are shorter than few, so that the application still makes progress between them. */
    private long duration(long count) {
        long typicalMs = Math.max(200, Math.min(periodMs, 2 * periodMs / count));
        return dice.chance(0.6) ? dice.uniform(typicalMs / 5, typicalMs) : dice.logUniform(100, periodMs);
    }

    Set<Long> timesMs() {
        return slots.keySet();
    }

    /** Returns the faults that begin at this time. */
    List<Fault> at(long nowMs) {
        Slot slot = slots.get(nowMs);
        if (slot == null) {
            return List.of();
        }
        if (slot.relation() == Relation.ISOLATING) {
            return incidents.isolateBusiestReplica(nowMs, slot.durationMs());
        }
        Strike previous = latestOfSeries.get(slot.series());
        Node victim = previous == null ? incidents.drawVictim().orElse(null) : previous.victim();
        if (victim == null) {
            return List.of();
        }
        Incident incident = previous != null && slot.relation() == Relation.REPEATED
                ? previous.incident()
                : incidents.draw(mix.draw(victim), slot.durationMs());
        latestOfSeries.put(slot.series(), new Strike(victim, incident));
        return incidents.faults(incident, victim, nowMs);
    }
}
