package dev.starling.internal.simulator.time;

import dev.starling.internal.simulator.random.HandshakeKeySequence;
import java.time.Clock;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which thread and which peer are running in a simulation, and detects other threads that use it.
 *
 * <p>While the simulation runs, only the thread that has the turn may use it. Between runs, its creator may, and so may the thread that
 * drives it next. That allows a test framework to create a world on one thread and run the test on another.
 */
public final class ExecutionContext {
    private static final int THREADS_MAX = 16;

    private final Thread creator = Thread.currentThread();
    private final List<Thread> usedWhileIdle = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<Thread> foreign = new CopyOnWriteArrayList<>();
    private final HandshakeKeySequence handshakeKeys = new HandshakeKeySequence();
    private volatile Thread driver = creator;
    private volatile @Nullable Thread active;
    private @Nullable SimProcess process;
    private final HostClock trueClock = new HostClock();
    private final Map<HostClock, String> hostNames = new HashMap<>();
    /** The agent also reads this on a task that has just passed its turn to the event loop. */
    private final Map<Thread, Runnable> interrupters = new ConcurrentHashMap<>();

    private final IdentityHashMap<Class<?>, Object> parts = new IdentityHashMap<>();

    private Consumer<Thread> taskEndListener = thread -> {};
    private boolean recordsOrigins;
    private boolean simulatesThreads;

    /** Returns the context behind {@code SimulatedWorld.clock()}. This keeps it out of the exported API. */
    public static ExecutionContext of(Clock worldClock) {
        return ((VirtualClock) worldClock).context();
    }

    /** Makes a part of the simulation available to code that has only this context. */
    public <T> void attach(Class<T> type, T part) {
        parts.put(type, part);
    }

    public <T> @Nullable T attached(Class<T> type) {
        return type.cast(parts.get(type));
    }

    /** Declares that an agent simulates the JDK's threads, locks and file names. Call this before any host exists. */
    public void simulateThreads() {
        simulatesThreads = true;
    }

    public boolean simulatesThreads() {
        return simulatesThreads;
    }

    /** Names the host that has the given clock. */
    public void nameHost(HostClock clock, String name) {
        hostNames.put(clock, name);
    }

    /** Returns the name of the host whose code is running, or null for the test's own code or a host without a name. */
    public @Nullable String hostName() {
        return hostName(process);
    }

    public @Nullable String hostName(@Nullable SimProcess of) {
        return of == null ? null : hostNames.get(of.clock());
    }

    /** Makes the descriptions of events name source locations. It costs a stack walk for each, and does not change the run. */
    public void recordOrigins() {
        recordsOrigins = true;
    }

    /** Returns the calling code, if origins are recorded. */
    public Origin origin() {
        return recordsOrigins ? Origin.ofCaller(hostName()) : Origin.UNKNOWN;
    }

    /** Returns the event to put in the queue. If origins are recorded, a task is wrapped together with its own. */
    public Object withOrigin(Runnable task) {
        return recordsOrigins ? new Origin.Task(task, origin()) : task;
    }

    /** Returns whether the calling thread is the one that may use the simulation now. Any thread may call this. */
    public boolean callerHasTurn() {
        Thread running = active;
        return Thread.currentThread().equals(running == null ? creator : running);
    }

    public void taskStarted(Thread thread, Runnable interrupter) {
        interrupters.put(thread, interrupter);
    }

    public void taskEnded(Thread thread) {
        interrupters.remove(thread);
        taskEndListener.accept(thread);
    }

    /** Sets a listener that the event loop calls after the last turn of each task. */
    public void onTaskEnd(Consumer<Thread> listener) {
        taskEndListener = listener;
    }

    /** Returns the action that interrupts a task in virtual time, or null if the thread runs no task of this simulation. */
    public @Nullable Runnable interrupter(Thread thread) {
        return interrupters.get(thread);
    }

    /** Returns whether no thread is driving the simulation. */
    public boolean isIdle() {
        return active == null;
    }

    /** Returns the clock of the host whose code is running. The test's own code sees the simulation's time. */
    public HostClock clock() {
        return process == null ? trueClock : process.clock();
    }

    /** Returns the source of handshake keys that all peers of this simulation share. */
    public HandshakeKeySequence handshakeKeys() {
        return handshakeKeys;
    }

    /** Returns the process whose code is running, or null for the test's own code. */
    public @Nullable SimProcess process() {
        return process;
    }

    /** Makes a process the current one, and returns the previous one, which the caller must restore. */
    public @Nullable SimProcess switchProcess(@Nullable SimProcess next) {
        SimProcess previous = process;
        process = next;
        return previous;
    }

    /** Gives the turn to a thread, and returns the previous one, which the caller must restore. */
    public @Nullable Thread switchThread(@Nullable Thread next) {
        Thread previous = active;
        active = next;
        return previous;
    }

    /** Makes the calling thread the driver if the simulation is idle. Other threads that have used it since the last run are foreign. */
    public void beginDriving() {
        checkThread();
        if (active == null) {
            driver = Thread.currentThread();
            usedWhileIdle.stream().filter(thread -> !thread.equals(driver)).forEach(this::report);
            usedWhileIdle.clear();
        }
    }

    /** Records the calling thread if it is not part of the simulation. */
    public void checkThread() {
        Thread caller = Thread.currentThread();
        Thread running = active;
        if (running != null) {
            if (!caller.equals(running)) {
                report(caller);
            }
        } else if (!caller.equals(driver)
                && !caller.equals(creator)
                && usedWhileIdle.size() < THREADS_MAX
                && !usedWhileIdle.contains(caller)) {
            usedWhileIdle.add(caller);
        }
    }

    /** Returns the names of the first foreign threads. */
    public List<String> foreignThreads() {
        return foreign.stream().map(ExecutionContext::name).toList();
    }

    private void report(Thread thread) {
        if (foreign.size() < THREADS_MAX && foreign.addIfAbsent(thread)) {
            System.getLogger("dev.starling.sim")
                    .log(
                            System.Logger.Level.WARNING,
                            "the thread \"" + name(thread)
                                    + "\" has used a simulation that does not schedule it, so this"
                                    + " run cannot be repeated; use World.spawn or World.newScheduledExecutor instead");
        }
    }

    private static String name(Thread thread) {
        return thread.getName().isEmpty() ? "virtual thread #" + thread.threadId() : thread.getName();
    }
}
