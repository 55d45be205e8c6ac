package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.libp2p.datagram.FlowMachine.State;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the flow on which datagrams go to one peer. While the application sends, it also opens a flow on each connection that is
 * better than the current one, and dials if the only good one is busy. The two sides choose independently, and receive on all flows.
 */
public final class RouteMachine implements Machine<RouteMachine.Survey, RouteMachine.Output> {
    /** The interval of surveys while the application sends. */
    private static final long SURVEY_INTERVAL_NS = 250 * MS;

    /** The time after the last datagram for which a path is maintained. */
    private static final long ACTIVE_NS = 10 * SECOND;

    private static final long REOPEN_INTERVAL_NS = SECOND;

    /** The interval between attempts to get a second connection beside a busy one. */
    private static final long DUPLICATE_INTERVAL_NS = 10 * SECOND;

    /** The listener of a busy connection leaves the first attempt to its dialer, which is known to get through. */
    private static final long LISTENER_WAIT_NS = 2 * SECOND;

    /** The kinds of paths, best first. */
    public enum Kind {
        /** A direct connection with DATAGRAM frames. */
        FRAMES,
        /** A direct connection on which datagrams wait for retransmissions. */
        STREAM,
        RELAY,
        LIMITED_RELAY
    }

    /**
     * A connection. Newer ones have higher numbers.
     *
     * @param streamBytes the data that its streams have sent and received so far
     */
    public record Path(long connection, Kind kind, boolean outbound, long streamBytes) {}

    /** A flow that has not closed. Newer ones have higher ids. */
    public record Flow(long id, Path path, State state) {}

    /**
     * The only input: the current state, after any change and at the deadline.
     *
     * @param paths the connections that take new streams
     * @param demand whether the application has sent or connected since the last survey
     */
    public record Survey(List<Path> paths, List<Flow> flows, boolean demand) {}

    public sealed interface Output {
        /** Datagrams now go on the flow with this id, or wait if it is empty. */
        record Select(Optional<Long> flow) implements Output {}

        record Open(long connection) implements Output {}

        /** Dials the remote address of this connection again, to get a congestion window that no bulk transfer fills. */
        record Duplicate(long connection) implements Output {}
    }

    private final Comparator<Path> byQuality = Comparator.comparing(Path::kind).thenComparing(this::isBusy);
    private final Comparator<Path> bestFirst = byQuality.thenComparing(Path::connection, Comparator.reverseOrder());

    // The keys are connection numbers. The order of these collections has no effect.
    private final Map<Long, Long> reopenNs = new HashMap<>();
    private final Map<Long, BulkDetector> detectors = new HashMap<>();
    private final Set<Long> busy = new HashSet<>();

    private Optional<Long> selected = Optional.empty();
    private long activeUntilNs = Long.MIN_VALUE;
    private long surveyNs = Env.NEVER;
    private boolean needsPath;
    private long duplicateNs = Env.NEVER;

    @Override
    public void handle(Survey survey, Env<? super Output> env) {
        long nowNs = env.nowNs();
        activeUntilNs = survey.demand() ? nowNs + ACTIVE_NS : activeUntilNs;
        surveyNs = nowNs < activeUntilNs ? nowNs + SURVEY_INTERVAL_NS : Env.NEVER;
        reopenNs.values().removeIf(timeNs -> timeNs <= nowNs);
        detectBulk(survey.paths(), nowNs);
        Optional<Flow> ready = survey.flows().stream()
                .filter(flow -> flow.state() == State.READY)
                .min(Comparator.comparing(Flow::path, bestFirst).thenComparingLong(Flow::id));
        // A silent flow is better than none.
        Optional<Long> next = ready.map(Flow::id)
                .or(() -> selected.filter(id -> survey.flows().stream().anyMatch(flow -> flow.id() == id)));
        if (!next.equals(selected)) {
            selected = next;
            env.out(new Output.Select(next));
        }
        needsPath = surveyNs != Env.NEVER
                && ready.isEmpty()
                && (needsPath
                        || survey.paths().isEmpty()
                        || survey.flows().stream().anyMatch(flow -> flow.state() == State.SILENT));
        if (surveyNs != Env.NEVER) {
            openBetterFlow(survey, env);
            duplicateIfBusy(survey.paths(), env);
        }
    }

    /** Only connections with frames are judged, because on the others the datagrams are stream data themselves. */
    private void detectBulk(List<Path> paths, long nowNs) {
        detectors.keySet().retainAll(paths.stream().map(Path::connection).toList());
        busy.clear();
        for (Path path : paths) {
            if (path.kind() == Kind.FRAMES
                    && detectors
                            .computeIfAbsent(path.connection(), first -> new BulkDetector(path.streamBytes(), nowNs))
                            .update(path.streamBytes(), nowNs)) {
                busy.add(path.connection());
            }
        }
    }

    private boolean isBusy(Path path) {
        return busy.contains(path.connection());
    }

    private void duplicateIfBusy(List<Path> paths, Env<? super Output> env) {
        Path best = paths.stream().min(bestFirst).filter(this::isBusy).orElse(null);
        if (best == null || paths.stream().filter(this::isBusy).count() > 1) {
            duplicateNs = Env.NEVER;
            return;
        }
        if (duplicateNs == Env.NEVER) {
            duplicateNs = env.nowNs() + (best.outbound() ? 0 : LISTENER_WAIT_NS);
        }
        if (env.nowNs() >= duplicateNs) {
            duplicateNs = env.nowNs() + DUPLICATE_INTERVAL_NS;
            env.out(new Output.Duplicate(best.connection()));
        }
    }

    private void openBetterFlow(Survey survey, Env<? super Output> env) {
        survey.paths().stream()
                .filter(path -> !reopenNs.containsKey(path.connection()))
                .filter(path -> survey.flows().stream().noneMatch(flow -> supersedes(flow, path)))
                .min(bestFirst)
                .ifPresent(path -> {
                    reopenNs.put(path.connection(), env.nowNs() + REOPEN_INTERVAL_NS);
                    env.out(new Output.Open(path.connection()));
                });
    }

    /** A flow that is still opening does not supersede a newer connection, because its own may have failed. */
    private boolean supersedes(Flow flow, Path path) {
        return flow.path().connection() == path.connection()
                || (flow.state() == State.READY && byQuality.compare(flow.path(), path) <= 0)
                || (flow.state() == State.OPENING
                        && flow.path().connection() > path.connection()
                        && byQuality.compare(flow.path(), path) <= 0);
    }

    /** Returns whether the application sends, and no flow has responded since there was no connection or an overdue response. */
    public boolean needsPath() {
        return needsPath;
    }

    @Override
    public long deadlineNs() {
        return surveyNs;
    }
}
