package dev.starling.junit;

import dev.starling.inspector.Inspector;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Passes the peers, log lines and faults of one run to its optional observers, and retains the last lines for a report. */
final class RunLog implements RunScope.Log {
    private static final int LOGGED_CHARACTERS_MAX = 300;

    final RunScope scope;
    private final SimulatedWorld world;
    private final Optional<Inspector> inspector;
    private final Optional<EventRecording> events;
    private final LogExcerpt excerpt = new LogExcerpt();
    private long linesHash;
    private String awaitedTrace = "";
    private boolean sawAwaitedTrace;

    RunLog(SimulatedWorld world, Optional<Inspector> inspector, Optional<EventRecording> events) {
        this.world = world;
        this.inspector = inspector;
        this.events = events;
        scope = new RunScope(world, this);
        if (events.isPresent()) {
            ExecutionContext.of(world.clock()).recordOrigins();
        }
    }

    Duration now() {
        return Duration.ofNanos(SimulatorAccess.simulator(world).nowNs());
    }

    void peer(String node, Peer peer) {
        inspector.ifPresent(page -> page.add(node, peer));
    }

    void line(@Nullable String node, String text) {
        String line = named(node, text);
        linesHash = (linesHash + line.hashCode()) * 0x9e3779b97f4a7c15L;
        compareTrace();
        inspector.ifPresent(page -> page.log(node, text));
        events.ifPresent(
                recording -> recording.event(now().toNanos(), () -> "the log line \"" + line + '"', line.hashCode()));
        excerpt.add(stamped(line), /* problem= */ false);
    }

    /** Returns a hash of the world's events and of the test's own lines, which also show differences that no packet or timer does. */
    String trace() {
        return HexFormat.of().toHexDigits((world.traceHash() + linesHash).hashCode());
    }

    /** Compares the trace with the given one after each event. This excludes an {@link EventRecording}. */
    void awaitTrace(String trace) {
        awaitedTrace = trace;
        SimulatorAccess.simulator(world).trace().onEvent((timeNs, description, hash) -> compareTrace());
    }

    private void compareTrace() {
        sawAwaitedTrace |= !awaitedTrace.isEmpty() && awaitedTrace.equals(trace());
    }

    boolean sawAwaitedTrace() {
        return sawAwaitedTrace;
    }

    /** A logger's lines are not compared between runs, because libraries log some only once, or with identity hash codes. */
    @Override
    public void applicationLine(@Nullable String node, String text, boolean problem) {
        SimHandler task = SimHandler.current();
        if (task != null && task.abandoned()) {
            // The process has ended, so a real one would have logged nothing.
            return;
        }
        inspector.ifPresent(page -> page.log(node, text));
        // The frames of a stack trace can arrive one by one, and would displace all other lines.
        if (!text.startsWith("\t")) {
            excerpt.add(stamped(named(node, headline(text))), problem);
        }
    }

    /** The page does not get these lines, because the inspector records the peers' warnings itself. */
    @Override
    public void starlingLine(@Nullable String node, String text) {
        excerpt.addOfStarling(stamped(named(node, headline(text))));
    }

    private static String named(@Nullable String node, String text) {
        return node == null ? text : node + ": " + text;
    }

    private static String headline(String text) {
        String first = text.lines().findFirst().orElse("");
        return first.length() > LOGGED_CHARACTERS_MAX ? first.substring(0, LOGGED_CHARACTERS_MAX) + "..." : first;
    }

    void fault(String text, List<String> nodes, Duration duration) {
        inspector.ifPresent(page -> page.fault(text, nodes, now(), duration));
        excerpt.add(stamped("FAULT " + text), /* problem= */ false);
    }

    private String stamped(String line) {
        return LogExcerpt.timed(now().toMillis(), line);
    }

    List<String> lastLines() {
        return excerpt.lines();
    }
}
