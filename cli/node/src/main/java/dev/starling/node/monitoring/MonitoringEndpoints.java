package dev.starling.node.monitoring;

import dev.starling.internal.http.site.MonitoringServer.Response;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Responds to {@code /metrics}, {@code /healthz} and {@code /readyz}. This class is thread-safe. */
public final class MonitoringEndpoints implements Function<String, Response> {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;

    /** A running server. Its methods may block for {@link LoopQuery#TIMEOUT}. */
    public interface Source {
        /** Returns the names of the event loops that do not answer in time. */
        List<String> stalledLoops();

        /** Adds the current metrics, and returns the names of the event loops that did not answer. */
        List<String> collect(Scrape scrape);
    }

    private final Consumer<String> errors;
    private volatile @Nullable Source source;
    private volatile String unready = "starting";

    public MonitoringEndpoints(Consumer<String> errors) {
        this.errors = errors;
    }

    /** Marks the server as ready, once all its listeners are bound. */
    public void ready(Source running) {
        source = running;
    }

    /** Marks the server as no longer ready. */
    public void stopping() {
        unready = "stopping";
        source = null;
    }

    @Override
    public Response apply(String path) {
        Source running = source;
        try {
            return switch (path) {
                case "/readyz" -> running == null ? text(UNAVAILABLE, unready) : text(OK, "ready");
                // A supervisor must not kill a process that is starting or stopping in order.
                case "/healthz" -> running == null ? text(OK, unready) : health(running.stalledLoops());
                case "/metrics" -> running == null ? text(UNAVAILABLE, unready) : metrics(running);
                default -> text(NOT_FOUND, "not found; this server has /metrics, /healthz and /readyz");
            };
        } catch (RuntimeException e) {
            errors.accept("cannot respond to " + path + ", which is a bug in Starling: " + e);
            return text(FAILED, "internal error; see the log");
        }
    }

    private static Response health(List<String> stalled) {
        return stalled.isEmpty() ? text(OK, "ok") : text(UNAVAILABLE, describe(stalled));
    }

    /** A partial response would look like counters that have vanished, so a stalled loop fails the whole scrape. */
    private static Response metrics(Source running) {
        Scrape scrape = new Scrape();
        List<String> stalled = running.collect(scrape);
        return stalled.isEmpty()
                ? new Response(OK, Scrape.CONTENT_TYPE, scrape.text())
                : text(UNAVAILABLE, describe(stalled));
    }

    /** Describes the event loops that failed a health check. */
    public static String describe(List<String> stalled) {
        return "these event loops did not answer within " + LoopQuery.TIMEOUT.toSeconds() + " s: "
                + String.join(", ", stalled);
    }

    private static Response text(int status, String line) {
        return new Response(status, "text/plain; charset=utf-8", (line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
