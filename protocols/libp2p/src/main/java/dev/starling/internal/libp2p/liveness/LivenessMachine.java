package dev.starling.internal.libp2p.liveness;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.libp2p.liveness.LivenessInput.Path;
import dev.starling.internal.libp2p.liveness.LivenessInput.Snapshot;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes three decisions about one peer: which connection to prefer, which to close, and when to dial.
 *
 * <pre>
 *   LIVE --suspicion--> SUSPECT --timeout--> SILENT --response on another connection--> REPLACED --evidence--> aborted
 * </pre>
 *
 * <p>A preference is reversible, and input from the peer leads back to LIVE from each state. No timeout closes a connection: that needs
 * {@link Evidence}, and is otherwise left to the transport. A connection that responds but delivers little is the subject of {@link Trials}.
 */
public final class LivenessMachine implements Machine<LivenessInput, LivenessOutput> {
    private final Map<Long, PathState> paths = new LinkedHashMap<>(2);
    private final Census census = new Census(paths.values());
    private final FalseAlarms falseAlarms = new FalseAlarms();
    private final Trials trials;
    private final DialBudget dials;
    private @Nullable Snapshot snapshot;
    /** The time since which data has been waiting for a path. */
    private long waitingNs = Env.NEVER;

    private long opened;
    private long deadlineNs = Env.NEVER;

    /**
     * @param mayReplace takes a token from the host's limit for second connections, and returns false if there is none
     * @param mayTry the same for trials
     */
    public LivenessMachine(BooleanSupplier mayReplace, BooleanSupplier mayTry) {
        dials = new DialBudget(paths.values(), mayReplace);
        trials = new Trials(paths.values(), mayTry);
    }

    @Override
    public void handle(LivenessInput input, Env<? super LivenessOutput> env) {
        apply(input, env);
        Snapshot present = Objects.requireNonNull(snapshot);
        deadlineNs = Env.NEVER;
        for (PathState state : paths.values()) {
            test(state, present, env);
            state.advance(env);
        }
        paths.values().forEach(state -> leaveIfStalled(state, env));
        paths.values().forEach(state -> decide(state, env));
        deadlineNs = Math.min(deadlineNs, census.advance(env));
        for (PathState state : paths.values()) {
            // The census may have sent a probe.
            deadlineNs = Math.min(deadlineNs, state.advance(env));
        }
        trials.advance(env);
        deadlineNs = Math.min(deadlineNs, dials.advance(present, env));
    }

    private void apply(LivenessInput input, Env<? super LivenessOutput> env) {
        switch (input) {
            case Snapshot next -> update(next, env.nowNs());
            case LivenessInput.Suspect(long id, boolean roundTrip) ->
                path(id).ifPresent(one -> one.suspect(roundTrip, env));
            case LivenessInput.Probed result ->
                path(result.path()).ifPresent(one -> {
                    one.onProbed(result.answered());
                    census.onProbed(one, result);
                });
            case LivenessInput.PeerLostOne() -> census.request();
            case LivenessInput.Backlog(long id, long bytesPerSecond) ->
                path(id).ifPresent(one -> trials.onBacklog(one, bytesPerSecond, env));
            case LivenessInput.AlternativeWanted(long id, boolean circuits) ->
                path(id).ifPresent(one -> trials.dialAlternative(one, circuits, env));
            case LivenessInput.TrialEnded(boolean won) -> trials.onEnded(won, env.nowNs());
            case LivenessInput.Prefer(long id, Medium over) ->
                path(id).ifPresent(one -> prefer(one, over, Preference.SLOW, env.nowNs()));
            case LivenessInput.SearchEnded() -> dials.onSearchEnded();
            case LivenessInput.ResetBackoff() -> dials.resetBackoff(env.nowNs());
        }
    }

    private Optional<PathState> path(long id) {
        return Optional.ofNullable(paths.get(id));
    }

    private void update(Snapshot next, long nowNs) {
        snapshot = next;
        waitingNs = Collections.disjoint(Need.POLLING, next.needs()) ? Env.NEVER : Math.min(waitingNs, nowNs);
        for (Path path : next.paths()) {
            paths.computeIfAbsent(path.id(), id -> new PathState(path, opened++, falseAlarms))
                    .update(path, nowNs);
        }
        if (paths.size() > next.paths().size()) {
            paths.values().removeIf(state -> !next.paths().contains(state.path));
        }
    }

    /** While data waits for a path, the connections without heartbeats are probed periodically. */
    private void test(PathState state, Snapshot present, Env<? super LivenessOutput> env) {
        if (waitingNs == Env.NEVER || state.path.heartbeats() || !state.path.open()) {
            return;
        }
        boolean often = env.nowNs() - waitingNs < Timing.SHORT_OUTAGE_NS
                || (present.urgent() && !present.routes().limitedPeer() && !state.path.limited());
        long intervalNs = often ? Timing.HEARTBEAT_NS : Timing.KEEP_ALIVE_NS;
        long dueNs = state.probedNs < waitingNs ? waitingNs : state.probedNs + intervalNs;
        if (env.nowNs() >= dueNs || state.verdict != Verdict.LIVE) {
            state.suspect(/* roundTrip= */ true, env);
        } else {
            deadlineNs = Math.min(deadlineNs, dueNs);
        }
    }

    /** Another QUIC connection would stall too, so the peer is dialed in another way, and QUIC stays demoted after it has responded. */
    private void leaveIfStalled(PathState state, Env<? super LivenessOutput> env) {
        if (!state.stalled || !state.verdict.isSilent() || state.better != null) {
            return;
        }
        Optional<PathState> other = paths.values().stream()
                .filter(one -> one.competesWith(state) && hasRespondedSince(one, state))
                .min(Comparator.comparing(one -> one.path.medium()));
        if (other.isPresent() && state.hasStalled(env.nowNs())) {
            prefer(other.get(), state.path.medium(), Preference.STALLED, env.nowNs());
        } else if (state.path.open() && paths.values().stream().noneMatch(one -> one.competesWith(state))) {
            trials.dialAlternative(state, /* circuits= */ true, env);
        }
    }

    private static boolean hasRespondedSince(PathState other, PathState silent) {
        return other.isUsable() && other.answeredProbeNs >= silent.quietNs;
    }

    private void prefer(PathState winner, Medium over, Preference reason, long nowNs) {
        winner.better = null;
        for (PathState state : paths.values()) {
            if (state.path.medium() == over && winner.competesWith(state)) {
                state.better = winner;
                state.reason = reason;
                state.betterUntilNs = Env.NEVER;
                if (reason == Preference.STALLED) {
                    state.limitDemotion(nowNs);
                }
            }
        }
    }

    private void decide(PathState state, Env<? super LivenessOutput> env) {
        PathState better = state.better;
        if (better != null
                && better.isUsable()
                && paths.containsKey(better.path.id())
                && env.nowNs() < state.betterUntilNs) {
            deadlineNs = Math.min(deadlineNs, state.betterUntilNs);
        } else {
            state.better = null;
        }
        PathState replacement = null;
        if (state.verdict.isSilent()) {
            boolean replaced = state.verdict == Verdict.REPLACED;
            replacement = paths.values().stream()
                    .filter(other -> replaced ? other.isUsable() : hasRespondedSince(other, state))
                    .min(Comparator.comparing(other -> other.path.medium() == Medium.CIRCUIT))
                    .orElse(null);
            state.verdict = replacement == null ? Verdict.SILENT : Verdict.REPLACED;
        }
        if (state.report(replacement, env)) {
            trials.restart(env.nowNs());
            if (state.verdict.isSilent()) {
                census.request();
            }
        }
        state.abortIfDead(env);
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }
}
