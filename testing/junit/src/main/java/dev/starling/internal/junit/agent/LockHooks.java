package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.internal.simulator.handler.SimHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Makes monitors and the classes of {@code java.util.concurrent} wait in virtual time. */
final class LockHooks {
    private static final String LOCK_SUPPORT = "java/util/concurrent/locks/LockSupport";

    private LockHooks() {}

    static List<Hook> all() {
        return List.of(
                Hook.withThreads(LOCK_SUPPORT, "park(", (threads, call) -> park(threads, blocker(call, 1), null)),
                Hook.withThreads(
                        LOCK_SUPPORT,
                        "parkNanos(",
                        (threads, call) -> park(threads, blocker(call, 2), Duration.ofNanos(last(call)))),
                Hook.withThreads(
                        LOCK_SUPPORT,
                        "parkUntil(",
                        (threads, call) -> park(threads, blocker(call, 2), until(threads, last(call)))),
                BridgeMethod.PARK.hook(LockHooks::parkUnsafely),
                Hook.alsoInInitializers(LOCK_SUPPORT, "unpark(", (threads, call) -> unpark(threads, call.argument(0))),
                BridgeMethod.UNPARK.hook((threads, call) -> unpark(threads, call.argument(1))),
                BridgeMethod.TIMER_NANOS.hook(
                        (threads, call) -> call.scope().world().elapsed().toNanos()),
                BridgeMethod.TIMER_MILLIS.hook(
                        (threads, call) -> call.scope().world().clock().millis()),
                BridgeMethod.ENTER_MONITOR.hook((threads, call) -> {
                    if (call.argument(0) != null) {
                        threads.monitors().enter(call.argument(0));
                    }
                    return null;
                }),
                Hook.withThreads("java/lang/Object", "wait(J)", LockHooks::await),
                Hook.alsoInInitializers(
                        Bridge.NAME,
                        BridgeMethod.NOTIFY_ONE.methodName,
                        (threads, call) -> wake(threads, call, /* all= */ false)),
                Hook.alsoInInitializers(
                        Bridge.NAME,
                        BridgeMethod.NOTIFY_EVERY.methodName,
                        (threads, call) -> wake(threads, call, /* all= */ true)));
    }

    /** Returns the first of the given number of arguments, or else the blocker that the caller has set beforehand. */
    private static @Nullable Object blocker(Call call, int arguments) {
        return call.arguments().length == arguments ? call.argument(0) : LockSupport.getBlocker(Thread.currentThread());
    }

    private static long last(Call call) {
        return (long) call.argument(call.arguments().length - 1);
    }

    private static Duration until(ThreadScope threads, long epochMs) {
        return Duration.ofMillis(epochMs)
                .minusMillis(threads.scope().world().clock().millis());
    }

    private static Object parkUnsafely(ThreadScope threads, Call call) {
        long time = last(call);
        Duration timeout =
                (boolean) call.argument(1) ? until(threads, time) : time == 0 ? null : Duration.ofNanos(time);
        return park(threads, LockSupport.getBlocker(Thread.currentThread()), timeout);
    }

    private static Object park(ThreadScope threads, @Nullable Object blocker, @Nullable Duration timeout) {
        if (timeout == null || timeout.isPositive()) {
            // The scheduler parks the real thread, which clears its blocker.
            Object before = LockSupport.getBlocker(Thread.currentThread());
            threads.parking().park(blocker, timeout);
            LockSupport.setCurrentBlocker(before);
        }
        return Hook.DONE;
    }

    private static @Nullable Object unpark(ThreadScope threads, @Nullable Object target) {
        return target instanceof Thread thread && threads.parking().unpark(thread) ? Hook.DONE : null;
    }

    private static @Nullable Object await(ThreadScope threads, Call call) throws InterruptedException {
        if (!SimHandler.isHandler()
                && last(call) == 0
                && !(call.receiver() instanceof Thread)
                && Caller.find() != null) {
            throw new AssertionError(
                    "only a task can call Object.wait; in the test method, use Simulation.eventually or a CountDownLatch");
        }
        return last(call) >= 0 && threads.monitors().await(call.receiver(), last(call)) ? Hook.DONE : null;
    }

    private static @Nullable Object wake(ThreadScope threads, Call call, boolean all) {
        if (call.argument(0) != null) {
            threads.monitors().wake(call.argument(0), all);
        }
        return null;
    }
}
