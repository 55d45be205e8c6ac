package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.threads.Tasks;
import dev.starling.internal.junit.threads.ThreadScope;
import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;

/** Makes a thread that a run starts a task of the caller's node. It stays the same object, and waits for its turn in {@code run}. */
final class ThreadHooks {
    /** What a simulated machine reports, so that pools and parallel streams have the same size on every real one. */
    static final int PROCESSORS = 4;

    private static final String THREAD = "java/lang/Thread";
    private static final String VIRTUAL = "java/lang/VirtualThread";

    /** The adopted threads that have not reached their {@code run} method, by their ids. */
    private static final Map<Long, Tasks.Entry> STARTING = new ConcurrentHashMap<>();

    private ThreadHooks() {}

    /** The first hook is {@link HookTable#THREAD_ENTRY}. */
    static List<Hook> all() {
        InvocationHandler entry = (receiver, unused, arguments) -> enter(receiver, arguments);
        return List.of(
                new Hook(THREAD, "run()", () -> STARTING.isEmpty() ? null : entry),
                // A virtual thread must not wait before it has told the JVM of its start, which precedes this method.
                new Hook(THREAD, "runWith(", () -> STARTING.isEmpty() ? null : entry),
                Hook.withThreads(THREAD, "start(", ThreadHooks::start),
                Hook.withThreads(VIRTUAL, "start(L", ThreadHooks::start),
                Hook.withThreads(THREAD, "join(J", ThreadHooks::join),
                Hook.withThreads(THREAD, "join(Ljava/time/Duration;)", ThreadHooks::joinAndTell),
                Hook.withThreads(
                        THREAD, "isAlive()", (threads, call) -> threads.tasks().hasEnded(thread(call)) ? false : null),
                Hook.withThreads(
                        THREAD, "getState()", (threads, call) -> threads.tasks().state(thread(call))),
                // The JDK's own method must have no hook, because it runs while a virtual thread is being mounted.
                BridgeMethod.IS_INTERRUPTED.hook(ThreadHooks::isInterrupted),
                Hook.withThreads("java/lang/ThreadGroup", "uncaughtException(", (threads, call) -> {
                    threads.tasks().uncaught((Throwable) call.argument(1));
                    return Hook.DONE;
                }),
                // Few callers read the future of a task that they have submitted or scheduled.
                Hook.withThreads("java/util/concurrent/FutureTask", "setException(", ThreadHooks::failOnAssertion),
                Hook.withThreads("java/util/concurrent/ForkJoinTask", "trySetThrown(", ThreadHooks::failOnAssertion),
                Hook.withThreads(
                        "java/util/concurrent/CompletableFuture", "encodeThrowable(", ThreadHooks::failOnAssertion),
                Hook.withThreads(
                        "com/google/common/util/concurrent/AbstractFuture",
                        "setException(",
                        ThreadHooks::failOnAssertion),
                BridgeMethod.CATCH.hook((threads, call) -> {
                    threads.tasks().unwindIfAbandoned();
                    return null;
                }),
                BridgeMethod.PROCESSORS.hook((threads, call) -> PROCESSORS),
                Hook.withThreads("java/util/stream/AbstractTask", "getLeafTarget(", (threads, call) -> 4 * PROCESSORS),
                BridgeMethod.PROBE.hook((threads, call) -> threads.tasks().probe()),
                BridgeMethod.THREAD_ID.hook(
                        (threads, call) -> (long) threads.tasks().probe()),
                BridgeMethod.THREAD_SET.hook(
                        (threads, call) -> new ConcurrentSkipListSet<>(Comparator.comparingLong(Thread::threadId))),
                initializer(BridgeMethod.BEGIN_INITIALIZER, 1),
                initializer(BridgeMethod.END_INITIALIZER, -1));
    }

    private static Thread thread(Call call) {
        return (Thread) call.receiver();
    }

    private static @Nullable Object enter(Object receiver, Object[] arguments) {
        Thread thread = Thread.currentThread();
        Tasks.Entry entry = thread.equals(receiver) ? STARTING.remove(thread.threadId()) : null;
        if (entry == null) {
            return null;
        }
        entry.run(arguments.length == 0 ? thread : (Runnable) arguments[1]);
        return Hook.DONE;
    }

    private static @Nullable Object start(ThreadScope threads, Call call) throws NoSuchMethodException {
        Thread thread = thread(call);
        if (thread.getState() != Thread.State.NEW || !waitsForItsTurn(thread) || Caller.find() == null) {
            return null;
        }
        Tasks.Entry entry = threads.tasks().adopt(thread);
        if (entry == null) {
            return Hook.DONE;
        }
        STARTING.put(thread.threadId(), entry);
        return null;
    }

    /** Returns whether the thread's {@code run} method has the entry hook. That of a carrier thread has, but it serves the whole JVM. */
    private static boolean waitsForItsTurn(Thread thread) throws NoSuchMethodException {
        Class<?> declaring = thread.getClass().getMethod("run").getDeclaringClass();
        return !thread.getClass().getName().startsWith("jdk.internal.")
                && (thread.isVirtual()
                        || declaring == Thread.class
                        || ClassKind.of(
                                        declaring.getModule(),
                                        declaring.getClassLoader(),
                                        Type.getInternalName(declaring),
                                        null)
                                != ClassKind.UNTOUCHED);
    }

    private static @Nullable Object join(ThreadScope threads, Call call) throws InterruptedException {
        long millis = (long) call.argument(0);
        int nanos = call.arguments().length > 1 ? (int) call.argument(1) : 0;
        Duration timeout = Duration.ofMillis(millis).plusNanos(nanos);
        return millis >= 0 && nanos >= 0 && threads.tasks().join(thread(call), timeout.isZero() ? null : timeout)
                ? Hook.DONE
                : null;
    }

    private static @Nullable Object joinAndTell(ThreadScope threads, Call call) throws InterruptedException {
        return threads.tasks().join(thread(call), (Duration) call.argument(0))
                ? (Object) threads.tasks().hasEnded(thread(call))
                : null;
    }

    private static @Nullable Object isInterrupted(ThreadScope threads, Call call) {
        return threads.tasks().isInterruptPending((Thread) call.argument(0)) ? true : null;
    }

    private static Hook initializer(BridgeMethod event, int change) {
        return Hook.alsoInInitializers(Bridge.NAME, event.methodName, (threads, call) -> {
            threads.changeInitializers(change);
            return null;
        });
    }

    private static @Nullable Object failOnAssertion(ThreadScope threads, Call call) {
        if (call.argument(0) instanceof AssertionError failure) {
            threads.tasks().uncaught(failure);
        }
        return null;
    }
}
