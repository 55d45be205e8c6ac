package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.internal.simulator.time.SimProcess;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A run that simulates threads. As in {@link RunScope}, only the thread that has the turn uses it, so it needs no locks. */
public final class ThreadScope {
    /** The nodes and the verdict of the run. */
    public interface Nodes {
        /** Returns the folder of a node, or null if there is no node of that name. */
        @Nullable
        Path folder(String node);

        /** Ends the calling task's process, and starts it again later. */
        void exit(String node, int status);

        /** Fails the run after the current turn, where the application cannot catch the failure. */
        void fail(String message, @Nullable Throwable cause);
    }

    /** This keeps the hooks cheap in a JVM in which no test simulates threads. */
    private static volatile boolean used;

    private static volatile Runnable beforeUse = () -> {};

    private final RunScope scope;
    private final ExecutionContext context;
    private final Nodes nodes;
    private final Tasks tasks;
    private final TaskSwitches switches;
    private final Monitors monitors;
    private final Parking parking;
    private final SharedStatics statics;
    private final IdentityHashMap<@Nullable SimProcess, Map<Object, Object>> locals = new IdentityHashMap<>();
    private final IdentityHashMap<Object, FileChannel> openFiles = new IdentityHashMap<>();
    /** The nesting depth of each thread that is in a static initializer. */
    private final IdentityHashMap<Thread, Integer> initializing = new IdentityHashMap<>();

    /** Makes a run simulate threads. Call this before it has any node. */
    public ThreadScope(RunScope scope, Nodes nodes) {
        this.scope = scope;
        this.nodes = nodes;
        context = scope.context();
        tasks = new Tasks(scope, Objects.requireNonNull(context.attached(HandlerScheduler.class)), nodes);
        switches = new TaskSwitches(scope, tasks);
        monitors = new Monitors(scope, tasks, switches);
        parking = new Parking(scope, tasks, switches);
        statics = new SharedStatics(scope);
        context.simulateThreads();
        context.attach(ThreadScope.class, this);
        markUsed();
    }

    private static void markUsed() {
        beforeUse.run();
        used = true;
    }

    /** Called by the agent with the action that turns on its hooks for threads. */
    public static void beforeUse(Runnable action) {
        beforeUse = action;
    }

    /**
     * Returns the run whose threads the caller belongs to, or null. A static initializer belongs to none, because it executes only in
     * the first run that needs it, and what it creates outlives that run.
     */
    public static @Nullable ThreadScope current() {
        ThreadScope threads = includingInitializers();
        return threads == null
                        || (!threads.initializing.isEmpty() && threads.initializing.containsKey(Thread.currentThread()))
                ? null
                : threads;
    }

    public static @Nullable ThreadScope includingInitializers() {
        RunScope scope = used ? RunScope.current() : null;
        if (scope == null) {
            return null;
        }
        SimHandler handler = SimHandler.current();
        return handler != null && handler.isYielding() ? null : scope.context().attached(ThreadScope.class);
    }

    /** Notes the beginning (1) or the end (-1) of a static initializer on the calling thread. */
    public void changeInitializers(int change) {
        int depth = initializing.getOrDefault(Thread.currentThread(), 0) + change;
        if (depth > 0) {
            initializing.put(Thread.currentThread(), depth);
        } else {
            initializing.remove(Thread.currentThread());
        }
    }

    public RunScope scope() {
        return scope;
    }

    public Nodes nodes() {
        return nodes;
    }

    public Tasks tasks() {
        return tasks;
    }

    public TaskSwitches switches() {
        return switches;
    }

    public Monitors monitors() {
        return monitors;
    }

    public Parking parking() {
        return parking;
    }

    public SharedStatics statics() {
        return statics;
    }

    /** Returns the channels behind the open streams of {@code java.io}, by their descriptors. */
    public Map<Object, FileChannel> openFiles() {
        return openFiles;
    }

    /** Returns the process whose code is running, or null for the test's own code. */
    public @Nullable SimProcess process() {
        return context.process();
    }

    /** Returns the calling process's own value for a key, which is compared by identity. */
    @SuppressWarnings("unchecked") // Each key has one type of value.
    public <T> T local(Object key, Supplier<T> initial) {
        Map<Object, Object> values = locals.computeIfAbsent(process(), process -> new IdentityHashMap<>());
        Object value = values.get(key);
        if (value == null) {
            value = initial.get();
            values.put(key, value);
        }
        return (T) value;
    }
}
