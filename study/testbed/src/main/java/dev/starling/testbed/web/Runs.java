package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The consecutive runs that one page shows: the current one with its panel, and the one that the page has requested next. The thread that
 * drives the runs calls {@link #starting}, {@link #show} and {@link #next} in turn. This class is thread-safe.
 */
public final class Runs {
    /** A run that is ready, and its panel. */
    record Shown(Run run, Panel panel) {}

    /** The current run, which is still starting while {@code shown} is incomplete. */
    record Current(int number, Run run, CompletableFuture<Shown> shown) {}

    /** A run to start, of which the first {@code skipped} steps run before the page shows it. */
    private record Request(Scenario scenario, int skipped, CompletableFuture<Shown> shown) {}

    static final String ENDED_EARLY = "the run has ended before it was ready";

    private final Scenario first;
    private final List<EventStream> readers = new ArrayList<>();
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private Request taken;
    private int takenCount = 1;
    private @Nullable Request requested;
    private @Nullable Current current;

    /** Creates the sequence, whose first run starts without a request. */
    public Runs(Scenario first) {
        this.first = first;
        taken = new Request(first, 0, new CompletableFuture<>());
    }

    /** Makes a run that is about to start the current one, so that the page can show its progress. */
    public synchronized void starting(Run run) {
        closePanel();
        current = new Current(takenCount, run, taken.shown);
        begun.complete(true);
    }

    /** Shows the current run, which has started, after the steps that its request skips. */
    public void show() {
        Current now = current();
        Panel panel = Panel.of(now.run, now.number);
        now.run.skip(taken().skipped);
        synchronized (this) {
            readers.forEach(panel::join);
            now.shown.complete(new Shown(now.run, panel));
        }
    }

    private synchronized Request taken() {
        return taken;
    }

    /** Returns whether another run has been requested, which ends the current one. */
    public synchronized boolean wantsNext() {
        return requested != null;
    }

    /** Returns the scenario that has been requested, once the current run has ended. */
    public synchronized Optional<Scenario> next() {
        abandon(taken);
        if (requested == null) {
            return Optional.empty();
        }
        taken = requested;
        takenCount++;
        requested = null;
        return Optional.of(taken.scenario);
    }

    private static void abandon(Request request) {
        request.shown.completeExceptionally(new RejectedExecutionException(ENDED_EARLY));
    }

    /**
     * Requests another run, and returns a future that completes when the page shows it.
     *
     * @throws IllegalArgumentException if it cannot work, in which case the current run continues
     */
    synchronized CompletableFuture<Shown> request(Scenario scenario, int skipped) {
        scenario.setup().requireFeasible();
        if (requested != null) {
            abandon(requested);
        }
        requested = new Request(scenario, skipped, new CompletableFuture<>());
        return requested.shown;
    }

    Scenario first() {
        return first;
    }

    /** Returns the current run. The page is served a moment before the first one exists, so this may wait. */
    Current current() {
        begun.join();
        synchronized (this) {
            return Objects.requireNonNull(current);
        }
    }

    /** Returns how far the start has come, unless a run is ready and no other has been requested in its place. */
    synchronized Optional<Run.Stage> startOf(Current run) {
        if (requested != null || run.number < takenCount) {
            return Optional.of(new Run.Stage("ending the previous run", 0, 0));
        }
        return run.shown.isDone() ? Optional.empty() : Optional.of(run.run.stage());
    }

    /** Adds a client, which receives the events of this run once it is ready, and then those of each later run. */
    synchronized void join(EventStream reader) {
        readers.removeIf(EventStream::closed);
        readers.add(reader);
        panel().ifPresent(panel -> panel.join(reader));
    }

    /** Returns the number of connected clients. */
    public synchronized int readers() {
        readers.removeIf(EventStream::closed);
        return readers.size();
    }

    private Optional<Panel> panel() {
        return current != null && current.shown.state() == Future.State.SUCCESS
                ? Optional.of(current.shown.resultNow().panel)
                : Optional.empty();
    }

    synchronized void closePanel() {
        panel().ifPresent(Panel::close);
    }
}
