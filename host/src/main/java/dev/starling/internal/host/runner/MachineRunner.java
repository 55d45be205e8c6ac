package dev.starling.internal.host.runner;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs one state machine in a world. Any thread may submit inputs. The first submitter handles them in order and
 * performs the outputs. A separate task sleeps until the machine's deadline and submits the ticks.
 */
public final class MachineRunner<I, O> implements AutoCloseable {
    /** The capacity of the inbox, which only a flood reaches. Further inputs are dropped and counted. */
    private static final int INBOX_MAX = 50_000;

    private static final Duration LONG = Duration.ofHours(1);

    private final World world;
    private final Machine<I, O> machine;
    private final I tick;
    private final Consumer<? super O> performed;
    private final RunnerEnv env;
    private final ArrayDeque<I> inbox = new ArrayDeque<>();
    private long dropped;
    private boolean running;
    private boolean closed;
    private long dueNs;
    /** The time until which the tick task sleeps. */
    private long wakeNs = Env.NEVER;

    private @Nullable Pending<Boolean> wake;

    /**
     * Creates a runner, which produces ticks after {@link #start}.
     *
     * @param tick the input that signals the machine's deadline
     * @param performed receives the outputs after each input; it must not block
     */
    public MachineRunner(
            World world, Machine<I, O> machine, I tick, RandomGenerator random, Consumer<? super O> performed) {
        this.world = world;
        this.machine = machine;
        this.tick = tick;
        this.performed = performed;
        env = new RunnerEnv(random);
        dueNs = machine.deadlineNs();
    }

    public MachineRunner<I, O> start(String name) {
        world.spawn("ticks of " + name, this::ticks);
        return this;
    }

    /** Handles an input now, or queues it behind earlier ones. It never blocks. */
    public void submit(I input) {
        submit(input, INBOX_MAX);
    }

    /** Submits an input that is never dropped. The caller must apply backpressure by means of {@link #waiting}. */
    public void submitUnbounded(I input) {
        submit(input, Integer.MAX_VALUE);
    }

    /** Returns the number of queued inputs. */
    public int waiting() {
        synchronized (inbox) {
            return inbox.size();
        }
    }

    /** Returns the number of inputs that were dropped because the inbox was full. */
    public long dropped() {
        synchronized (inbox) {
            return dropped;
        }
    }

    private void submit(I input, int waitingMax) {
        synchronized (inbox) {
            if (closed) {
                return;
            }
            if (inbox.size() >= waitingMax) {
                dropped++;
                DropLog.report(dropped, "inputs were dropped because a state machine cannot keep up");
                return;
            }
            inbox.add(input);
            if (running) {
                return;
            }
            running = true;
        }
        drain();
    }

    private void drain() {
        boolean whole = false;
        try {
            for (I next = next(); next != null; next = next()) {
                env.begin();
                machine.handle(next, env);
                env.perform();
            }
            whole = true;
        } finally {
            if (!whole) {
                // The machine has thrown, so its state cannot be trusted.
                close();
            }
        }
    }

    private @Nullable I next() {
        Pending<Boolean> woken = null;
        I next;
        synchronized (inbox) {
            next = closed ? null : inbox.poll();
            if (next == null) {
                running = false;
                dueNs = machine.deadlineNs();
                woken = dueNs < wakeNs ? wake : null;
            }
        }
        if (woken != null) {
            woken.complete(true);
        }
        return next;
    }

    private void ticks() {
        // An interrupt means that the world is closed, after which every wait returns at once.
        while (!Thread.currentThread().isInterrupted()) {
            Pending<Boolean> woken = world.pending();
            long nowNs = world.elapsed().toNanos();
            boolean due;
            long waitNs;
            synchronized (inbox) {
                if (closed) {
                    return;
                }
                due = !running && dueNs <= nowNs;
                wakeNs = running ? Env.NEVER : dueNs;
                waitNs = Math.min(wakeNs - nowNs, LONG.toNanos());
                wake = woken;
            }
            if (due) {
                submit(tick);
            } else {
                woken.await(Duration.ofNanos(waitNs));
            }
        }
    }

    @Override
    public void close() {
        Pending<Boolean> woken;
        synchronized (inbox) {
            closed = true;
            inbox.clear();
            woken = wake;
        }
        if (woken != null) {
            woken.complete(true);
        }
    }

    /** The machine's environment during one input. */
    private final class RunnerEnv implements Env<O> {
        private final RandomGenerator random;
        private final ArrayDeque<O> outputs = new ArrayDeque<>();
        private long nowNs;

        RunnerEnv(RandomGenerator random) {
            this.random = random;
        }

        void begin() {
            nowNs = world.elapsed().toNanos();
        }

        void perform() {
            for (O output = outputs.poll(); output != null; output = outputs.poll()) {
                performed.accept(output);
            }
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return nowNs / 1_000_000;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(O output) {
            outputs.add(output);
        }
    }
}
