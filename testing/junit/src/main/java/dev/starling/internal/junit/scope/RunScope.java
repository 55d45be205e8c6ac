package dev.starling.internal.junit.scope;

import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.sim.SimulatedWorld;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a test, for code that has no reference to it. A thread is in the scope only while it has the turn in that run's simulation,
 * so the instance methods need no locks.
 */
public final class RunScope {
    /** The destination of the lines that the run's code logs. The node is null for the test's own code. */
    public interface Log {
        /** Adds a line. A report shows a problem even if many other lines follow it. */
        void applicationLine(@Nullable String node, String text, boolean problem);

        void starlingLine(@Nullable String node, String text);
    }

    private static final int CLOCK_READS_MAX = 1_000_000;

    /** The simulator's threads inherit the scope. So does a JDK pool that outlives the run, which is why the reference is weak. */
    private static final ThreadLocal<@Nullable WeakReference<RunScope>> CURRENT = new InheritableThreadLocal<>();

    private final SimulatedWorld world;
    private final ExecutionContext context;
    private final Log log;
    private final Map<String, RandomGenerator> generators = new HashMap<>();
    private final Set<Thread> permits = Collections.newSetFromMap(new WeakHashMap<>());
    private final Escapes escapes = new Escapes();
    private boolean usesRealThreads;
    private boolean capturesLogs = true;
    private long lastReadAtNs;
    private long lastReadAtStep;
    private int clockReads;

    public RunScope(SimulatedWorld world, Log log) {
        this.world = world;
        this.log = log;
        context = ExecutionContext.of(world.clock());
    }

    /** Returns the run in which the calling thread has the turn, or null. */
    public static @Nullable RunScope current() {
        WeakReference<RunScope> reference = CURRENT.get();
        RunScope scope = reference == null ? null : reference.get();
        return scope != null && scope.context.callerHasTurn() ? scope : null;
    }

    /** Returns the run that takes the calling thread's log lines, or null if the loggers keep them. */
    public static @Nullable RunScope capturingLogs() {
        RunScope scope = current();
        return scope != null && scope.capturesLogs ? scope : null;
    }

    public void captureLogs(boolean enabled) {
        capturesLogs = enabled;
    }

    /** Puts the thread that created the world in this scope, together with the tasks that it starts, until {@link #leave}. */
    public void enter() {
        CURRENT.set(new WeakReference<>(this));
    }

    public void leave() {
        CURRENT.remove();
    }

    public SimulatedWorld world() {
        return world;
    }

    public ExecutionContext context() {
        return context;
    }

    /** Returns the name of the node whose code is running, or null for the test's own code. */
    public @Nullable String node() {
        return context.hostName();
    }

    public Log log() {
        return log;
    }

    /** Returns whether the caller can wait in virtual time. A listener or an invariant cannot, because it runs on the event loop. */
    public boolean mayBlock() {
        return SimHandler.isHandler() || context.isIdle();
    }

    /** Returns the action that interrupts a task in virtual time, or null if the thread runs no task of this run. */
    public @Nullable Runnable interrupter(Thread thread) {
        return context.interrupter(thread);
    }

    /** Returns the tasks that have a permit of {@code LockSupport}. The scheduler consumes their real one, because it parks them too. */
    public Set<Thread> permits() {
        return permits;
    }

    /**
     * Returns the generator for a caller. Each calling method of each node has its own, so that code which runs only once in a JVM does not
     * shift the other draws of its run. A static initializer gets the same values in whichever seed it runs.
     */
    public RandomGenerator random(Caller caller) {
        String initializing = caller.initializingClass();
        return initializing == null
                ? generators.computeIfAbsent(
                        node() + " " + caller.site(),
                        key -> SimulatorAccess.simulator(world).random(key, 0))
                : generators.computeIfAbsent(initializing, key -> new SplittableRandom(key.hashCode()));
    }

    /** Ends a busy loop that waits for the clock, which would otherwise never end. */
    public void countClockRead(Caller caller) {
        if (lastReadAtNs != SimulatorAccess.simulator(world).nowNs()
                || lastReadAtStep != SimulatorAccess.simulator(world).steps()) {
            lastReadAtNs = SimulatorAccess.simulator(world).nowNs();
            lastReadAtStep = SimulatorAccess.simulator(world).steps();
            clockReads = 0;
        }
        if (++clockReads == CLOCK_READS_MAX) {
            clockReads = 0;
            throw new AssertionError(
                    caller.location() + " has read the clock " + CLOCK_READS_MAX
                            + " times without waiting. Virtual time passes only while a task waits; call Thread.sleep in the loop.");
        }
    }

    /** Records a call that the simulation does not control. */
    public void report(Escape escape, Caller caller) {
        // A timer has a thread too, even if that was started before this run.
        usesRealThreads |= (escape == Escape.THREAD || escape == Escape.TIMER) && caller.initializingClass() == null;
        report(escape, caller.location());
    }

    public void report(Escape escape, String location) {
        if (escapes.add(escape, location)) {
            log.applicationLine(node(), "NOT SIMULATED: " + escape.at(location), /* problem= */ false);
        }
    }

    /** Returns whether this run has passed work to a real thread, for which its tasks cannot wait in virtual time. */
    public boolean usesRealThreads() {
        return usesRealThreads;
    }

    public Escapes escapes() {
        return escapes;
    }
}
