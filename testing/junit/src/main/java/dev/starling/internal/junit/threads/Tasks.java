package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The threads of a run, from their start to their end. */
public final class Tasks {
    /** The numbers in a thread's name usually come from a counter of the JVM, and so differ between two runs of a seed. */
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private static final int WAITS_LOGGED_MAX = 8;

    final HandlerScheduler scheduler;
    final Deadlocks deadlocks;
    /** The tasks that wait in one of the JDK's methods or are switched out, in the order in which they began to. */
    final Set<Task> waiting = new LinkedHashSet<>();

    private final RunScope scope;
    private final ThreadScope.Nodes nodes;
    private final IdentityHashMap<Thread, Task> alive = new IdentityHashMap<>();
    /** A real thread ends a moment after its last turn, which no other task may notice. */
    private final Set<Thread> ended = Collections.newSetFromMap(new WeakHashMap<>());

    private int count;

    Tasks(RunScope scope, HandlerScheduler scheduler, ThreadScope.Nodes nodes) {
        this.scope = scope;
        this.scheduler = scheduler;
        this.nodes = nodes;
        deadlocks = new Deadlocks(this, nodes);
        scope.context().onTaskEnd(this::ended);
        // The test method runs on this thread.
        obtain(Thread.currentThread());
    }

    /** Returns the calling task. The caller must be able to block. */
    Task self() {
        Task task = obtain(Thread.currentThread());
        if (task.handler == null) {
            task.handler = SimHandler.current();
        }
        return task;
    }

    private Task obtain(Thread thread) {
        Task task = alive.get(thread);
        if (task == null) {
            task = new Task(scheduler, waiting, thread, ++count);
            alive.put(thread, task);
        }
        return task;
    }

    /** Returns the task of a thread, or null if the thread has ended or does not belong to this run. */
    @Nullable
    Task of(@Nullable Thread thread) {
        if (thread == null) {
            return null;
        }
        return scope.interrupter(thread) == null ? alive.get(thread) : obtain(thread);
    }

    public boolean contains(Thread thread) {
        return scope.interrupter(thread) != null;
    }

    public boolean hasEnded(Thread thread) {
        return ended.contains(thread);
    }

    /** Returns the state that a real thread would have, or null if the thread does not belong to this run. */
    public Thread.@Nullable State state(Thread thread) {
        Task task = of(thread);
        return hasEnded(thread) ? Thread.State.TERMINATED : task == null ? null : task.state;
    }

    /** Returns whether a thread has been interrupted since its last turn. */
    public boolean isInterruptPending(Thread thread) {
        Task task = alive.get(thread);
        return task != null && task.handler != null && task.handler.isInterruptPending();
    }

    /** Returns a number that stands in for the per-thread random values by which the JDK's pools choose their queues. */
    public int probe() {
        return ((SimHandler.isHandler() ? self().number : 0) * 0x9e3779b9) | 1;
    }

    /**
     * Makes a thread that is about to start a task of the caller's process.
     *
     * @return the wrapper through which the thread must run its code, or null if the thread must not start because the run is over
     */
    public @Nullable Entry adopt(Thread thread) {
        unwindIfAbandoned();
        if (scheduler.closed()) {
            return null;
        }
        String name = thread.getName().isEmpty()
                ? "virtual thread"
                : NUMBER.matcher(thread.getName()).replaceAll("N");
        SimHandler handler = scheduler.adopt(name, thread);
        Task task = obtain(thread);
        task.handler = handler;
        return code -> {
            // The thread may have been created before the run, or without inheritance of thread-local variables.
            scope.enter();
            handler.runAdopted(() -> run(task, code));
        };
    }

    /** Runs the code of an adopted thread as a task. */
    @FunctionalInterface
    public interface Entry {
        void run(Runnable code);
    }

    @SuppressWarnings("CatchingUnchecked") // The JVM would pass anything to the thread's handler.
    private void run(Task task, Runnable code) {
        try {
            code.run();
        } catch (AssertionError failure) {
            uncaught(failure);
        } catch (Throwable thrown) {
            unwindIfAbandoned();
            task.thread.getUncaughtExceptionHandler().uncaughtException(task.thread, thrown);
        }
    }

    /** Fails the run with what the calling task has thrown, unless its process has ended. */
    public void uncaught(Throwable thrown) {
        SimHandler handler = SimHandler.current();
        if (handler == null || !handler.abandoned()) {
            nodes.fail(describe(handler) + " failed", thrown);
        }
    }

    String describe(@Nullable SimHandler handler) {
        if (handler == null) {
            return "the test method";
        }
        String node = scope.context().hostName(handler.process());
        return "the thread \"" + handler.name() + '"' + (node == null ? "" : " of " + node);
    }

    /** Does not return if the calling task's process has ended. */
    public void unwindIfAbandoned() {
        SimHandler handler = SimHandler.current();
        if (handler != null) {
            handler.unwindIfAbandoned();
        }
    }

    /**
     * Waits for the end of a thread.
     *
     * @param timeout null for no limit
     * @return false if the thread does not belong to this run
     */
    public boolean join(Thread thread, @Nullable Duration timeout) throws InterruptedException {
        if (!contains(thread)) {
            return hasEnded(thread);
        } else if (!scope.mayBlock()) {
            throw new EventLoopWait("the end of a thread");
        }
        Task self = self();
        obtain(thread).joiners.add(self);
        if (timeout == null) {
            deadlocks.waitsFor(self, new Task.Resource("a thread's end", () -> thread));
        }
        try {
            self.await(() -> hasEnded(thread), timeout == null ? Task.FOREVER : timeout);
        } finally {
            self.needed = null;
        }
        if (!hasEnded(thread) && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return true;
    }

    /** Waits for the given time or an interrupt, whose flag stays set. The caller must be able to block. */
    public void sleep(Duration duration) {
        self().await(() -> false, duration);
    }

    /** Logs where the application's tasks wait without a timeout, which may explain a run that makes no progress. */
    public void logWaits() {
        List.copyOf(waiting).stream()
                .filter(task -> task.state == Thread.State.WAITING || task.state == Thread.State.BLOCKED)
                .map(task -> describe(task.handler) + " waits at " + Caller.location(task.thread.getStackTrace()))
                .filter(line -> !line.endsWith(Caller.IN_JDK))
                .distinct()
                .limit(WAITS_LOGGED_MAX)
                .forEach(line -> scope.log().applicationLine(null, line, /* problem= */ false));
    }

    /** Called on the event loop after the last turn of any handler. */
    private void ended(Thread thread) {
        ended.add(thread);
        Task task = alive.remove(thread);
        if (task != null) {
            task.joiners.forEach(Task::wake);
        }
    }
}
