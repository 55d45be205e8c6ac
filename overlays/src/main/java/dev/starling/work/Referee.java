package dev.starling.work;

import dev.starling.work.Unit.Vote;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Decides which results are accepted, and penalizes the workers that were wrong. */
final class Referee {
    /**
     * The number of faults at which a worker is excluded. Being outvoted by remote workers counts as one fault, because
     * it can happen to an honest worker; contradicting the local worker counts as all of them.
     */
    private static final int FAULTS_MAX = 3;
    /** The number of confirmed results that shows that a worker does not always cheat. */
    private static final int KNOWN_AFTER = 4;

    private final WorkRules rules;
    /** Whether the local worker can currently arbitrate disputes. */
    private final BooleanSupplier decides;

    private final Consumer<? super Unit> changed;
    private final ArrayDeque<Hand> wrong = new ArrayDeque<>();
    private int caught;
    private boolean reviewed;

    /**
     * Creates a validator.
     *
     * @param changed the callback for each unit whose state has changed
     */
    Referee(WorkRules rules, BooleanSupplier decides, Consumer<? super Unit> changed) {
        this.rules = rules;
        this.decides = decides;
        this.changed = changed;
    }

    /** Returns whether any worker has been caught cheating, in which case new workers are tested with known units. */
    boolean isWary() {
        return caught > 0;
    }

    boolean trusts(Hand hand) {
        return hand.own || (rules.alone() != WorkRules.Alone.NOBODY && hand.confirmed >= rules.trustedAfter());
    }

    /** Returns the number of agreeing results required for a unit whose first lease goes to this worker. */
    int copies(Hand hand, RandomGenerator random) {
        if (hand.own) {
            return 1;
        }
        if (!trusts(hand)) {
            return rules.copies();
        }
        double checked = rules.alone() == WorkRules.Alone.STREAK ? 1.0 / hand.confirmed : rules.spotChecks();
        return random.nextDouble() < checked ? rules.copies() : 1;
    }

    /** Records a worker's result and settles, disputes or reopens units accordingly. */
    void vote(Unit unit, Hand hand, Answer answer, Consumer<WorkEvent> tell) {
        unit.votes.add(new Vote(hand, answer));
        hand.answered.add(unit);
        if (hand.own) {
            unit.certain = true;
            settle(unit, answer, tell);
        } else if (unit.certain) {
            judge(unit);
        } else {
            weigh(unit, hand, answer, tell);
        }
        for (Hand next = wrong.poll(); next != null; next = wrong.poll()) {
            fall(next, tell);
        }
        changed.accept(unit);
    }

    private void weigh(Unit unit, Hand hand, Answer answer, Consumer<WorkEvent> tell) {
        if (!trusts(hand)) {
            unit.needed = Math.max(unit.needed, rules.copies());
        }
        int same = unit.agreeOn(answer);
        int others = unit.against(answer);
        if (others == 0 || !rules.remembers()) {
            if (same >= (others == 0 ? unit.needed : rules.copies())) {
                settle(unit, answer, tell);
            }
            return;
        }
        if (same + others == 2) {
            tell.accept(new WorkEvent.Disputed(unit.number));
        }
        if (!unit.ownFailed && decides.getAsBoolean()) {
            reopen(unit, tell);
            unit.disputed = true;
        } else if (same - others >= 2) {
            settle(unit, answer, tell);
        } else {
            reopen(unit, tell);
        }
    }

    private void settle(Unit unit, Answer answer, Consumer<WorkEvent> tell) {
        boolean news = !answer.equals(unit.settled);
        if (news && unit.settled != null) {
            reopen(unit, tell);
        }
        unit.settled = answer;
        unit.disputed = false;
        judge(unit);
        if (news) {
            tell.accept(new WorkEvent.Settled(
                    unit.number,
                    answer,
                    unit.votes.stream()
                            .filter(vote -> vote.answer.equals(answer))
                            .map(vote -> vote.hand.number)
                            .toList()));
        }
    }

    /** Credits or penalizes the workers that reported a result, according to the accepted one. */
    private void judge(Unit unit) {
        boolean confirmed = unit.certain || unit.agreeOn(unit.settled) >= 2;
        for (Vote vote : unit.votes) {
            boolean right = vote.answer.equals(unit.settled);
            if (right && !vote.credited) {
                vote.credited = true;
                vote.hand.credit += vote.answer.fuel();
            }
            if (!vote.judged && (!right || confirmed)) {
                vote.judged = true;
                if (right) {
                    vote.hand.confirmed++;
                } else {
                    vote.hand.confirmed = 0;
                    vote.hand.faults += unit.certain ? FAULTS_MAX : 1;
                    wrong.add(vote.hand);
                }
            }
        }
    }

    /** Reopens all units that depend only on a worker that was wrong, and excludes the worker after too many faults. */
    private void fall(Hand hand, Consumer<WorkEvent> tell) {
        if (!rules.remembers()) {
            return;
        }
        boolean out = hand.faults >= FAULTS_MAX;
        if (out && !hand.out) {
            caught++;
            hand.out = true;
            tell.accept(new WorkEvent.Caught(hand.number));
        }
        for (Unit unit : List.copyOf(hand.answered)) {
            if (unit.certain) {
                continue;
            }
            boolean alone = unit.settled != null
                    && unit.votes.stream().noneMatch(vote -> vote.hand != hand && vote.answer.equals(unit.settled));
            if (out) {
                unit.votes.removeIf(vote -> vote.hand == hand);
            }
            if (alone) {
                reopen(unit, tell);
            }
            changed.accept(unit);
        }
        if (out) {
            hand.answered.clear();
        }
    }

    /**
     * Reviews the results once if any worker was caught. Two cheaters may have agreed before any was caught and have
     * left since, so each unit that depends only on workers with few confirmations needs one more result.
     */
    void review(@Nullable Unit[] units, Consumer<WorkEvent> tell) {
        if (!isWary() || reviewed) {
            return;
        }
        reviewed = true;
        for (Unit unit : units) {
            if (unit != null
                    && unit.settled != null
                    && !unit.certain
                    && unit.votes.stream().noneMatch(this::isKnown)) {
                unit.needed = unit.votes.size() + 1;
                reopen(unit, tell);
                changed.accept(unit);
            }
        }
    }

    private boolean isKnown(Vote vote) {
        return vote.hand.confirmed >= Math.min(KNOWN_AFTER, rules.trustedAfter());
    }

    private void reopen(Unit unit, Consumer<WorkEvent> tell) {
        unit.needed = Math.max(unit.needed, rules.copies());
        if (unit.settled != null) {
            unit.settled = null;
            tell.accept(new WorkEvent.Reopened(unit.number));
        }
    }

    /** Restores a unit that was settled before a restart. */
    void recall(Unit unit, Answer answer, List<Hand> workers) {
        unit.settled = answer;
        for (Hand hand : workers) {
            unit.votes.add(new Vote(hand, answer));
            hand.answered.add(unit);
            unit.certain |= hand.own;
        }
        judge(unit);
    }

    /** Restores the exclusion of a worker that was caught before a restart. */
    void distrust(Hand hand, Consumer<WorkEvent> tell) {
        hand.faults = FAULTS_MAX;
        fall(hand, tell);
    }
}
