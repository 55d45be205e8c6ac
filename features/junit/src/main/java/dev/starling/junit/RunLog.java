package dev.starling.junit;

import dev.starling.inspector.Inspector;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Passes the peers, log lines and faults of one run to its optional observers, and retains the last lines for a report. */
final class RunLog {
    private static final int LINES = 12;

    private final SimulatedWorld world;
    private final Optional<Inspector> inspector;
    private final Optional<EventRecording> events;
    private final Deque<String> last = new ArrayDeque<>();

    RunLog(SimulatedWorld world, Optional<Inspector> inspector, Optional<EventRecording> events) {
        this.world = world;
        this.inspector = inspector;
        this.events = events;
    }

    Duration now() {
        return Duration.ofNanos(world.simulator().nowNs());
    }

    void peer(String node, Peer peer) {
        inspector.ifPresent(page -> page.add(node, peer));
    }

    void line(@Nullable String node, String text) {
        String line = node == null ? text : node + ": " + text;
        inspector.ifPresent(page -> page.log(node, text));
        events.ifPresent(
                recording -> recording.event(now().toNanos(), () -> "the log line \"" + line + '"', line.hashCode()));
        retain(line);
    }

    void fault(String text, List<String> nodes, Duration duration) {
        inspector.ifPresent(page -> page.fault(text, nodes, now(), duration));
        retain("FAULT " + text);
    }

    private void retain(String line) {
        if (last.size() == LINES) {
            last.removeFirst();
        }
        last.add(timed(now().toMillis(), line));
    }

    List<String> lastLines() {
        return List.copyOf(last);
    }

    /** Returns a line of a report. Control characters are replaced, so that the text cannot affect a terminal. */
    static String timed(long millis, String text) {
        String time = BigDecimal.valueOf(millis, 3).toPlainString();
        StringBuilder line = new StringBuilder()
                .repeat(' ', Math.max(0, 9 - time.length()))
                .append(time)
                .append(" s  ");
        text.codePoints().forEach(c -> line.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return line.toString();
    }
}
