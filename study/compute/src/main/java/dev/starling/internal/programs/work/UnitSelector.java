package dev.starling.internal.programs.work;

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
final class UnitSelector {
    /** The maximum number of open units examined to find one that the worker may have. */
    private static final int CANDIDATES_MAX = 32;

    private final IntFunction<WorkUnit> units;
    private final UnitSet fresh;
    private final UnitSet open;
    private final ArrayDeque<WorkUnit> disputed = new ArrayDeque<>();
    /** The units whose result is certain. They are used to test new workers. */
    private final List<WorkUnit> known = new ArrayList<>();

    UnitSelector(int count, IntFunction<WorkUnit> units) {
        this.units = units;
        fresh = new UnitSet(count, true);
        open = new UnitSet(count, false);
    }

    int disputes() {
        return disputed.size();
    }

    /** Returns whether any unit is available for a lease. */
    boolean hasAvailableUnits() {
        return fresh.size() > 0 || open.size() > 0 || !disputed.isEmpty();
    }

    /** Updates the queues after the state of a unit has changed. */
    void changed(WorkUnit unit) {
        fresh.remove(unit.number);
        if (unit.leasesNeeded() > 0) {
            open.add(unit.number);
        } else {
            open.remove(unit.number);
        }
        if (unit.disputed && unit.leases.stream().noneMatch(lease -> lease.worker.local) && !disputed.contains(unit)) {
            disputed.add(unit);
        }
        if (unit.certain && !unit.known) {
            unit.known = true;
            known.add(unit);
        }
    }

    /** Returns a unit for the worker, or null if there is no unit that it may have. */
    @Nullable
    WorkUnit draw(WorkerState worker, boolean testNewWorkers, RandomGenerator random) {
        if (worker.local) {
            return drawForLocalWorker(worker, random);
        }
        if (testNewWorkers && worker.confirmed == 0 && worker.answered.isEmpty() && !known.isEmpty()) {
            WorkUnit trial = known.get(random.nextInt(known.size()));
            if (!trial.involves(worker)) {
                return trial;
            }
        }
        WorkUnit second = fromOpen(worker, random);
        return second == null ? fromFresh(random) : second;
    }

    private @Nullable WorkUnit drawForLocalWorker(WorkerState worker, RandomGenerator random) {
        for (WorkUnit unit = disputed.poll(); unit != null; unit = disputed.poll()) {
            if (unit.disputed) {
                return unit;
            }
        }
        WorkUnit first = fromFresh(random);
        return first == null ? fromOpen(worker, random) : first;
    }

    private @Nullable WorkUnit fromFresh(RandomGenerator random) {
        return fresh.size() == 0 ? null : units.apply(fresh.at(random.nextInt(fresh.size())));
    }

    /**
     * Returns a unit that needs another replica, or null. Replicas take priority over new units; otherwise half of all
     * units would be left for recomputation at the end.
     */
    private @Nullable WorkUnit fromOpen(WorkerState worker, RandomGenerator random) {
        int size = open.size();
        if (size == 0) {
            return null;
        }
        int from = random.nextInt(size);
        for (int i = 0; i < Math.min(CANDIDATES_MAX, size); i++) {
            WorkUnit unit = units.apply(open.at((from + i) % size));
            if (!unit.involves(worker)) {
                return unit;
            }
        }
        return null;
    }
}
