package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.threads.JdkLocks;
import dev.starling.internal.junit.threads.JdkMembers;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.internal.simulator.time.SimProcess;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;

/**
 * Keeps the threads of a JDK pool or timer in one process. A pool that a node has created serves that node. Any other, such as one in a
 * static field, gives each process that uses it a {@linkplain PoolCopies copy}, which ends with that process.
 */
final class PoolHooks {
    /** The methods that need the pool's threads or its queue. The others call these. */
    private static final Set<String> FORWARDED = Set.of(
            "awaitQuiescence",
            "awaitTermination",
            "cancel",
            "close",
            "externalSubmit",
            "getActiveCount",
            "getCompletedTaskCount",
            "getPoolSize",
            "getQueue",
            "getTaskCount",
            "isQuiescent",
            "isShutdown",
            "isTerminated",
            "isTerminating",
            "poolSubmit",
            "prestartAllCoreThreads",
            "prestartCoreThread",
            "purge",
            "remove",
            "sched",
            "shutdown",
            "shutdownNow",
            "submitWithTimeout");

    /** The common pool ignores these. */
    private static final Set<String> ENDING = Set.of("awaitTermination", "close", "shutdown", "shutdownNow");

    /** The run and the process that have created a pool. The pool may outlive both. */
    private static final class Creator {
        final WeakReference<ThreadScope> run;
        final WeakReference<@Nullable SimProcess> process;

        /** Whether the pool has since been found in a static field. */
        volatile boolean shared;

        private @Nullable Object copyForOutside;

        Creator(ThreadScope run) {
            this.run = new WeakReference<>(run);
            process = new WeakReference<>(run.process());
        }

        synchronized Object copyForOutside(Object pool) {
            if (copyForOutside == null) {
                copyForOutside = PoolCopies.of(pool);
            }
            return copyForOutside;
        }
    }

    private static final WeakIdentityMap<Creator> CREATORS = new WeakIdentityMap<>();

    private PoolHooks() {}

    static List<Hook> all() {
        List<Hook> hooks = new ArrayList<>(List.of(
                constructor(ThreadPoolExecutor.class, "<init>("),
                constructor(ForkJoinPool.class, "<init>(I"),
                constructor(Timer.class, "<init>("),
                Hook.withThreads("java/util/concurrent/ForkJoinTask", "fork(", PoolHooks::fork)));
        for (Class<?> type :
                List.of(ThreadPoolExecutor.class, ScheduledThreadPoolExecutor.class, ForkJoinPool.class, Timer.class)) {
            for (Method method : type.getDeclaredMethods()) {
                String name = method.getName();
                if (name.equals("addWorker") || name.equals("createWorker")) {
                    hooks.add(Hook.withThreads(
                            Type.getInternalName(type),
                            name + "(",
                            (threads, call) -> addWorker(threads, call, method)));
                } else if (FORWARDED.contains(name)
                        || (name.equals("execute") && type == ThreadPoolExecutor.class)
                        || (name.matches("schedule(AtFixedRate|WithFixedDelay)?") && type != Timer.class)) {
                    InvocationHandler handler = (pool, unused, arguments) -> forward(pool, method, arguments);
                    hooks.add(new Hook(
                            Type.getInternalName(type),
                            name + Type.getMethodDescriptor(method),
                            () -> handler,
                            /* forThreads= */ true));
                }
            }
        }
        return hooks;
    }

    private static Hook constructor(Class<?> type, String method) {
        return Hook.everywhere(Type.getInternalName(type), method, (pool, arguments) -> {
            ThreadScope threads = ThreadScope.current();
            if (threads != null && Caller.find() != null) {
                CREATORS.put(pool, new Creator(threads));
                if (pool instanceof Timer) {
                    // The JDK's cleaner would end the thread of an unreachable timer.
                    threads.local(CREATORS, ArrayList::new).add(pool);
                }
            }
        });
    }

    private static @Nullable Object forward(Object pool, Method method, Object[] arguments) {
        if (JdkLocks.schedulesVirtualThreads(pool)
                || (ForkJoinPool.commonPool().equals(pool) && ENDING.contains(method.getName()))) {
            return null;
        }
        if (Thread.currentThread().getClass().getName().startsWith("jdk.internal.")) {
            // The JDK's cleaner shuts down an unreachable executor, but a run must not depend on garbage collection.
            return method.getName().equals("shutdown") && CREATORS.contains(pool) ? Hook.DONE : null;
        }
        Object copy = copyForCaller(pool);
        if (copy == null) {
            return null;
        }
        Object result = JdkMembers.call(copy, method, arguments);
        return result == null ? Hook.DONE : result;
    }

    /** Notes the value of a static field, and returns whether it is a pool or a timer of the JDK. */
    static boolean markShared(@Nullable Object value) {
        Object pool = value instanceof ExecutorService && value.getClass().getNestHost() == Executors.class
                ? JdkMembers.get(value, "e")
                : value;
        if (!(pool instanceof ThreadPoolExecutor || pool instanceof ForkJoinPool || pool instanceof Timer)) {
            return false;
        }
        Creator creator = CREATORS.get(pool);
        if (creator != null) {
            creator.shared = true;
        }
        return true;
    }

    /** Returns null if the pool itself serves the caller. */
    private static @Nullable Object copyForCaller(Object pool) {
        ThreadScope threads = ThreadScope.current();
        Creator creator = CREATORS.get(pool);
        if (threads == null) {
            return creator == null ? null : creator.copyForOutside(pool);
        }
        return creator != null
                        && !creator.shared
                        && creator.run.refersTo(threads)
                        && serves(creator.process.get(), threads.process())
                ? null
                : ownCopy(threads, pool);
    }

    /** The test may call a node's pool directly, and so may another node. A restarted node has found its old one in a static field. */
    private static boolean serves(@Nullable SimProcess creator, @Nullable SimProcess caller) {
        return caller == null
                || (creator != null
                        && !(creator.crashed()
                                && !creator.equals(caller)
                                && creator.clock().equals(caller.clock())));
    }

    private static Object ownCopy(ThreadScope threads, Object pool) {
        return threads.local(pool, () -> {
            if (pool instanceof ScheduledThreadPoolExecutor
                    && !CREATORS.contains(pool)
                    && JdkMembers.get(pool, "workQueue") instanceof Queue<?> tasks
                    && !tasks.isEmpty()) {
                // A static initializer has scheduled these tasks, and the copy does not get them.
                var unused = new Call(threads.scope(), pool, new Object[0]).report(Escape.TIMER);
            }
            Object copy = PoolCopies.of(pool);
            CREATORS.put(copy, new Creator(threads));
            return copy;
        });
    }

    /** A worker belongs to the pool's process, whichever caller has caused its start. */
    private static @Nullable Object addWorker(ThreadScope threads, Call call, Method method) {
        Creator creator = CREATORS.get(call.receiver());
        SimProcess owner = creator == null ? null : creator.process.get();
        if (owner == null || owner.equals(threads.process())) {
            return null;
        }
        ExecutionContext context = call.scope().context();
        SimProcess caller = context.switchProcess(owner);
        try {
            return JdkMembers.call(call.receiver(), method, call.arguments());
        } finally {
            context.switchProcess(caller);
        }
    }

    private static @Nullable Object fork(ThreadScope threads, Call call) {
        return Thread.currentThread() instanceof ForkJoinWorkerThread
                ? null
                : ((ForkJoinPool) ownCopy(threads, ForkJoinPool.commonPool()))
                        .submit((ForkJoinTask<?>) call.receiver());
    }
}
