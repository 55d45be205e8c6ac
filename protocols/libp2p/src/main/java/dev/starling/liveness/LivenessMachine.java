package dev.starling.liveness;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.liveness.LivenessInput.Path;
import dev.starling.liveness.LivenessInput.Survey;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns the verdicts on the connections to one peer, and the budget for dialing it.
 *
 * <pre>
 *   LIVE --suspicion--> SUSPECT --timeout--> SILENT --response on another connection--> REPLACED --proof--> aborted
 * </pre>
 *
 * <p>Input from the peer leads back to LIVE from each state. Without a second connection, the machine closes nothing and leaves that to the
 * transport's timeouts.
 */
public final class LivenessMachine implements Machine<LivenessInput, LivenessOutput> {
    /** The silence after which the driver suspects a connection with heartbeats. */
    public static final long HEARTBEAT_LATE_NS = 1250 * MS;

    /** The same for an idle connection on which this host must be reachable. */
    public static final long KEEP_ALIVE_NS = 20 * SECOND;

    /** A slower confirmation may have been delayed by a busy event loop. */
    private static final long SLOW_NS = 250 * MS;

    private final Map<Long, PathState> paths = new LinkedHashMap<>(2);
    private final DialBudget dials;
    private @Nullable Survey survey;
    /** The time since which data has been waiting for a path. */
    private long waitingNs = Env.NEVER;

    private long slowConfirmationNs = Env.NEVER;
    private long deadlineNs = Env.NEVER;

    /** @param mayReplace takes a turn from the host's limit for second connections, and returns false if there is none */
    public LivenessMachine(BooleanSupplier mayReplace) {
        dials = new DialBudget(paths.values(), mayReplace);
    }

    @Override
    public void handle(LivenessInput input, Env<? super LivenessOutput> env) {
        switch (input) {
            case Survey next -> update(next, env.nowNs());
            case LivenessInput.Suspect(long id, boolean roundTrip) ->
                path(id).ifPresent(one -> one.suspect(roundTrip, env));
            case LivenessInput.Probed(long id, boolean answered) -> path(id).ifPresent(one -> one.onProbed(answered));
            case LivenessInput.Confirmed(long id, boolean answered) ->
                path(id).ifPresent(one -> onConfirmed(one, answered, env));
            case LivenessInput.SearchEnded() -> dials.onSearchEnded();
            case LivenessInput.Hurry() -> dials.hurry(env.nowNs());
        }
        Survey present = Objects.requireNonNull(survey);
        deadlineNs = Env.NEVER;
        for (PathState state : paths.values()) {
            test(state, present, env);
            deadlineNs = Math.min(deadlineNs, state.advance(env));
        }
        confirm(env);
        paths.values().forEach(state -> state.report(env));
        deadlineNs = Math.min(deadlineNs, dials.advance(present, env));
    }

    private Optional<PathState> path(long id) {
        return Optional.ofNullable(paths.get(id));
    }

    private void update(Survey next, long nowNs) {
        survey = next;
        waitingNs = Collections.disjoint(Need.POLLING, next.needs()) ? Env.NEVER : Math.min(waitingNs, nowNs);
        for (Path path : next.paths()) {
            paths.computeIfAbsent(path.id(), id -> new PathState(path)).update(path, nowNs);
        }
        if (paths.size() > next.paths().size()) {
            paths.values().removeIf(state -> !next.paths().contains(state.path));
        }
    }

    /** While data waits for a path, the connections without heartbeats are probed periodically. */
    private void test(PathState state, Survey present, Env<? super LivenessOutput> env) {
        if (waitingNs == Env.NEVER || state.path.heartbeats() || !state.path.open()) {
            return;
        }
        boolean often = env.nowNs() - waitingNs < DialBudget.HURRY_NS
                || (present.urgent() && !present.routes().limitedPeer() && !state.path.limited());
        long dueNs = state.probedNs < waitingNs ? waitingNs : state.probedNs + (often ? SECOND : KEEP_ALIVE_NS);
        if (env.nowNs() >= dueNs || state.verdict != Verdict.LIVE) {
            state.suspect(/* roundTrip= */ true, env);
        } else {
            deadlineNs = Math.min(deadlineNs, dueNs);
        }
    }

    /** Asks for a response on the other connections when a path has fallen silent, and again when its silence is long enough. */
    private void confirm(Env<? super LivenessOutput> env) {
        boolean wanted = false;
        for (PathState state : paths.values()) {
            if (state.verdict == Verdict.REPLACED && paths.values().stream().noneMatch(PathState::isUsable)) {
                state.verdict = Verdict.SILENT;
            }
            wanted |= state.verdict == Verdict.SILENT
                    || (state.verdict == Verdict.REPLACED && env.nowNs() >= state.proofNs());
        }
        slowConfirmationNs = wanted ? slowConfirmationNs : Env.NEVER;
        for (PathState other : paths.values()) {
            if (wanted && other.isUsable() && other.confirmingNs == Env.NEVER && env.nowNs() >= other.nextConfirmNs) {
                other.confirmingNs = env.nowNs();
                other.suspect(/* roundTrip= */ false, env);
                env.out(new LivenessOutput.Confirm(other.path.id()));
            }
        }
    }

    private void onConfirmed(PathState other, boolean answered, Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        long sentNs = other.confirmingNs;
        other.confirmingNs = Env.NEVER;
        other.nextConfirmNs = answered ? nowNs : nowNs + SECOND;
        // A peer that has just woken up responds on all connections at once, so the other response may still be in
        // flight.
        boolean repeated = nowNs - sentNs > SLOW_NS && sentNs < slowConfirmationNs;
        slowConfirmationNs = repeated ? Math.min(slowConfirmationNs, nowNs) : slowConfirmationNs;
        for (PathState state : paths.values()) {
            if (answered && !state.equals(other) && state.verdict.isSilent()) {
                state.verdict = Verdict.REPLACED;
                state.report(env);
                if (sentNs >= state.proofNs() && !repeated) {
                    other.nextConfirmNs = nowNs + SECOND;
                    env.out(new LivenessOutput.Abort(state.path.id(), state.path.receiveCount()));
                }
            }
        }
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }
}
