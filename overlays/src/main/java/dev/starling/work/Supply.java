package dev.starling.work;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the unit to lease to a worker. The submitter draws at random, so a worker can choose neither its units nor
 * the workers that replicate them.
 */
final class Supply {
    /** The maximum number of open units examined to find one that the worker may have. */
    private static final int LOOKS = 32;

    private final IntFunction<Unit> units;
    private final UnitBag fresh;
    private final UnitBag open;
    private final ArrayDeque<Unit> disputed = new ArrayDeque<>();
    /** The units whose result is certain. They are used to test new workers. */
    private final List<Unit> known = new ArrayList<>();

    Supply(int count, IntFunction<Unit> units) {
        this.units = units;
        fresh = new UnitBag(count, true);
        open = new UnitBag(count, false);
    }

    int disputes() {
        return disputed.size();
    }

    /** Returns whether any unit is available for a lease. */
    boolean isWaiting() {
        return fresh.size() > 0 || open.size() > 0 || !disputed.isEmpty();
    }

    /** Updates the queues after the state of a unit has changed. */
    void changed(Unit unit) {
        fresh.remove(unit.number);
        if (unit.open() > 0) {
            open.add(unit.number);
        } else {
            open.remove(unit.number);
        }
        if (unit.disputed && unit.leases.stream().noneMatch(lease -> lease.hand.own) && !disputed.contains(unit)) {
            disputed.add(unit);
        }
        if (unit.certain && !unit.known) {
            unit.known = true;
            known.add(unit);
        }
    }

    /** Returns a unit for the worker, or null if there is no unit that it may have. */
    @Nullable
    Unit draw(Hand hand, boolean wary, RandomGenerator random) {
        if (hand.own) {
            return drawOwn(hand, random);
        }
        if (wary && hand.confirmed == 0 && hand.answered.isEmpty() && !known.isEmpty()) {
            Unit trial = known.get(random.nextInt(known.size()));
            if (!trial.involves(hand)) {
                return trial;
            }
        }
        Unit second = fromOpen(hand, random);
        return second == null ? fromFresh(random) : second;
    }

    private @Nullable Unit drawOwn(Hand hand, RandomGenerator random) {
        for (Unit unit = disputed.poll(); unit != null; unit = disputed.poll()) {
            if (unit.disputed) {
                return unit;
            }
        }
        Unit first = fromFresh(random);
        return first == null ? fromOpen(hand, random) : first;
    }

    private @Nullable Unit fromFresh(RandomGenerator random) {
        return fresh.size() == 0 ? null : units.apply(fresh.at(random.nextInt(fresh.size())));
    }

    /**
     * Returns a unit that needs another replica, or null. Replicas take priority over new units; otherwise half of all
     * units would be left for recomputation at the end.
     */
    private @Nullable Unit fromOpen(Hand hand, RandomGenerator random) {
        int size = open.size();
        if (size == 0) {
            return null;
        }
        int from = random.nextInt(size);
        for (int i = 0; i < Math.min(LOOKS, size); i++) {
            Unit unit = units.apply(open.at((from + i) % size));
            if (!unit.involves(hand)) {
                return unit;
            }
        }
        return null;
    }
}
