package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** A run that has its own page, and replaces the testbed's until another run is chosen. */
abstract class Stage {
    private static final long CONTROL_SECONDS_MAX = 60;

    final List<EventStream> readers = new CopyOnWriteArrayList<>();

    /** Returns the path of the page. */
    abstract String page();

    /** Adds a client and sends it the current state. */
    abstract void join(EventStream reader);

    /** Encodes the bundled scenarios and the one being played. */
    abstract byte[] scenarios();

    /** Encodes the current results of the scenario's checks. */
    abstract byte[] checks();

    /** Executes the command in a request. */
    abstract WebAnswer control(WebRequest request);

    /** Responds to a request that concerns this run. The testbed's routes handle all others. */
    Optional<WebAnswer> route(WebRequest request) {
        return switch (request.method() + request.path()) {
            case "GET/api/events" -> Optional.of(new WebAnswer.Events(this::join));
            case "GET/api/scenarios" -> Optional.of(WebAnswer.json(scenarios()));
            case "GET/api/checks" -> Optional.of(WebAnswer.json(checks()));
            case "POST/api/control" -> Optional.of(control(request));
            default -> Optional.empty();
        };
    }

    /** Detaches all clients and returns them to the caller. */
    List<EventStream> leave() {
        List<EventStream> all = List.copyOf(readers);
        readers.clear();
        return all;
    }

    /**
     * Passes the command in a request to a run, and waits for its result.
     *
     * @param run returns a future that completes with a description of the effect, or fails with the reason
     */
    static WebAnswer execute(WebRequest request, Function<String, CompletableFuture<String>> run) {
        try {
            String line = JsonBytes.field(request.body(), "command");
            return result(true, run.apply(line).get(CONTROL_SECONDS_MAX, TimeUnit.SECONDS));
        } catch (IllegalArgumentException e) {
            return WebAnswer.error(400, String.valueOf(e.getMessage()));
        } catch (ExecutionException e) {
            Throwable why = e.getCause() == null ? e : e.getCause();
            return result(false, String.valueOf(why.getMessage()));
        } catch (TimeoutException e) {
            return WebAnswer.error(504, "not done within " + CONTROL_SECONDS_MAX + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return WebAnswer.error(503, "the testbed has ended");
        }
    }

    private static WebAnswer result(boolean ok, String text) {
        return WebAnswer.json(JsonBytes.object(json -> {
            json.writeBooleanProperty("ok", ok);
            json.writeStringProperty("text", text);
        }));
    }
}
