package dev.starling.cli.frame;

import dev.starling.peer.World;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs a blocking call so that Ctrl-C can end the wait. */
public final class StoppableCall {
    private static final long SLICE_MS = 50;

    private StoppableCall() {}

    /**
     * Runs the call on its own thread and waits for its result. A stop request ends only the wait; the call ends when
     * the world is closed.
     *
     * @throws StopSignal.Stopped on Ctrl-C
     */
    public static <T> T of(World world, StopSignal stop, String name, Supplier<T> blocking) {
        return of(task -> world.spawn(name, task), stop, blocking);
    }

    /** Like {@link #of(World, StopSignal, String, Supplier)}, with another source of threads. */
    public static <T> T of(Executor threads, StopSignal stop, Supplier<T> blocking) {
        stop.check();
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> complete(result, blocking));
        while (true) {
            try {
                return result.get(SLICE_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                stop.check();
            } catch (InterruptedException e) {
                stop.with(ExitCode.FAILED);
            } catch (ExecutionException e) {
                stop.check();
                throw cause(e);
            }
        }
    }

    private static <T> void complete(CompletableFuture<T> result, Supplier<T> blocking) {
        try {
            result.complete(blocking.get());
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    private static RuntimeException cause(ExecutionException e) {
        return switch (e.getCause()) {
            case RuntimeException failure -> failure;
            case Error error -> throw error;
            case null, default -> new IllegalStateException(e);
        };
    }
}
