package dev.starling.internal.host.problems;

import dev.starling.internal.core.text.VisibleText;
import java.lang.System.Logger.Level;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The destination of one peer's {@link Problem}s. Thread-safe. */
public final class ProblemLog {
    private final LimitLog limits = new LimitLog(this::alert);
    private volatile BiConsumer<Level, String> output;
    private volatile Consumer<String> alerts = this::warn;
    private volatile boolean closed;

    public ProblemLog(BiConsumer<Level, String> output) {
        this.output = output;
    }

    public static ProblemLog silent() {
        return new ProblemLog((level, message) -> {});
    }

    /** Sends the lines to another output from now on. */
    public void redirect(BiConsumer<Level, String> other) {
        output = other;
    }

    /**
     * Sends the {@linkplain #alert alerts} to another output, which may run on an event loop. A command reports the other problems in its
     * own words, and discards their lines.
     */
    public void redirectAlerts(Consumer<String> other) {
        alerts = message -> {
            if (!closed) {
                other.accept(VisibleText.inline(message));
            }
        };
    }

    /** Logs what no operation's result shows, such as a reached limit. */
    public void alert(String message) {
        alerts.accept(message);
    }

    /** Returns the log of the refusals, evictions and losses that the peer's limits cause. */
    public LimitLog limits() {
        return limits;
    }

    /** Discards further lines, because a peer that closes loses everything on purpose. */
    public void close() {
        closed = true;
    }

    /** Logs a single loss, which has no end to report later. */
    public void warn(String message) {
        log(Level.WARNING, message);
    }

    /** Writes one line. A cause may quote a remote peer, so control characters are made visible. */
    void log(Level level, String message) {
        if (!closed) {
            output.accept(level, VisibleText.inline(message));
        }
    }
}
