package dev.starling.work;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.tables.ExpiryHeap;
import dev.starling.work.WorkMessage.Why;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The submitter of one job, who is its referee: see the package. */
public final class JobMachine
        implements Machine<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> {
    /** More than any computer has cores. */
    private static final int ROOM_MAX = 4096;

    private static final int WORKERS_MAX = 65_536;
    /** While more wait for the submitter's own computer, others decide. */
    private static final int DISPUTES_MAX = 100;
    /** A lease that its worker does not name so long after may have been lost on its way. */
    private static final long ON_THE_WAY_NS = Duration.ofSeconds(10).toNanos();
    /** So long a worker has to come back when its link is gone. */
    private static final long RETURN_NS = Duration.ofSeconds(15).toNanos();
    /** So long after a restart workers go on with what they had. */
    private static final long CLAIMS_NS = Duration.ofMinutes(2).toNanos();
    /** Of what is out for long somebody else gets a copy when there is nothing else left. */
    private static final int COPIES_LOOKED_AT = 64;

    private static final int COPIES_MAX = 2;

    private static final long LOOK_AGAIN_NS = Duration.ofSeconds(1).toNanos();

    private final WorkRules rules;
    private final Workers workers;
    private final @Nullable Unit[] units;
    private final Referee referee;
    private final Supply supply;
    private final Map<Integer, Hand> hands = new TreeMap<>();
    private final ExpiryHeap<LentUnit> expiry = new ExpiryHeap<>();
    /** Oldest first. */
    private final Set<LentUnit> lent = new LinkedHashSet<>();
    /** Who has room, and got nothing. */
    private final Set<Hand> idle = new LinkedHashSet<>();
    /** The submitter's own computer. */
    private final Set<Hand> own = new LinkedHashSet<>();

    private int left;
    private long leases;
    private long computations;
    private long meanNs;
    private long lookAgainNs = Env.NEVER;
    private long claimsUntilNs = Env.NEVER;
    private boolean recalled;
    private boolean finished;

    /** @param count units, from number 0 on */
    public JobMachine(WorkRules rules, int count, Workers workers) {
        this.rules = rules;
        this.workers = workers;
        units = new Unit[count];
        left = count;
        supply = new Supply(count, this::unit);
        referee = new Referee(rules, this::decides, this::changed);
    }

    /** Units without an answer. */
    public int left() {
        return left;
    }

    /** Answers that came, of whatever use. */
    public long computations() {
        return computations;
    }

    /** Whether most of what this worker says is taken without a second opinion. */
    public boolean trusts(int worker) {
        Hand hand = hands.get(worker);
        return hand != null && referee.trusts(hand);
    }

    /** Steps of this worker's answers that were accepted. */
    public long credit(int worker) {
        Hand hand = hands.get(worker);
        return hand == null ? 0 : hand.credit;
    }

    /** Who has a unit now, or has given an answer. */
    public List<Integer> parts(int unit) {
        List<Integer> who = new ArrayList<>();
        Unit present = units[unit];
        if (present != null) {
            present.votes.forEach(vote -> who.add(vote.hand.number));
            present.leases.forEach(lease -> who.add(lease.hand.number));
        }
        return who;
    }

    /** How far a unit is. */
    public enum Stage {
        WAITING,
        /** Somebody has it. */
        LENT,
        /** There is an answer, and it has to be confirmed. */
        ANSWERED,
        /** Two workers differ. */
        DISPUTED,
        DONE,
        /** Nobody came to an end with it. */
        GIVEN_UP
    }

    /** How far a unit is. */
    public Stage stage(int unit) {
        Unit present = units[unit];
        return present == null ? Stage.WAITING : present.stage();
    }

    /**
     * A unit that somebody has.
     *
     * @param sinceNs when he got it
     */
    public record Loan(int unit, int worker, long sinceNs) {}

    /** Who has which units, and at most so many: those first that are out for longest. */
    public List<Loan> loans(int most) {
        return lent.stream()
                .limit(most)
                .map(lease -> new Loan(lease.unit.number, lease.hand.number, lease.sinceNs))
                .toList();
    }

    /** Who has answered, and whether that is the answer by now; nothing is said of those before a restart. */
    public Map<Integer, Boolean> answers(int unit) {
        Map<Integer, Boolean> said = new TreeMap<>();
        Unit present = units[unit];
        if (present != null) {
            present.votes.forEach(vote -> said.put(vote.hand.number, vote.answer.equals(present.settled)));
        }
        return said;
    }

    private Unit unit(int number) {
        Unit present = units[number];
        if (present == null) {
            present = new Unit(number);
            units[number] = present;
        }
        return present;
    }

    private boolean decides() {
        return supply.disputes() < DISPUTES_MAX && computesItself();
    }

    private boolean computesItself() {
        return own.stream().anyMatch(hand -> hand.room > 0 && !hand.out);
    }

    @Override
    public long deadlineNs() {
        return Math.min(expiry.nextNs(), lookAgainNs);
    }

    @Override
    public void handle(
            OverlayInput<WorkMessage, WorkCommand> input, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (input) {
            case OverlayInput.Received<WorkMessage, WorkCommand> in -> {
                Hand hand = hand(in.from());
                if (hand != null) {
                    hand.heardNs = env.nowNs();
                    hand.place = workers.place(hand.number);
                    received(hand, in.message(), env);
                    lend(hand, env);
                }
            }
            case OverlayInput.Command<WorkMessage, WorkCommand> in -> command(in.command(), env);
            case OverlayInput.Tick<WorkMessage, WorkCommand> in -> expire(env);
            case OverlayInput.LinkDown<WorkMessage, WorkCommand> in -> gone(in.peer(), env);
            // A worker says that it is here when it has room.
            case OverlayInput.LinkUp<WorkMessage, WorkCommand> in -> {}
        }
        if (left == 0 && !finished) {
            referee.review(units, tell(env));
        }
        lendToIdle(env);
        if (left == 0 && !finished) {
            finished = true;
            lookAgainNs = Env.NEVER;
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Finished()));
        }
    }

    private @Nullable Hand hand(int number) {
        Hand present = hands.get(number);
        if (present == null && hands.size() < WORKERS_MAX) {
            present = new Hand(number, workers.isOwn(number), workers.place(number));
            hands.put(number, present);
            if (present.own) {
                own.add(present);
            }
        }
        return present;
    }

    private void command(WorkCommand command, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (command) {
            case WorkCommand.Recall c -> {
                Unit unit = unit(c.unit());
                if (!unit.isOver()) {
                    List<Hand> who = new ArrayList<>();
                    for (int worker : c.workers()) {
                        Hand hand = hand(worker);
                        if (hand != null) {
                            who.add(hand);
                        }
                    }
                    // Nobody is tried out with it: its answer may not be known here.
                    unit.known = true;
                    referee.recall(unit, c.answer(), who);
                    left--;
                    supply.changed(unit);
                }
                recalled(env);
            }
            case WorkCommand.Unsettled c -> {
                unsettled(c);
                recalled(env);
            }
            case WorkCommand.Distrust c -> {
                Hand hand = hand(c.worker());
                if (hand != null) {
                    referee.distrust(hand, tell(env));
                }
                recalled(env);
            }
            case WorkCommand.Cores c -> {}
            case WorkCommand.Computed c -> {}
            case WorkCommand.Failed c -> {}
            case WorkCommand.Over c -> {}
        }
    }

    private void unsettled(WorkCommand.Unsettled before) {
        Unit unit = unit(before.unit());
        Hand hand = hand(before.worker());
        if (hand == null || hand.out || unit.isOver() || unit.involves(hand)) {
            return;
        }
        // Whether a spot check was drawn for it is not known any more.
        unit.needed = rules.copies();
        unit.late.remove(hand);
        Answer answer = before.answer();
        if (answer == null) {
            unit.late.add(hand);
        } else if (unit.votes.size() + 1 < unit.needed) {
            // Only a digest was kept, so the last of those who agree has to bring the result itself.
            unit.votes.add(new Unit.Vote(hand, answer));
            hand.answered.add(unit);
            supply.changed(unit);
        }
    }

    private void recalled(Env<?> env) {
        if (!recalled) {
            recalled = true;
            claimsUntilNs = env.nowNs() + CLAIMS_NS;
        }
    }

    private Consumer<WorkEvent> tell(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        return event -> {
            if (event instanceof WorkEvent.Settled) {
                left--;
            } else if (event instanceof WorkEvent.Reopened) {
                left++;
            }
            env.out(new OverlayOutput.Notify<>(event));
        };
    }

    private void changed(Unit unit) {
        supply.changed(unit);
    }

    // ---- what workers say

    private void received(Hand hand, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (message) {
            case WorkMessage.Here m -> here(hand, m, env);
            case WorkMessage.Result m -> {
                if (isUnit(m.unit())) {
                    result(hand, unit(m.unit()), m.answer(), env);
                }
            }
            case WorkMessage.Return m -> {
                if (isUnit(m.unit())) {
                    returned(hand, unit(m.unit()), m.why(), env);
                }
            }
            // What a submitter says.
            case WorkMessage.Lease m -> {}
            case WorkMessage.Drop m -> {}
            case WorkMessage.Thanks m -> {}
        }
    }

    private boolean isUnit(int number) {
        return number >= 0 && number < units.length;
    }

    private void here(Hand hand, WorkMessage.Here here, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        hand.room = Math.clamp(here.room(), 0, ROOM_MAX);
        Set<Integer> held = new HashSet<>(here.held());
        for (LentUnit lease : List.copyOf(hand.leases)) {
            if (held.remove(lease.unit.number)) {
                expiry.move(lease, env.nowNs() + rules.silence().toNanos());
            } else if (env.nowNs() - lease.sinceNs > ON_THE_WAY_NS) {
                end(lease);
            }
        }
        for (int number : held) {
            if (isUnit(number) && claim(hand, unit(number), env.nowNs())) {
                give(hand, unit(number), env.nowNs());
            } else {
                env.out(new OverlayOutput.Send<>(hand.number, new WorkMessage.Drop(number)));
            }
        }
    }

    /** Who was silent for too long, or whose submitter was away, keeps what he has. Nobody else chooses a unit. */
    private boolean claim(Hand hand, Unit unit, long nowNs) {
        if (hand.out || unit.isOver() || unit.involves(hand)) {
            return false;
        }
        if (unit.late.contains(hand)) {
            return true;
        }
        if (!recalled || nowNs >= claimsUntilNs || !unit.leases.isEmpty() || !unit.votes.isEmpty()) {
            return false;
        }
        // Only the worker says that it had this unit, so no spot check was drawn for it.
        unit.needed = Math.max(unit.needed, rules.copies());
        return true;
    }

    private void result(Hand hand, Unit unit, Answer answer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        LentUnit lease = leaseOf(hand, unit);
        boolean asked =
                lease != null || (unit.late.remove(hand) && !unit.involves(hand)) || claim(hand, unit, env.nowNs());
        if (lease != null) {
            long tookNs = env.nowNs() - lease.sinceNs;
            meanNs = meanNs == 0 ? tookNs : (7 * meanNs + tookNs) / 8;
            end(lease);
        }
        if (asked && !hand.out && !unit.givenUp && !finished) {
            hand.failures = 0;
            computations++;
            referee.vote(unit, hand, answer, tell(env));
            if (unit.isOver()) {
                takeBack(unit, env);
            }
        }
        env.out(new OverlayOutput.Send<>(hand.number, new WorkMessage.Thanks(unit.number, hand.credit)));
    }

    private void returned(Hand hand, Unit unit, Why why, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        LentUnit lease = leaseOf(hand, unit);
        if (lease != null) {
            end(lease);
            if (why == Why.BUSY) {
                // No more than it has, until it says that there is room again.
                hand.room = Math.min(hand.room, hand.leases.size());
            } else {
                hand.failures++;
                hand.restsUntilNs = env.nowNs() + rules.silence().toNanos();
                inVain(unit, hand, env);
            }
        }
        if (why == Why.REFUSED) {
            hand.out = true;
            if (hand.own) {
                // All have the same engine: nobody will run the program.
                for (int number = 0; number < units.length; number++) {
                    giveUp(unit(number), env);
                }
            }
        }
        env.out(new OverlayOutput.Send<>(hand.number, new WorkMessage.Thanks(unit.number, hand.credit)));
    }

    /** A unit that costs its workers their processes is tried by the submitter's own computer before it is given up. */
    private void inVain(Unit unit, Hand hand, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        unit.tries++;
        if (hand.own) {
            unit.ownFailed = true;
            unit.disputed = false;
        }
        boolean othersTry =
                unit.tries < rules.tries() && hands.values().stream().anyMatch(other -> !other.own && !other.out);
        if (unit.isOver() || othersTry) {
            supply.changed(unit);
            return;
        }
        if (unit.ownFailed || !computesItself()) {
            giveUp(unit, env);
        } else {
            unit.disputed = true;
        }
        supply.changed(unit);
    }

    private void giveUp(Unit unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (!unit.isOver()) {
            unit.givenUp = true;
            unit.disputed = false;
            left--;
            takeBack(unit, env);
            supply.changed(unit);
            env.out(new OverlayOutput.Notify<>(new WorkEvent.GivenUp(unit.number)));
        }
    }

    // ---- leases

    private void takeBack(Unit unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (LentUnit lease : List.copyOf(unit.leases)) {
            end(lease);
            env.out(new OverlayOutput.Send<>(lease.hand.number, new WorkMessage.Drop(unit.number)));
        }
    }

    private static @Nullable LentUnit leaseOf(Hand hand, Unit unit) {
        for (LentUnit lease : unit.leases) {
            if (lease.hand == hand) {
                return lease;
            }
        }
        return null;
    }

    private void give(Hand hand, Unit unit, long nowNs) {
        LentUnit lease = new LentUnit(unit, hand, nowNs, nowNs + rules.silence().toNanos(), leases++);
        unit.late.remove(hand);
        unit.leases.add(lease);
        hand.leases.add(lease);
        expiry.add(lease);
        lent.add(lease);
        supply.changed(unit);
    }

    private void end(LentUnit lease) {
        lease.unit.leases.remove(lease);
        lease.hand.leases.remove(lease);
        expiry.remove(lease);
        lent.remove(lease);
        supply.changed(lease.unit);
    }

    private void gone(int worker, Env<?> env) {
        Hand hand = hands.get(worker);
        if (hand != null) {
            hand.room = 0;
            idle.remove(hand);
            for (LentUnit lease : hand.leases) {
                expiry.move(lease, Math.min(lease.expiresNs(), env.nowNs() + RETURN_NS));
            }
        }
    }

    private void expire(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (LentUnit lease = expiry.first();
                lease != null && lease.expiresNs() <= env.nowNs();
                lease = expiry.first()) {
            end(lease);
            lease.unit.late.add(lease.hand);
            // Nothing more for it until it says that it is here.
            lease.hand.room = 0;
            idle.remove(lease.hand);
            // The submitter's own computer is silent only when it was asleep, which says nothing about the unit.
            if (!lease.hand.own) {
                inVain(lease.unit, lease.hand, env);
            }
        }
    }

    private void lend(Hand hand, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        idle.remove(hand);
        while (hand.hasRoom() && !finished && !rests(hand, env.nowNs())) {
            Unit unit = supply.draw(hand, referee.isWary(), env.random());
            if (unit == null) {
                unit = longestOut(hand, env.nowNs());
            }
            if (unit == null) {
                idle.add(hand);
                return;
            }
            decide(unit, hand, env);
            give(hand, unit, env.nowNs());
            env.out(new OverlayOutput.Send<>(hand.number, new WorkMessage.Lease(unit.number)));
        }
    }

    /** A broken computer fails much faster than others compute, and would use up the tries of every unit. */
    private boolean rests(Hand hand, long nowNs) {
        return !hand.own && hand.failures >= 2L * rules.tries() && nowNs < hand.restsUntilNs;
    }

    private void lendToIdle(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (supply.isWaiting() || env.nowNs() >= lookAgainNs) {
            // They say twice a minute and more that they are here.
            idle.removeIf(hand -> env.nowNs() - hand.heardNs > rules.silence().toNanos() * 3 / 4);
            List.copyOf(idle).forEach(hand -> lend(hand, env));
            lookAgainNs = Env.NEVER;
        }
        if (idle.isEmpty() || lent.isEmpty()) {
            lookAgainNs = Env.NEVER;
        } else if (lookAgainNs == Env.NEVER) {
            lookAgainNs = env.nowNs() + Math.max(LOOK_AGAIN_NS, meanNs / 4);
        }
    }

    private void decide(Unit unit, Hand hand, Env<?> env) {
        if (unit.votes.isEmpty() && unit.leases.isEmpty()) {
            unit.needed = referee.copies(hand, env.random());
        } else if (!referee.trusts(hand)) {
            unit.needed = Math.max(unit.needed, rules.copies());
        }
    }

    /** No limit holds for the submitter's own computer, so that a job ends although others keep its units for ever. */
    private @Nullable Unit longestOut(Hand hand, long nowNs) {
        int looks = 0;
        for (LentUnit lease : lent) {
            if ((looks++ == COPIES_LOOKED_AT && !hand.own) || nowNs - lease.sinceNs < meanNs) {
                return null;
            }
            Unit unit = lease.unit;
            if (!unit.isOver() && !unit.disputed && (hand.own || unit.open() > -COPIES_MAX) && !unit.involves(hand)) {
                return unit;
            }
        }
        return null;
    }
}
