package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.FreshClassLoader;
import dev.starling.internal.junit.threads.ThreadScope;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Gives each node's process what the JVM has only once: its exit, its shutdown hooks and its JDBC drivers. */
final class ProcessHooks {
    private static final String RUNTIME = "java/lang/Runtime";
    private static final String DRIVERS = "java/sql/DriverManager";
    private static final Object SHUTDOWN_HOOKS = new Object();

    private ProcessHooks() {}

    static List<Hook> all() {
        // The JVM's list of drivers would keep the classes of every start alive.
        InvocationHandler register = (receiver, unused, arguments) ->
                arguments[0] != null && arguments[0].getClass().getClassLoader() instanceof FreshClassLoader
                        ? Hook.DONE
                        : null;
        return List.of(
                Hook.alsoInInitializers(RUNTIME, "exit(", ProcessHooks::exit),
                Hook.alsoInInitializers(RUNTIME, "halt(", ProcessHooks::halt),
                Hook.withThreads(RUNTIME, "addShutdownHook(", (threads, call) -> {
                    return Caller.find() != null && shutdownHooks(threads).add((Thread) call.argument(0))
                            ? Hook.DONE
                            : null;
                }),
                Hook.withThreads(
                        RUNTIME,
                        "removeShutdownHook(",
                        (threads, call) -> shutdownHooks(threads).remove((Thread) call.argument(0)) ? true : null),
                new Hook(DRIVERS, "registerDriver(", () -> register),
                Hook.withThreads(
                        DRIVERS,
                        "getConnection(Ljava/lang/String;Ljava/util/Properties;Ljava/lang/Class;)",
                        (threads, call) -> connect(call)));
    }

    private static List<Thread> shutdownHooks(ThreadScope threads) {
        return threads.local(SHUTDOWN_HOOKS, ArrayList::new);
    }

    @SuppressWarnings("ThreadJoinLoop") // The loop ends when the hook has.
    private static Object exit(ThreadScope threads, Call call) {
        List<Thread> hooks = List.copyOf(shutdownHooks(threads));
        shutdownHooks(threads).clear();
        hooks.forEach(Thread::start);
        for (Thread hook : hooks) {
            while (hook.isAlive()) {
                try {
                    hook.join();
                } catch (InterruptedException ignored) {
                    // The JVM also waits for its hooks regardless of interrupts.
                }
            }
        }
        return halt(threads, call);
    }

    private static Object halt(ThreadScope threads, Call call) {
        String node = call.scope().node();
        if (node == null) {
            throw new AssertionError("the test's own code has tried to end the JVM with status " + call.argument(0));
        }
        threads.nodes().exit(node, (int) call.argument(0));
        return Hook.DONE;
    }

    /** Asks the drivers among the caller's fresh classes. This module does not depend on {@code java.sql}. */
    private static @Nullable Object connect(Call call) throws Throwable {
        if (!(call.argument(2) instanceof Class<?> caller)
                || !(caller.getClassLoader() instanceof FreshClassLoader loader)) {
            return null;
        }
        Class<?> api = Class.forName("java.sql.Driver", false, loader);
        ProcessHooks.class.getModule().addUses(api);
        for (Object driver : ServiceLoader.load(api, loader)) {
            try {
                Object connection = api.getMethod("connect", String.class, Properties.class)
                        .invoke(driver, call.argument(0), call.argument(1));
                if (connection != null) {
                    return connection;
                }
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }
        return null;
    }
}
