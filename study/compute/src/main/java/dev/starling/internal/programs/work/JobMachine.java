package dev.starling.internal.programs.work;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.collections.ExpiryHeap;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.programs.work.WorkMessage.Why;
import dev.starling.programs.jobs.WorkRules;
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
    private static final int CAPACITY_MAX = 4096;

    private static final int WORKERS_MAX = 65_536;
    /** The maximum number of disputes queued for the local worker. Further disputes are decided by remote workers. */
    private static final int DISPUTES_MAX = 100;
    /** The time after which a lease that its worker does not report is presumed lost in transit. */
    private static final long LEASE_TRANSIT_NS = Duration.ofSeconds(10).toNanos();
    /** The time that a disconnected worker has to reconnect before its leases expire. */
    private static final long RECONNECT_GRACE_NS = Duration.ofSeconds(15).toNanos();
    /** The time after a restart of the submitter during which workers may claim the units that they held. */
    private static final long CLAIMS_NS = Duration.ofMinutes(2).toNanos();
    /** The number of oldest leases examined when no unit is left and a slow unit is to be replicated. */
    private static final int LEASES_EXAMINED_MAX = 64;

    private static final int COPIES_MAX = 2;

    private static final long RESCAN_NS = Duration.ofSeconds(1).toNanos();

    private final WorkRules rules;
    private final Workers workers;
    private final @Nullable WorkUnit[] units;
    private final ResultValidator validator;
    private final UnitSelector selector;
    private final Map<Integer, WorkerState> workerStates = new TreeMap<>();
    private final ExpiryHeap<UnitLease> expiry = new ExpiryHeap<>();
    /** The active leases, oldest first. */
    private final Set<UnitLease> activeLeases = new LinkedHashSet<>();
    /** The workers that have free capacity but received no unit. */
    private final Set<WorkerState> idle = new LinkedHashSet<>();
    /** The workers on the submitter's own machine. */
    private final Set<WorkerState> localWorkers = new LinkedHashSet<>();

    private int unitsLeft;
    private long leases;
    private long computations;
    private long meanNs;
    private long rescanNs = Env.NEVER;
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
        units = new WorkUnit[count];
        unitsLeft = count;
        selector = new UnitSelector(count, this::unit);
        validator = new ResultValidator(rules, this::canArbitrate, this::changed);
    }

    /** Returns the number of units that are neither settled nor abandoned. */
    public int left() {
        return unitsLeft;
    }

    /** Returns the number of results received for requested units, including redundant and wrong ones. */
    public long computations() {
        return computations;
    }

    /** Returns whether the worker is trusted, so that most of its results are accepted without replication. */
    public boolean trusts(int worker) {
        WorkerState state = workerStates.get(worker);
        return state != null && validator.trusts(state);
    }

    /** Returns the total number of steps of the worker's accepted results. */
    public long credit(int worker) {
        WorkerState state = workerStates.get(worker);
        return state == null ? 0 : state.credit;
    }

    /** Returns the workers that hold a lease on the unit or have reported a result for it. */
    public List<Integer> parts(int unit) {
        List<Integer> participants = new ArrayList<>();
        WorkUnit present = units[unit];
        if (present != null) {
            present.votes.forEach(vote -> participants.add(vote.worker.number));
            present.leases.forEach(lease -> participants.add(lease.worker.number));
        }
        return participants;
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
        WorkUnit present = units[unit];
        return present == null ? Stage.WAITING : present.stage();
    }

    /**
     * A lease of a unit to a worker.
     *
     * @param sinceNs the time at which the lease began
     */
    public record Loan(int unit, int worker, long sinceNs) {}

    /** Returns up to {@code limit} active leases, oldest first. */
    public List<Loan> loans(int limit) {
        return activeLeases.stream()
                .limit(limit)
                .map(lease -> new Loan(lease.unit.number, lease.worker.number, lease.sinceNs))
                .toList();
    }

    /**
     * Returns the workers that have reported a result for the unit, each with whether that result is the accepted one.
     * Results from before a restart may be missing.
     */
    public Map<Integer, Boolean> answers(int unit) {
        Map<Integer, Boolean> results = new TreeMap<>();
        WorkUnit present = units[unit];
        if (present != null) {
            present.votes.forEach(vote -> results.put(vote.worker.number, vote.answer.equals(present.settled)));
        }
        return results;
    }

    private WorkUnit unit(int number) {
        WorkUnit present = units[number];
        if (present == null) {
            present = new WorkUnit(number);
            units[number] = present;
        }
        return present;
    }

    private boolean canArbitrate() {
        return selector.disputes() < DISPUTES_MAX && hasLocalWorker();
    }

    private boolean hasLocalWorker() {
        return localWorkers.stream().anyMatch(state -> state.capacity > 0 && !state.excluded);
    }

    @Override
    public long deadlineNs() {
        return Math.min(expiry.nextNs(), rescanNs);
    }

    @Override
    public void handle(
            OverlayInput<WorkMessage, WorkCommand> input, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (input) {
            case OverlayInput.Received<WorkMessage, WorkCommand> in -> {
                WorkerState state = stateOf(in.from());
                if (state != null) {
                    state.lastSeenNs = env.nowNs();
                    state.location = workers.place(state.number);
                    received(state, in.message(), env);
                    leaseUnits(state, env);
                }
            }
            case OverlayInput.Command<WorkMessage, WorkCommand> in -> command(in.command(), env);
            case OverlayInput.Tick<WorkMessage, WorkCommand> in -> expire(env);
            case OverlayInput.LinkDown<WorkMessage, WorkCommand> in -> onDisconnect(in.peer(), env);
            // A worker announces itself with Here, so this input is ignored.
            case OverlayInput.LinkUp<WorkMessage, WorkCommand> in -> {}
        }
        if (unitsLeft == 0 && !finished) {
            validator.review(units, eventSink(env));
        }
        leaseToIdleWorkers(env);
        if (unitsLeft == 0 && !finished) {
            finished = true;
            rescanNs = Env.NEVER;
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Finished()));
        }
    }

    private @Nullable WorkerState stateOf(int number) {
        WorkerState present = workerStates.get(number);
        if (present == null && workerStates.size() < WORKERS_MAX) {
            present = new WorkerState(number, workers.isOwn(number), workers.place(number));
            workerStates.put(number, present);
            if (present.local) {
                localWorkers.add(present);
            }
        }
        return present;
    }

    private void command(WorkCommand command, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (command) {
            case WorkCommand.Recall c -> {
                WorkUnit unit = unit(c.unit());
                if (!unit.isOver()) {
                    List<WorkerState> participants = new ArrayList<>();
                    for (int worker : c.workers()) {
                        WorkerState state = stateOf(worker);
                        if (state != null) {
                            participants.add(state);
                        }
                    }
                    // Do not use this unit to test new workers, because its result may not be available locally.
                    unit.known = true;
                    validator.recall(unit, c.answer(), participants);
                    unitsLeft--;
                    selector.changed(unit);
                }
                recalled(env);
            }
            case WorkCommand.Unsettled c -> {
                unsettled(c);
                recalled(env);
            }
            case WorkCommand.Distrust c -> {
                WorkerState state = stateOf(c.worker());
                if (state != null) {
                    validator.distrust(state, eventSink(env));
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
        WorkUnit unit = unit(before.unit());
        WorkerState state = stateOf(before.worker());
        if (state == null || state.excluded || unit.isOver() || unit.involves(state)) {
            return;
        }
        // It is no longer known whether the unit was selected for a spot check, so require replication.
        unit.needed = rules.copies();
        unit.late.remove(state);
        Answer answer = before.answer();
        if (answer == null) {
            unit.late.add(state);
        } else if (unit.votes.size() + 1 < unit.needed) {
            // Only a digest was persisted, so the last agreeing worker must supply the result itself.
            unit.votes.add(new WorkUnit.Vote(state, answer));
            state.answered.add(unit);
            selector.changed(unit);
        }
    }

    private void recalled(Env<?> env) {
        if (!recalled) {
            recalled = true;
            claimsUntilNs = env.nowNs() + CLAIMS_NS;
        }
    }

    private Consumer<WorkEvent> eventSink(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        return event -> {
            if (event instanceof WorkEvent.Settled) {
                unitsLeft--;
            } else if (event instanceof WorkEvent.Reopened) {
                unitsLeft++;
            }
            env.out(new OverlayOutput.Notify<>(event));
        };
    }

    private void changed(WorkUnit unit) {
        selector.changed(unit);
    }

    // ---- messages from workers

    private void received(
            WorkerState state, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (message) {
            case WorkMessage.Here m -> onHere(state, m, env);
            case WorkMessage.Result m -> {
                if (isUnit(m.unit())) {
                    onResult(state, unit(m.unit()), m.answer(), env);
                }
            }
            case WorkMessage.Return m -> {
                if (isUnit(m.unit())) {
                    onReturn(state, unit(m.unit()), m.why(), env);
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

    private void onHere(
            WorkerState state, WorkMessage.Here here, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        state.capacity = Math.clamp(here.room(), 0, CAPACITY_MAX);
        Set<Integer> held = new HashSet<>(here.held());
        for (UnitLease lease : List.copyOf(state.leases)) {
            if (held.remove(lease.unit.number)) {
                expiry.move(lease, env.nowNs() + rules.leaseTimeout().toNanos());
            } else if (env.nowNs() - lease.sinceNs > LEASE_TRANSIT_NS) {
                endLease(lease);
            }
        }
        for (int number : held) {
            if (isUnit(number) && claim(state, unit(number), env.nowNs())) {
                startLease(state, unit(number), env.nowNs());
            } else {
                env.out(new OverlayOutput.Send<>(state.number, new WorkMessage.Drop(number)));
            }
        }
    }

    /**
     * Returns whether a worker may claim a unit for which it has no lease. This is allowed only if its lease timed out
     * or the submitter has just restarted; otherwise workers never choose their units.
     */
    private boolean claim(WorkerState state, WorkUnit unit, long nowNs) {
        if (state.excluded || unit.isOver() || unit.involves(state)) {
            return false;
        }
        if (unit.late.contains(state)) {
            return true;
        }
        if (!recalled || nowNs >= claimsUntilNs || !unit.leases.isEmpty() || !unit.votes.isEmpty()) {
            return false;
        }
        // Only the worker claims that it held this unit, so no spot check was drawn for it; require replication.
        unit.needed = Math.max(unit.needed, rules.copies());
        return true;
    }

    private void onResult(
            WorkerState state, WorkUnit unit, Answer answer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        UnitLease lease = leaseOf(state, unit);
        boolean asked =
                lease != null || (unit.late.remove(state) && !unit.involves(state)) || claim(state, unit, env.nowNs());
        if (lease != null) {
            long tookNs = env.nowNs() - lease.sinceNs;
            meanNs = meanNs == 0 ? tookNs : (7 * meanNs + tookNs) / 8;
            endLease(lease);
        }
        if (asked && !state.excluded && !unit.givenUp && !finished) {
            state.failures = 0;
            computations++;
            validator.vote(unit, state, answer, eventSink(env));
            if (unit.isOver()) {
                revokeLeases(unit, env);
            }
        }
        env.out(new OverlayOutput.Send<>(state.number, new WorkMessage.Thanks(unit.number, state.credit)));
    }

    private void onReturn(
            WorkerState state, WorkUnit unit, Why reason, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        UnitLease lease = leaseOf(state, unit);
        if (lease != null) {
            endLease(lease);
            if (reason == Why.BUSY) {
                // Lease nothing more to the worker until it announces free capacity again.
                state.capacity = Math.min(state.capacity, state.leases.size());
            } else {
                state.failures++;
                state.backoffUntilNs = env.nowNs() + rules.leaseTimeout().toNanos();
                onFailedAttempt(unit, state, env);
            }
        }
        if (reason == Why.REFUSED) {
            state.excluded = true;
            if (state.local) {
                // All workers use the same engine, so none of them will run the program.
                for (int number = 0; number < units.length; number++) {
                    giveUp(unit(number), env);
                }
            }
        }
        env.out(new OverlayOutput.Send<>(state.number, new WorkMessage.Thanks(unit.number, state.credit)));
    }

    /**
     * Counts a failed attempt at a unit. A unit that repeatedly kills its workers' processes is tried on the local
     * worker before it is abandoned.
     */
    private void onFailedAttempt(
            WorkUnit unit, WorkerState state, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        unit.tries++;
        if (state.local) {
            unit.localFailed = true;
            unit.disputed = false;
        }
        boolean othersTry = unit.tries < rules.tries()
                && workerStates.values().stream().anyMatch(other -> !other.local && !other.excluded);
        if (unit.isOver() || othersTry) {
            selector.changed(unit);
            return;
        }
        if (unit.localFailed || !hasLocalWorker()) {
            giveUp(unit, env);
        } else {
            unit.disputed = true;
        }
        selector.changed(unit);
    }

    private void giveUp(WorkUnit unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (!unit.isOver()) {
            unit.givenUp = true;
            unit.disputed = false;
            unitsLeft--;
            revokeLeases(unit, env);
            selector.changed(unit);
            env.out(new OverlayOutput.Notify<>(new WorkEvent.GivenUp(unit.number)));
        }
    }

    // ---- leases

    private void revokeLeases(WorkUnit unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (UnitLease lease : List.copyOf(unit.leases)) {
            endLease(lease);
            env.out(new OverlayOutput.Send<>(lease.worker.number, new WorkMessage.Drop(unit.number)));
        }
    }

    private static @Nullable UnitLease leaseOf(WorkerState state, WorkUnit unit) {
        for (UnitLease lease : unit.leases) {
            if (lease.worker == state) {
                return lease;
            }
        }
        return null;
    }

    private void startLease(WorkerState state, WorkUnit unit, long nowNs) {
        UnitLease lease =
                new UnitLease(unit, state, nowNs, nowNs + rules.leaseTimeout().toNanos(), leases++);
        unit.late.remove(state);
        unit.leases.add(lease);
        state.leases.add(lease);
        expiry.add(lease);
        activeLeases.add(lease);
        selector.changed(unit);
    }

    private void endLease(UnitLease lease) {
        lease.unit.leases.remove(lease);
        lease.worker.leases.remove(lease);
        expiry.remove(lease);
        activeLeases.remove(lease);
        selector.changed(lease.unit);
    }

    private void onDisconnect(int worker, Env<?> env) {
        WorkerState state = workerStates.get(worker);
        if (state != null) {
            state.capacity = 0;
            idle.remove(state);
            for (UnitLease lease : state.leases) {
                expiry.move(lease, Math.min(lease.expiresNs(), env.nowNs() + RECONNECT_GRACE_NS));
            }
        }
    }

    private void expire(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (UnitLease lease = expiry.first();
                lease != null && lease.expiresNs() <= env.nowNs();
                lease = expiry.first()) {
            endLease(lease);
            lease.unit.late.add(lease.worker);
            // Lease nothing more to the worker until it announces itself again.
            lease.worker.capacity = 0;
            idle.remove(lease.worker);
            // The local worker times out only if the machine was suspended, which is not the unit's fault.
            if (!lease.worker.local) {
                onFailedAttempt(lease.unit, lease.worker, env);
            }
        }
    }

    private void leaseUnits(WorkerState state, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        idle.remove(state);
        while (state.hasCapacity() && !finished && !inBackoff(state, env.nowNs())) {
            WorkUnit unit = selector.draw(state, validator.hasCaughtCheater(), env.random());
            if (unit == null) {
                unit = findStraggler(state, env.nowNs());
            }
            if (unit == null) {
                idle.add(state);
                return;
            }
            chooseQuorum(unit, state, env);
            startLease(state, unit, env.nowNs());
            env.out(new OverlayOutput.Send<>(state.number, new WorkMessage.Lease(unit.number)));
        }
    }

    /**
     * Returns whether a worker is in backoff after repeated failures. A broken machine fails much faster than others
     * compute, and would otherwise use up the attempts of every unit.
     */
    private boolean inBackoff(WorkerState state, long nowNs) {
        return !state.local && state.failures >= 2L * rules.tries() && nowNs < state.backoffUntilNs;
    }

    private void leaseToIdleWorkers(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (selector.hasAvailableUnits() || env.nowNs() >= rescanNs) {
            // Live workers announce themselves more than twice a minute.
            idle.removeIf(state ->
                    env.nowNs() - state.lastSeenNs > rules.leaseTimeout().toNanos() * 3 / 4);
            List.copyOf(idle).forEach(state -> leaseUnits(state, env));
            rescanNs = Env.NEVER;
        }
        if (idle.isEmpty() || activeLeases.isEmpty()) {
            rescanNs = Env.NEVER;
        } else if (rescanNs == Env.NEVER) {
            rescanNs = env.nowNs() + Math.max(RESCAN_NS, meanNs / 4);
        }
    }

    private void chooseQuorum(WorkUnit unit, WorkerState state, Env<?> env) {
        if (unit.votes.isEmpty() && unit.leases.isEmpty()) {
            unit.needed = validator.copies(state, env.random());
        } else if (!validator.trusts(state)) {
            unit.needed = Math.max(unit.needed, rules.copies());
        }
    }

    /**
     * Returns the unit with the oldest overdue lease that this worker may replicate, or null. The limits do not apply
     * to the local worker, so a job completes even if remote workers hold its units forever.
     */
    private @Nullable WorkUnit findStraggler(WorkerState state, long nowNs) {
        int looks = 0;
        for (UnitLease lease : activeLeases) {
            if ((looks++ == LEASES_EXAMINED_MAX && !state.local) || nowNs - lease.sinceNs < meanNs) {
                return null;
            }
            WorkUnit unit = lease.unit;
            if (!unit.isOver()
                    && !unit.disputed
                    && (state.local || unit.leasesNeeded() > -COPIES_MAX)
                    && !unit.involves(state)) {
                return unit;
            }
        }
        return null;
    }
}
