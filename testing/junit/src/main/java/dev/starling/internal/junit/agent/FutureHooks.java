package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the common pool's tasks and the timers of {@link CompletableFuture} as tasks of the calling node, and waits for a future in virtual
 * time. Once a run has passed work to a real thread, that thread may complete any future, so futures are left to the JDK.
 */
final class FutureHooks {
    private static final String FUTURE = "java/util/concurrent/CompletableFuture";
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private FutureHooks() {}

    static List<Hook> all() {
        return List.of(
                Hook.inRuns(
                        "java/util/concurrent/ForkJoinPool",
                        "execute(Ljava/lang/Runnable;)",
                        call -> ForkJoinPool.commonPool().equals(call.receiver()) ? execute(call) : null),
                // JDK 21 uses this instead of the common pool if it has at most two processors.
                Hook.inRuns(FUTURE + "$ThreadPerTaskExecutor", "execute(", FutureHooks::execute),
                Hook.inRuns(FUTURE, "join(", FutureHooks::join),
                Hook.inRuns(FUTURE, "get()", call -> get(call, FOREVER)),
                Hook.inRuns(FUTURE, "get(J", call -> get(call, call.duration(0))),
                Hook.inRuns(
                        FUTURE,
                        "orTimeout(",
                        call -> onTimeout(
                                call,
                                call.duration(0),
                                future -> future.completeExceptionally(new TimeoutException()))),
                Hook.inRuns(
                        FUTURE,
                        "completeOnTimeout(",
                        call -> onTimeout(call, call.duration(1), future -> future.complete(call.argument(0)))),
                Hook.inRuns(FUTURE, "delayedExecutor(", FutureHooks::delayedExecutor));
    }

    private static @Nullable Object execute(Call call) {
        if (!(call.argument(0) instanceof Runnable task)
                || (task instanceof CompletableFuture.AsynchronousCompletionTask
                        && call.scope().usesRealThreads())
                || !call.maySchedule()) {
            return null;
        }
        call.scope().world().spawn("common pool", task);
        return Hook.DONE;
    }

    @SuppressWarnings("unchecked") // The future gets only a value that its own caller has passed.
    private static CompletableFuture<Object> future(Call call) {
        return (CompletableFuture<Object>) call.receiver();
    }

    private static boolean waitsInVirtualTime(Call call) {
        // A run that simulates threads needs no help, because the JDK's own method parks in virtual time.
        return !future(call).isDone()
                && ThreadScope.current() == null
                && !call.scope().usesRealThreads()
                && call.mayBlock();
    }

    private static void await(Call call, Duration timeout) {
        Pending<Boolean> done = call.scope().world().pending();
        var unused = future(call).whenComplete((value, failure) -> done.complete(true));
        WaitHooks.await(call.scope(), done, timeout, false);
    }

    /** Only waits. The JDK's method then returns the result. */
    private static @Nullable Object join(Call call) {
        boolean interrupted = false;
        while (waitsInVirtualTime(call)) {
            await(call, FOREVER);
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    /** Only waits. The JDK's method then returns the result, or reports an interrupt. */
    private static @Nullable Object get(Call call, Duration timeout) throws TimeoutException {
        if (waitsInVirtualTime(call)) {
            await(call, timeout);
            if (!future(call).isDone() && !Thread.currentThread().isInterrupted()) {
                throw new TimeoutException();
            }
        }
        return null;
    }

    private static @Nullable Object onTimeout(Call call, Duration timeout, Consumer<CompletableFuture<Object>> action) {
        if (future(call).isDone()) {
            return null;
        }
        if (call.scope().usesRealThreads() || !call.maySchedule()) {
            return call.report(Escape.TIMER);
        }
        call.scope().world().spawn("timeout of a future", () -> {
            await(call, timeout);
            action.accept(future(call));
        });
        return future(call);
    }

    /** The executor may be stored in a static field, so it looks up the run for each task. */
    private static @Nullable Executor delayedExecutor(Call call) {
        if (call.scope().usesRealThreads()) {
            return null;
        }
        Duration delay = call.duration(0);
        Executor base = call.arguments().length == 2
                ? new CompletableFuture<>().defaultExecutor()
                : (Executor) Objects.requireNonNull(call.argument(2));
        return task -> {
            RunScope scope = RunScope.current();
            if (scope == null || scope.usesRealThreads()) {
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, base)
                        .execute(task);
            } else {
                scope.world().spawn("delayed task", () -> {
                    scope.world().sleep(delay);
                    base.execute(task);
                });
            }
        };
    }
}
