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

/**
 * The state machine of the submitter of one job, which leases out the units and validates the results. The package
 * documentation describes the protocol.
 */
public final class JobMachine
        implements Machine<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> {
    /** The cap on a worker's announced capacity, which exceeds the core count of any machine. */
    private static final int ROOM_MAX = 4096;

    private static final int WORKERS_MAX = 65_536;
    /** The maximum number of disputes queued for the local worker. Further disputes are decided by remote workers. */
    private static final int DISPUTES_MAX = 100;
    /** The time after which a lease that its worker does not report is presumed lost in transit. */
    private static final long ON_THE_WAY_NS = Duration.ofSeconds(10).toNanos();
    /** The time that a disconnected worker has to reconnect before its leases expire. */
    private static final long RETURN_NS = Duration.ofSeconds(15).toNanos();
    /** The time after a restart of the submitter during which workers may claim the units that they held. */
    private static final long CLAIMS_NS = Duration.ofMinutes(2).toNanos();
    /** The number of oldest leases examined when no unit is left and a slow unit is to be replicated. */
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
    /** The active leases, oldest first. */
    private final Set<LentUnit> lent = new LinkedHashSet<>();
    /** The workers that have free capacity but received no unit. */
    private final Set<Hand> idle = new LinkedHashSet<>();
    /** The workers on the submitter's own machine. */
    private final Set<Hand> own = new LinkedHashSet<>();

    private int left;
    private long leases;
    private long computations;
    private long meanNs;
    private long lookAgainNs = Env.NEVER;
    private long claimsUntilNs = Env.NEVER;
    private boolean recalled;
    private boolean finished;

    /**
     * Creates a job.
     *
     * @param count the number of units, which are numbered from 0
     */
    public JobMachine(WorkRules rules, int count, Workers workers) {
        this.rules = rules;
        this.workers = workers;
        units = new Unit[count];
        left = count;
        supply = new Supply(count, this::unit);
        referee = new Referee(rules, this::decides, this::changed);
    }

    /** Returns the number of units that are neither settled nor abandoned. */
    public int left() {
        return left;
    }

    /** Returns the number of results received for requested units, including redundant and wrong ones. */
    public long computations() {
        return computations;
    }

    /** Returns whether the worker is trusted, so that most of its results are accepted without replication. */
    public boolean trusts(int worker) {
        Hand hand = hands.get(worker);
        return hand != null && referee.trusts(hand);
    }

    /** Returns the total number of steps of the worker's accepted results. */
    public long credit(int worker) {
        Hand hand = hands.get(worker);
        return hand == null ? 0 : hand.credit;
    }

    /** Returns the workers that hold a lease on the unit or have reported a result for it. */
    public List<Integer> parts(int unit) {
        List<Integer> who = new ArrayList<>();
        Unit present = units[unit];
        if (present != null) {
            present.votes.forEach(vote -> who.add(vote.hand.number));
            present.leases.forEach(lease -> who.add(lease.hand.number));
        }
        return who;
    }

    /** The progress of a unit. */
    public enum Stage {
        WAITING,
        /** The unit is leased to a worker. */
        LENT,
        /** The unit has a result that awaits confirmation. */
        ANSWERED,
        /** Two workers have reported different results. */
        DISPUTED,
        DONE,
        /** No worker could complete the unit. */
        GIVEN_UP
    }

    /** Returns the progress of a unit. */
    public Stage stage(int unit) {
        Unit present = units[unit];
        return present == null ? Stage.WAITING : present.stage();
    }

    /**
     * A lease of a unit to a worker.
     *
     * @param sinceNs the time at which the lease began
     */
    public record Loan(int unit, int worker, long sinceNs) {}

    /** Returns up to {@code limit} active leases, oldest first. */
    public List<Loan> loans(int most) {
        return lent.stream()
                .limit(most)
                .map(lease -> new Loan(lease.unit.number, lease.hand.number, lease.sinceNs))
                .toList();
    }

    /**
     * Returns the workers that have reported a result for the unit, each with whether that result is the accepted one.
     * Results from before a restart may be missing.
     */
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
            // A worker announces itself with Here, so this input is ignored.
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
                    // Do not use this unit to test new workers, because its result may not be available locally.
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
        // It is no longer known whether the unit was selected for a spot check, so require replication.
        unit.needed = rules.copies();
        unit.late.remove(hand);
        Answer answer = before.answer();
        if (answer == null) {
            unit.late.add(hand);
        } else if (unit.votes.size() + 1 < unit.needed) {
            // Only a digest was persisted, so the last agreeing worker must supply the result itself.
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

    // ---- messages from workers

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
            // Only a submitter sends these messages.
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

    /**
     * Returns whether a worker may claim a unit for which it has no lease. This is allowed only if its lease timed out
     * or the submitter has just restarted; otherwise workers never choose their units.
     */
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
        // Only the worker claims that it held this unit, so no spot check was drawn for it; require replication.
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
                // Lease nothing more to the worker until it announces free capacity again.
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
                // All workers use the same engine, so none of them will run the program.
                for (int number = 0; number < units.length; number++) {
                    giveUp(unit(number), env);
                }
            }
        }
        env.out(new OverlayOutput.Send<>(hand.number, new WorkMessage.Thanks(unit.number, hand.credit)));
    }

    /**
     * Counts a failed attempt at a unit. A unit that repeatedly kills its workers' processes is tried on the local
     * worker before it is abandoned.
     */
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
            // Lease nothing more to the worker until it announces itself again.
            lease.hand.room = 0;
            idle.remove(lease.hand);
            // The local worker times out only if the machine was suspended, which is not the unit's fault.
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

    /**
     * Returns whether a worker is in backoff after repeated failures. A broken machine fails much faster than others
     * compute, and would otherwise use up the attempts of every unit.
     */
    private boolean rests(Hand hand, long nowNs) {
        return !hand.own && hand.failures >= 2L * rules.tries() && nowNs < hand.restsUntilNs;
    }

    private void lendToIdle(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (supply.isWaiting() || env.nowNs() >= lookAgainNs) {
            // Live workers announce themselves more than twice a minute.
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

    /**
     * Returns the unit with the oldest overdue lease that this worker may replicate, or null. The limits do not apply
     * to the local worker, so a job completes even if remote workers hold its units forever.
     */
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
