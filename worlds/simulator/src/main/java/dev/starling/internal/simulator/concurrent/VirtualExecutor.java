package dev.starling.internal.simulator.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.HostClock;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A scheduled executor in virtual time, with the default policies of {@code ScheduledThreadPoolExecutor}. Each execution is a handler. A
 * task belongs to the process that created the executor, or else to the one that submitted it, and a crash of that process cancels it.
 */
public final class VirtualExecutor implements ScheduledExecutorService {
    private final HandlerScheduler scheduler;
    private final VirtualTime time;
    private final @Nullable SimProcess creator;
    private final HostClock clock;
    private final int threads;
    private final VirtualMonitor changed;
    private final NavigableSet<Task<?>> queue = new TreeSet<>();
    private final Map<Task<?>, SimHandler> running = new LinkedHashMap<>();
    private long submitted;
    private boolean shutdown;

    /** Creates an executor. A failure that the JDK would hide ends the run: a failed assertion, or an exception of a task that is periodic or has no future. */
    public VirtualExecutor(HandlerScheduler scheduler, int threads) {
        if (threads < 0) {
            throw new IllegalArgumentException("the number of threads must not be negative, but is " + threads);
        }
        this.scheduler = scheduler;
        this.threads = Math.max(threads, 1);
        time = scheduler.time();
        creator = time.context().process();
        clock = time.context().clock();
        changed = new VirtualMonitor(scheduler);
    }

    @Override
    public void execute(Runnable task) {
        accept(new Task<>(Executors.callable(task), 0, false), 0).hasFuture = false;
    }

    @Override
    public Future<?> submit(Runnable task) {
        return submit(Executors.callable(task));
    }

    @Override
    public <T> Future<T> submit(Runnable task, T result) {
        return submit(Executors.callable(task, result));
    }

    @Override
    public <T> Future<T> submit(Callable<T> task) {
        return schedule(task, 0, NANOSECONDS);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return accept(new Task<>(task, 0, false), unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return accept(periodic(task, unit.toNanos(period), true), unit.toNanos(initialDelay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return accept(periodic(task, unit.toNanos(delay), false), unit.toNanos(initialDelay));
    }

    private Task<?> periodic(Runnable task, long periodNs, boolean fixedRate) {
        if (periodNs <= 0) {
            throw new IllegalArgumentException("the period must be positive, but is " + periodNs + " ns");
        }
        return new Task<>(Executors.callable(task), periodNs, fixedRate);
    }

    private <V> Task<V> accept(Task<V> task, long delayNs) {
        if (isShutdown()) {
            throw new RejectedExecutionException("the executor has been shut down");
        }
        enqueue(task, Math.max(delayNs, 0));
        return task;
    }

    private void enqueue(Task<?> task, long delayNs) {
        boolean never = time.after(Duration.ofNanos(delayNs)) == Long.MAX_VALUE;
        task.dueNs = never ? Long.MAX_VALUE : nowNs() + delayNs;
        queue.add(task);
        if (!never) {
            clock.schedule(time, task.dueNs, this::dispatch);
        }
    }

    private long nowNs() {
        return clock.monotonicNs(time.nowNs());
    }

    private void dispatch() {
        while (running.size() < threads && !queue.isEmpty() && queue.first().dueNs <= nowNs()) {
            Task<?> task = queue.removeFirst();
            SimHandler handler = scheduler.spawn(task.process, "executor task", task);
            running.put(task, handler);
            handler.onEnd(() -> ended(task));
        }
    }

    private void ended(Task<?> task) {
        running.remove(task);
        if (task.isDone() || shutdown || task.crashed()) {
            task.cancel(false);
        } else {
            enqueue(task, task.periodNs + (task.fixedRate ? task.getDelay(NANOSECONDS) : 0));
        }
        changed.signal();
        dispatch();
    }

    @Override
    public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks) throws InterruptedException {
        return invokeAll(tasks, VirtualMonitor.FOREVER, NANOSECONDS);
    }

    @Override
    public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit)
            throws InterruptedException {
        List<Future<T>> futures = new ArrayList<>();
        invoke(tasks, futures, () -> false, unit.toNanos(timeout));
        return futures;
    }

    @Override
    public <T> T invokeAny(Collection<? extends Callable<T>> tasks) throws InterruptedException, ExecutionException {
        try {
            return invokeAny(tasks, VirtualMonitor.FOREVER, NANOSECONDS);
        } catch (TimeoutException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Override
    public <T> T invokeAny(Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (tasks.isEmpty()) {
            throw new IllegalArgumentException("invokeAny needs at least one task");
        }
        List<Future<T>> futures = new ArrayList<>();
        Predicate<Future<T>> succeeded = future -> future.state() == Future.State.SUCCESS;
        if (!invoke(tasks, futures, () -> futures.stream().anyMatch(succeeded), unit.toNanos(timeout))) {
            throw new TimeoutException();
        }
        return futures.stream()
                .filter(succeeded)
                .findFirst()
                .orElse(futures.getLast())
                .get();
    }

    /** Submits tasks, waits until all are done or a condition holds, and cancels the rest. Returns false after the timeout. */
    private <T> boolean invoke(
            Collection<? extends Callable<T>> tasks, List<Future<T>> futures, BooleanSupplier enough, long timeoutNs)
            throws InterruptedException {
        try {
            tasks.forEach(task -> futures.add(submit(task)));
            return changed.await(() -> enough.getAsBoolean() || futures.stream().allMatch(Future::isDone), timeoutNs);
        } finally {
            futures.forEach(future -> future.cancel(true));
        }
    }

    @Override
    public void shutdown() {
        shutdown = true;
        List.copyOf(queue).stream().filter(task -> task.periodNs > 0).forEach(task -> task.cancel(false));
        changed.signal();
    }

    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> waiting = new ArrayList<>(queue);
        queue.clear();
        shutdown();
        running.values().forEach(SimHandler::interrupt);
        return waiting;
    }

    @Override
    public boolean isShutdown() {
        return shutdown || scheduler.closed();
    }

    @Override
    public boolean isTerminated() {
        return scheduler.closed() || (shutdown && queue.isEmpty() && running.isEmpty());
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return changed.await(this::isTerminated, unit.toNanos(timeout));
    }

    private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
        private final @Nullable SimProcess process =
                creator != null ? creator : time.context().process();
        private final long sequence = submitted++;
        private final long periodNs;
        private final boolean fixedRate;
        private long dueNs;
        private boolean hasFuture = true;

        Task(Callable<V> body, long periodNs, boolean fixedRate) {
            super(body);
            this.periodNs = periodNs;
            this.fixedRate = fixedRate;
        }

        boolean crashed() {
            return process != null && process.crashed();
        }

        @Override
        protected void setException(Throwable failure) {
            if (crashed()) {
                cancel(false);
            } else {
                super.setException(failure);
                if (!isCancelled()
                        && (failure instanceof AssertionError || (!shutdown && (periodNs > 0 || !hasFuture)))) {
                    throw new IllegalStateException("a task of an executor failed", failure);
                }
            }
        }

        @Override
        protected void done() {
            queue.remove(this);
            changed.signal();
        }

        @Override
        public void run() {
            if (periodNs > 0) {
                runAndReset();
            } else {
                super.run();
            }
        }

        @Override
        public boolean cancel(boolean interrupt) {
            boolean cancelled = super.cancel(false);
            SimHandler handler = running.get(this);
            if (cancelled && interrupt && handler != null) {
                handler.interrupt();
            }
            return cancelled;
        }

        @Override
        public V get() throws InterruptedException, ExecutionException {
            changed.await(this::isDone, VirtualMonitor.FOREVER);
            return super.get();
        }

        @Override
        public V get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            if (!changed.await(this::isDone, unit.toNanos(timeout))) {
                throw new TimeoutException();
            }
            return super.get();
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNs - nowNs(), NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            int order = Long.compare(getDelay(NANOSECONDS), other.getDelay(NANOSECONDS));
            return order == 0 && other instanceof Task<?> task ? Long.compare(sequence, task.sequence) : order;
        }
    }
}
