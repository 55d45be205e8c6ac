package dev.starling.internal.programs.work;

import dev.starling.internal.programs.work.WorkUnit.Vote;
import dev.starling.programs.jobs.WorkRules;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which results are accepted, and penalizes the workers that were wrong.
 *
 * <ul>
 *   <li>If two results differ, the submitter computes the unit itself. If it cannot, further volunteers decide by a lead of two.
 *   <li>A volunteer that the submitter has refuted once, or that has been outvoted three times, gets no more work. All units that depend
 *       only on it are recomputed. From then on, new volunteers start with a unit whose result is known. At the end of the job, the results
 *       of all volunteers with hardly any confirmations are checked again.
 *   <li>An unsolicited result is ignored, with two exceptions: a result for an expired lease, and one that a volunteer holds when the
 *       submitter restarts. The latter is accepted for two minutes, and never without confirmation.
 * </ul>
 */
final class ResultValidator {
    /**
     * The number of faults at which a worker is excluded. Being outvoted by remote workers counts as one fault, because
     * it can happen to an honest worker; contradicting the local worker counts as all of them.
     */
    private static final int FAULTS_MAX = 3;
    /** The number of confirmed results that shows that a worker does not always cheat. */
    private static final int KNOWN_AFTER = 4;

    private final WorkRules rules;
    /** Whether the local worker can currently arbitrate disputes. */
    private final BooleanSupplier canArbitrate;

    private final Consumer<? super WorkUnit> changed;
    private final ArrayDeque<WorkerState> wrong = new ArrayDeque<>();
    private int caught;
    private boolean reviewed;

    /**
     * Creates a validator.
     *
     * @param changed the callback for each unit whose state has changed
     */
    ResultValidator(WorkRules rules, BooleanSupplier canArbitrate, Consumer<? super WorkUnit> changed) {
        this.rules = rules;
        this.canArbitrate = canArbitrate;
        this.changed = changed;
    }

    /** Returns whether any worker has been caught cheating, in which case new workers are tested with known units. */
    boolean hasCaughtCheater() {
        return caught > 0;
    }

    boolean trusts(WorkerState worker) {
        return worker.local
                || (rules.unreplicated() != WorkRules.Unreplicated.NOBODY && worker.confirmed >= rules.trustedAfter());
    }

    /** Returns the number of agreeing results required for a unit whose first lease goes to this worker. */
    int copies(WorkerState worker, RandomGenerator random) {
        if (worker.local) {
            return 1;
        }
        if (!trusts(worker)) {
            return rules.copies();
        }
        double checked =
                rules.unreplicated() == WorkRules.Unreplicated.STREAK ? 1.0 / worker.confirmed : rules.spotChecks();
        return random.nextDouble() < checked ? rules.copies() : 1;
    }

    /** Records a worker's result and settles, disputes or reopens units accordingly. */
    void vote(WorkUnit unit, WorkerState worker, Answer answer, Consumer<WorkEvent> events) {
        unit.votes.add(new Vote(worker, answer));
        worker.answered.add(unit);
        if (worker.local) {
            unit.certain = true;
            settle(unit, answer, events);
        } else if (unit.certain) {
            scoreVotes(unit);
        } else {
            tally(unit, worker, answer, events);
        }
        for (WorkerState next = wrong.poll(); next != null; next = wrong.poll()) {
            penalize(next, events);
        }
        changed.accept(unit);
    }

    private void tally(WorkUnit unit, WorkerState worker, Answer answer, Consumer<WorkEvent> events) {
        if (!trusts(worker)) {
            unit.needed = Math.max(unit.needed, rules.copies());
        }
        int same = unit.agreeOn(answer);
        int others = unit.against(answer);
        if (others == 0 || !rules.reopensUnits()) {
            if (same >= (others == 0 ? unit.needed : rules.copies())) {
                settle(unit, answer, events);
            }
            return;
        }
        if (same + others == 2) {
            events.accept(new WorkEvent.Disputed(unit.number));
        }
        if (!unit.localFailed && canArbitrate.getAsBoolean()) {
            reopen(unit, events);
            unit.disputed = true;
        } else if (same - others >= 2) {
            settle(unit, answer, events);
        } else {
            reopen(unit, events);
        }
    }

    private void settle(WorkUnit unit, Answer answer, Consumer<WorkEvent> events) {
        boolean isNew = !answer.equals(unit.settled);
        if (isNew && unit.settled != null) {
            reopen(unit, events);
        }
        unit.settled = answer;
        unit.disputed = false;
        scoreVotes(unit);
        if (isNew) {
            events.accept(new WorkEvent.Settled(
                    unit.number,
                    answer,
                    unit.votes.stream()
                            .filter(vote -> vote.answer.equals(answer))
                            .map(vote -> vote.worker.number)
                            .toList()));
        }
    }

    /** Credits or penalizes the workers that reported a result, according to the accepted one. */
    private void scoreVotes(WorkUnit unit) {
        boolean confirmed = unit.certain || unit.agreeOn(unit.settled) >= 2;
        for (Vote vote : unit.votes) {
            boolean right = vote.answer.equals(unit.settled);
            if (right && !vote.credited) {
                vote.credited = true;
                vote.worker.credit += vote.answer.fuel();
            }
            if (!vote.judged && (!right || confirmed)) {
                vote.judged = true;
                if (right) {
                    vote.worker.confirmed++;
                } else {
                    vote.worker.confirmed = 0;
                    vote.worker.faults += unit.certain ? FAULTS_MAX : 1;
                    wrong.add(vote.worker);
                }
            }
        }
    }

    /** Reopens all units that depend only on a worker that was wrong, and excludes the worker after too many faults. */
    private void penalize(WorkerState worker, Consumer<WorkEvent> events) {
        if (!rules.reopensUnits()) {
            return;
        }
        boolean excluded = worker.faults >= FAULTS_MAX;
        if (excluded && !worker.excluded) {
            caught++;
            worker.excluded = true;
            events.accept(new WorkEvent.Caught(worker.number));
        }
        for (WorkUnit unit : List.copyOf(worker.answered)) {
            if (unit.certain) {
                continue;
            }
            boolean alone = unit.settled != null
                    && unit.votes.stream().noneMatch(vote -> vote.worker != worker && vote.answer.equals(unit.settled));
            if (excluded) {
                unit.votes.removeIf(vote -> vote.worker == worker);
            }
            if (alone) {
                reopen(unit, events);
            }
            changed.accept(unit);
        }
        if (excluded) {
            worker.answered.clear();
        }
    }

    /**
     * Reviews the results once if any worker was caught. Two cheaters may have agreed before any was caught and have
     * left since, so each unit that depends only on workers with few confirmations needs one more result.
     */
    void review(@Nullable WorkUnit[] units, Consumer<WorkEvent> events) {
        if (!hasCaughtCheater() || reviewed) {
            return;
        }
        reviewed = true;
        for (WorkUnit unit : units) {
            if (unit != null
                    && unit.settled != null
                    && !unit.certain
                    && unit.votes.stream().noneMatch(this::isKnown)) {
                unit.needed = unit.votes.size() + 1;
                reopen(unit, events);
                changed.accept(unit);
            }
        }
    }

    private boolean isKnown(Vote vote) {
        return vote.worker.confirmed >= Math.min(KNOWN_AFTER, rules.trustedAfter());
    }

    private void reopen(WorkUnit unit, Consumer<WorkEvent> events) {
        unit.needed = Math.max(unit.needed, rules.copies());
        if (unit.settled != null) {
            unit.settled = null;
            events.accept(new WorkEvent.Reopened(unit.number));
        }
    }

    /** Restores a unit that was settled before a restart. */
    void recall(WorkUnit unit, Answer answer, List<WorkerState> workers) {
        unit.settled = answer;
        for (WorkerState worker : workers) {
            unit.votes.add(new Vote(worker, answer));
            worker.answered.add(unit);
            unit.certain |= worker.local;
        }
        scoreVotes(unit);
    }

    /** Restores the exclusion of a worker that was caught before a restart. */
    void distrust(WorkerState worker, Consumer<WorkEvent> events) {
        worker.faults = FAULTS_MAX;
        penalize(worker, events);
    }
}
