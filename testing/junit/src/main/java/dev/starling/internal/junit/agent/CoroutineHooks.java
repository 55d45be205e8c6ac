package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.threads.ThreadScope;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** Runs the work of Kotlin's static dispatchers as tasks of the calling node. Their own threads would belong to the first run of the JVM. */
final class CoroutineHooks {
    private static final String PACKAGE = "kotlinx/coroutines/";
    private static final String DEFAULT_EXECUTOR = "kotlinx.coroutines.DefaultExecutor";

    /** A coroutine that yields in a loop must let virtual time pass. */
    private static final Duration YIELD_PAUSE = Duration.ofNanos(100_000);

    private CoroutineHooks() {}

    static List<Hook> all() {
        List<Hook> hooks = new ArrayList<>();
        for (String dispatcher :
                List.of("SchedulerCoroutineDispatcher", "DefaultIoScheduler", "UnlimitedIoScheduler")) {
            String owner = PACKAGE + "scheduling/" + dispatcher;
            hooks.add(Hook.withThreads(owner, "dispatch(", (threads, call) -> spawn(call, Duration.ZERO)));
            hooks.add(Hook.withThreads(owner, "dispatchYield(", (threads, call) -> spawn(call, YIELD_PAUSE)));
        }
        hooks.add(Hook.withThreads(
                PACKAGE + "DefaultExecutor", "enqueue(", (threads, call) -> spawn(call, Duration.ZERO)));
        hooks.add(timer(PACKAGE + "DefaultExecutor", "invokeOnTimeout"));
        hooks.add(timer(PACKAGE + "EventLoopImplBase", "scheduleResumeAfterDelay"));
        return hooks;
    }

    private static Object spawn(Call call, Duration pause) {
        Runnable block = (Runnable) call.argument(call.arguments().length - 1);
        call.scope().world().spawn("coroutine", () -> {
            if (pause.isPositive()) {
                call.scope().world().sleep(pause);
            }
            block.run();
        });
        return Hook.DONE;
    }

    private static Hook timer(String owner, String method) {
        return Hook.withThreads(
                owner,
                method + "(",
                (threads, call) -> call.receiver().getClass().getName().equals(DEFAULT_EXECUTOR)
                        ? callOwnTimer(threads, call, method)
                        : null);
    }

    /** A dispatcher on a scheduled executor has the same methods as the default executor. */
    private static @Nullable Object callOwnTimer(ThreadScope threads, Call call, String name) throws Throwable {
        Object timer = threads.local(
                call.receiver(), () -> newDispatcher(call.receiver().getClass().getClassLoader()));
        Method method = Arrays.stream(timer.getClass().getMethods())
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            Object result = method.invoke(timer, call.arguments());
            return result == null ? Hook.DONE : result;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static Object newDispatcher(ClassLoader loader) {
        try {
            return Class.forName("kotlinx.coroutines.ExecutorsKt", true, loader)
                    .getMethod("from", Executor.class)
                    .invoke(null, new ScheduledThreadPoolExecutor(1));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Starling's agent does not support this version of kotlinx.coroutines", e);
        }
    }
}
