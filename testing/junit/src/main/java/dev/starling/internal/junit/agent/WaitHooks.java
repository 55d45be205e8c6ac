package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Makes a task sleep in virtual time, and reports the timed waits that remain real. */
final class WaitHooks {
    private static final String THREAD = "java/lang/Thread";
    private static final String LOCK_SUPPORT = "java/util/concurrent/locks/LockSupport";
    private static final int NANOS_MAX = 999_999;

    /** A thread that waits in virtual time. */
    private record Waiter(RunScope scope, Pending<Boolean> end, boolean parked) {}

    private static final Map<Thread, Waiter> WAITERS = new ConcurrentHashMap<>();

    private WaitHooks() {}

    static List<Hook> all() {
        return List.of(
                Hook.inRuns(THREAD, "sleep(J)", call -> sleep(call, (long) call.argument(0), 0)),
                Hook.inRuns(THREAD, "sleep(JI)", call -> sleep(call, (long) call.argument(0), (int) call.argument(1))),
                Hook.inRuns(THREAD, "sleep(Ljava/time/Duration;)", call -> sleep(call, (Duration) call.argument(0))),
                Hook.inRuns(THREAD, "interrupt()", WaitHooks::interrupt),
                Hook.inRuns("java/lang/VirtualThread", "interrupt()", WaitHooks::interrupt),
                Hook.inRuns(LOCK_SUPPORT, "parkNanos(", WaitHooks::park),
                Hook.inRuns(LOCK_SUPPORT, "unpark(", WaitHooks::unpark),
                Hook.inRuns(LOCK_SUPPORT, "parkUntil(", call -> call.report(Escape.WAIT)),
                Hook.inRuns(
                        "java/lang/Object",
                        "wait(J)",
                        call -> (long) call.argument(0) > 0 ? call.report(Escape.WAIT) : null));
    }

    private static @Nullable Object sleep(Call call, long millis, int nanos) throws InterruptedException {
        return millis < 0 || nanos < 0 || nanos > NANOS_MAX
                ? null
                : sleep(call, Duration.ofMillis(millis).plusNanos(nanos));
    }

    private static @Nullable Object sleep(Call call, Duration duration) throws InterruptedException {
        if (!duration.isPositive()) {
            return null;
        }
        ThreadScope threads = ThreadScope.current();
        if (threads != null && call.scope().mayBlock()) {
            threads.tasks().sleep(duration);
        } else if (call.mayBlock()) {
            await(call.scope(), call.scope().world().pending(), duration, false);
        } else {
            return call.report(Escape.WAIT);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException("sleep interrupted");
        }
        return Hook.DONE;
    }

    /** The JDK's own locks and queues measure their timeouts with the real clock, so only a direct call can wait in virtual time. */
    private static @Nullable Object park(Call call) {
        long nanos = (long) call.argument(call.arguments().length - 1);
        Caller caller = Caller.find();
        if (nanos <= 0 || caller == null) {
            return null;
        }
        if (!caller.isDirect() || call.scope().usesRealThreads() || !call.mayBlock()) {
            return call.report(Escape.WAIT);
        }
        if (!call.scope().permits().remove(Thread.currentThread())) {
            await(call.scope(), call.scope().world().pending(), Duration.ofNanos(nanos), true);
        }
        return Hook.DONE;
    }

    private static @Nullable Object unpark(Call call) {
        if (!(call.argument(0) instanceof Thread thread)) {
            return null;
        }
        Waiter waiter = WAITERS.get(thread);
        if (waiter != null && waiter.scope().equals(call.scope()) && waiter.parked() && Caller.find() != null) {
            waiter.end().complete(true);
            return Hook.DONE;
        }
        boolean isTask = call.scope().interrupter(thread) != null;
        Caller caller = isTask ? Caller.find() : null;
        if (caller != null && caller.isDirect()) {
            call.scope().permits().add(thread);
        }
        return null;
    }

    private static @Nullable Object interrupt(Call call) {
        Thread thread = (Thread) call.receiver();
        Runnable interrupter = call.scope().interrupter(thread);
        if (interrupter == null
                || thread.equals(Thread.currentThread())
                || (ThreadScope.current() == null && Caller.find() == null)) {
            return null;
        }
        interrupter.run();
        return Hook.DONE;
    }

    /**
     * Waits in virtual time for a result, the timeout or an interrupt, whose flag stays set.
     *
     * @param parked whether {@code LockSupport.unpark} ends the wait
     */
    static void await(RunScope scope, Pending<Boolean> end, Duration timeout, boolean parked) {
        Thread thread = Thread.currentThread();
        if (thread.isInterrupted()) {
            return;
        }
        WAITERS.put(thread, new Waiter(scope, end, parked));
        try {
            var unused = end.await(timeout);
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.INTERRUPTED) {
                throw e;
            }
        } finally {
            WAITERS.remove(thread);
        }
    }
}
