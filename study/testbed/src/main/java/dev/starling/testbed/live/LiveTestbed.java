package dev.starling.testbed.live;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running job and the single thread that drives it. It accepts commands from any thread, executes them in order,
 * advances virtual time at the requested speed, and publishes a status overview. A submitted command waits for the
 * earlier ones, whereas {@link #now} starts a command immediately.
 *
 * <p>{@link #submit}, {@link #overview} and {@link #log} are thread-safe; {@link #run} is called by the driving thread.
 *
 * <ul>
 *   <li>{@code heal A B} restores only a link that the topology has. A new topology ends the cuts of single links, but not a partition.
 *       Over UDP, peers then need up to a minute to notice that old neighbours are gone, and messages may wait for repair.
 *   <li>{@code add} links a new peer to seven random peers, whatever the topology.
 * </ul>
 *
 * <p>On real sockets, the testbed's timeouts restart with any progress, and run up to 20 times slower while the peers wait for the CPU. The
 * token transfers slow down equally. A ping or a snapshot that times out during an overload is tried up to five times. A failed run lists
 * its reasons after {@code not ok}, or in the JSON field {@code problems}, and says so if the machine was too slow.
 */
public final class LiveTestbed {
    private static final int CONTROLS_MAX = 1024;
    private static final long OVERVIEW_NS = 250_000_000;
    private static final int OVERVIEW_COST = 20;
    private static final long PAINTING_NS = 1_000_000;
    private static final long MEND_NS = 5_000_000_000L;
    private static final Duration IDLE = Duration.ofMillis(100);
    private static final Duration SLICE = Duration.ofMillis(50);
    private static final long WAIT_MS = 15;

    /** The result of a command that is still pending when the testbed ends. */
    public static final ControlAnswer UNANSWERED = ControlAnswer.refused("the testbed has ended");

    /**
     * A pending command.
     *
     * @param alone whether other sequential commands wait for it
     * @param quiet whether it is omitted from the log and the recording
     * @param over set when the result is delivered, so that an abandoned command gets no second result
     */
    private record PendingCommand(
            Control control,
            CompletableFuture<ControlAnswer> answer,
            boolean alone,
            boolean quiet,
            AtomicBoolean over) {
        PendingCommand(Control control, boolean alone) {
            this(control, new CompletableFuture<>(), alone, /* quiet= */ false, new AtomicBoolean());
        }
    }

    private final World world;
    private final MainJob job;
    private final ObservationLog log;
    private final ControlExecutor executor;
    private final OverviewBuilder overviewBuilder;
    private final TimeController pace;
    private final BlockingQueue<PendingCommand> queue = new LinkedBlockingQueue<>(CONTROLS_MAX);
    private final BlockingQueue<Runnable> queries = new LinkedBlockingQueue<>(CONTROLS_MAX);
    private final BiConsumer<Duration, Control> recorder;
    private Runnable alive = () -> {};
    private Supplier<Optional<Duration>> director = Optional::empty;
    private boolean watched;
    private final ArrayDeque<Moment> script = new ArrayDeque<>();
    private Duration endOfScript = Duration.ZERO;
    private String expectedHash = "";
    private volatile Overview overview;
    /** The running sequential command, for which the next one waits. */
    private volatile @Nullable PendingCommand current;
    /** The commands that have started and not finished, newest first. */
    private final ConcurrentLinkedDeque<PendingCommand> begun = new ConcurrentLinkedDeque<>();

    private final AtomicInteger inProgress = new AtomicInteger();
    private volatile String topology = "";
    private volatile long mendAtNs = System.nanoTime() + MEND_NS;
    private long paintedNs = System.nanoTime();
    private long paintingNs;

    /**
     * Wraps a started job.
     *
     * @param log the log to which the job's observer writes
     * @param speed the virtual seconds per real second, or infinity for maximum speed; ignored on real sockets
     * @param recorder receives each command when it starts, with the world's time
     */
    public LiveTestbed(
            World world, MainJob job, ObservationLog log, double speed, BiConsumer<Duration, Control> recorder) {
        this.world = world;
        this.job = job;
        this.log = log;
        this.recorder = recorder;
        executor = new ControlExecutor(world, job);
        overviewBuilder = new OverviewBuilder(world, job);
        pace = TimeController.of(world, speed);
        overview = overviewBuilder.build(pace.clock(), topology);
    }

    /**
     * Sets a check that the driving thread runs many times per second, also while waiting. An exception from the check
     * aborts the current operation.
     */
    public LiveTestbed checking(Runnable check) {
        alive = check;
        return this;
    }

    /**
     * Declares that there is a viewer, so that the overview is also refreshed while {@link #obey} waits, which may take
     * many seconds.
     */
    public void watched() {
        watched = true;
    }

    /** Returns the log of observations. */
    public ObservationLog log() {
        return log;
    }

    /** Returns the reason why this testbed takes no snapshots, or an empty string if it does. */
    public String whyNoSnapshot() {
        return job.whyNoSnapshot().orElse("");
    }

    /** Returns the most recent snapshots, newest first. */
    public List<TakenSnapshot> snapshots() {
        return executor.snapshots();
    }

    /** Returns the peers that were running when a recent snapshot started, whether or not it reached them. */
    public List<Integer> thereAt(TakenSnapshot taken) {
        return executor.thereAt(taken);
    }

    /** Requests a newly built overview, for a caller that reads it only once. */
    public CompletableFuture<Overview> fresh() {
        return ask(same -> {
            refreshOverview(true);
            return overview;
        });
    }

    /** Returns the links that pass through a third peer. They are at least as recent as the overview. This method is thread-safe. */
    public List<Topology.Edge> proxiedLinks() {
        return job.proxiedLinks();
    }

    /** Returns the latest overview, which is refreshed about four times per second. */
    public Overview overview() {
        return overview;
    }

    /** Queues a command in the text form of {@link ControlText}. An invalid line yields an error result. */
    public CompletableFuture<ControlAnswer> submit(String line) {
        return ask(line, true);
    }

    /**
     * Starts a command like {@link #submit(String)}, but without waiting for others. For example, a user can heal a
     * partition while a publication is still waiting for deliveries.
     */
    public CompletableFuture<ControlAnswer> now(String line) {
        return ask(line, false);
    }

    private CompletableFuture<ControlAnswer> ask(String line, boolean alone) {
        try {
            return ask(ControlText.parse(line), alone);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(ControlAnswer.refused(String.valueOf(e.getMessage())));
        }
    }

    /**
     * Sets the speed on behalf of the web UI, which slows time down for its animations. This is not a user's command,
     * so it is neither logged nor recorded.
     */
    public CompletableFuture<ControlAnswer> pace(double speed) {
        return ask(new PendingCommand(
                new Control.Speed(speed),
                new CompletableFuture<>(),
                /* alone= */ false,
                /* quiet= */ true,
                new AtomicBoolean()));
    }

    private CompletableFuture<ControlAnswer> ask(Control control, boolean alone) {
        return ask(new PendingCommand(control, alone));
    }

    private CompletableFuture<ControlAnswer> ask(PendingCommand asked) {
        if (!queue.offer(asked)) {
            asked.answer.complete(
                    ControlAnswer.refused(CONTROLS_MAX + " commands are waiting already; try again later"));
        }
        return asked.answer;
    }

    /**
     * Stops waiting for the most recent command with this text. Its effects continue: a published message is still
     * delivered.
     */
    public ControlAnswer giveUp(String line) {
        for (PendingCommand asked : begun) {
            if (ControlText.format(asked.control).equals(line)
                    && finish(
                            asked,
                            ControlAnswer.refused(
                                    "stopped waiting for the command; any effects that it has continue"))) {
                if (asked.equals(current)) {
                    current = null;
                }
                return ControlExecutor.answer("given-up", Map.of("command", line), "stopped waiting for: " + line);
            }
        }
        return ControlAnswer.refused("this command is not in progress: " + line);
    }

    /** Runs a query on the driving thread between two steps, while the job's state does not change. */
    public <T> CompletableFuture<T> ask(Function<MainJob, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                answer.complete(question.apply(job));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        };
        if (!queries.offer(task)) {
            answer.completeExceptionally(new IllegalStateException("too many queries are waiting; try again later"));
        }
        return answer;
    }

    /** Drives the testbed until {@code stopped}, which is polled many times per second, returns true. */
    public void run(BooleanSupplier stopped) {
        ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();
        while (!stopped.getAsBoolean()) {
            alive.run();
            take(waiting);
            for (Runnable question = queries.poll(); question != null; question = queries.poll()) {
                question.run();
            }
            if (current == null && !waiting.isEmpty()) {
                begin(waiting.removeFirst());
            } else if (current == null && inProgress.get() == 0 && mendAtNs - System.nanoTime() < 0) {
                mend();
            }
            pace.passUntil(director.get().orElseGet(this::scripted));
            refreshOverview(false);
        }
        waiting.forEach(asked -> asked.answer.complete(UNANSWERED));
    }

    /**
     * Starts a command immediately without waiting for it. Replays use this, since they know the time of the next
     * command.
     */
    public CompletableFuture<ControlAnswer> begin(Control control) {
        PendingCommand asked = new PendingCommand(control, /* alone= */ false);
        begin(asked);
        return asked.answer;
    }

    /** Returns whether a command affects only the passage of time. */
    public static boolean aboutTime(Control control) {
        return TimeController.concerns(control);
    }

    /**
     * Executes one command and advances time at maximum speed until it has finished. Scenarios and replays use this.
     */
    public ControlAnswer obey(Control control) {
        CompletableFuture<ControlAnswer> answer = begin(control);
        while (!answer.isDone()) {
            alive.run();
            pace.pass(SLICE);
            if (watched) {
                refreshOverview(false);
            }
        }
        refreshOverview(true);
        return answer.join();
    }

    /** Lets time pass without executing commands, at maximum speed in the simulator. */
    public void idle(Duration time) {
        Duration left = time;
        while (left.isPositive()) {
            alive.run();
            Duration slice = left.compareTo(IDLE) < 0 ? left : IDLE;
            pace.idle(slice);
            left = left.minus(slice);
        }
        refreshOverview(true);
    }

    /** Schedules commands to start at their times. It must be called before {@link #run}. */
    public void script(List<Moment> controls) {
        script.addAll(controls);
    }

    /**
     * Sets a callback that replaces the script. It must be called before {@link #run}.
     *
     * @param next is called by the driving thread before time advances; it may {@link #begin} commands, and returns the
     *     time up to which the world may advance
     */
    public void directedBy(Supplier<Optional<Duration>> next) {
        director = next;
    }

    /**
     * Sets the world time at which a replay ends and its trace hash is compared with the recorded one. It must be
     * called before {@link #run}.
     */
    public void expect(Duration at, String traceHash) {
        endOfScript = at;
        expectedHash = traceHash;
    }

    private void compare() {
        if (world instanceof SimulatedWorld simulated && endOfScript.equals(world.elapsed())) {
            boolean same = simulated.traceHash().equals(expectedHash);
            log.saw(new Observation.Obeyed(
                    world.elapsed().toNanos(),
                    "replay",
                    same,
                    same
                            ? "exactly the same as the recorded run up to this point"
                            : "not the same as the recorded run: other commands were run during the replay, or another"
                                    + " version of Starling recorded it"));
        }
        endOfScript = Duration.ZERO;
    }

    /**
     * Starts the scripted commands that are due, and returns the time up to which the world may advance. Time commands
     * are skipped, because the recorded times already reflect them.
     */
    private Duration scripted() {
        while (!script.isEmpty()) {
            Moment first = script.element();
            if (first.at().compareTo(world.elapsed()) > 0) {
                return first.at();
            }
            script.remove();
            if (!TimeController.concerns(first.control())) {
                begin(new PendingCommand(first.control(), /* alone= */ false));
            }
        }
        if (endOfScript.compareTo(world.elapsed()) > 0) {
            return endOfScript;
        }
        if (endOfScript.isPositive()) {
            compare();
        }
        return TimeController.NEVER;
    }

    /**
     * Restores broken links on real sockets, for example after a suspend. It does nothing in virtual time, where
     * replays must be exact.
     */
    private void mend() {
        mendAtNs = System.nanoTime() + MEND_NS;
        if (world instanceof SimulatedWorld) {
            return;
        }
        PendingCommand mending = new PendingCommand(new Control.HealAll(), /* alone= */ true);
        current = mending;
        world.spawn("mend", () -> {
            try {
                long beganNs = System.nanoTime();
                job.mend();
                // The check is slower with more peers, so limit it to 5 % of the time.
                mendAtNs = System.nanoTime() + Math.max(MEND_NS, OVERVIEW_COST * (System.nanoTime() - beganNs));
            } finally {
                current = null;
            }
        });
    }

    private void take(ArrayDeque<PendingCommand> waiting) {
        try {
            PendingCommand next = pace.busy() ? queue.poll() : queue.poll(WAIT_MS, TimeUnit.MILLISECONDS);
            for (; next != null; next = queue.poll()) {
                if (next.control instanceof Control.OfTime time) {
                    if (!next.quiet) {
                        recorder.accept(world.elapsed(), next.control);
                    }
                    finish(next, pace.execute(time));
                    refreshOverview(true);
                } else if (next.alone) {
                    waiting.add(next);
                } else {
                    begin(next);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(PendingCommand asked) {
        recorder.accept(world.elapsed(), asked.control);
        log.saw(new Observation.Asked(world.elapsed().toNanos(), ControlText.format(asked.control)));
        if (asked.control instanceof Control.OfTime time) {
            finish(asked, pace.execute(time));
            return;
        }
        if (asked.alone) {
            current = asked;
        }
        if (asked.control instanceof Control.Shape(Topology shape)) {
            topology = shape.toString();
        }
        inProgress.incrementAndGet();
        begun.addFirst(asked);
        world.spawn("control", () -> {
            ControlAnswer answer = UNANSWERED;
            try {
                answer = executor.execute(asked.control);
            } finally {
                begun.remove(asked);
                finish(asked, answer);
                inProgress.decrementAndGet();
                if (asked.equals(current)) {
                    current = null;
                }
            }
        });
        pace.pass(Duration.ZERO);
    }

    /** Delivers a command's result, unless one was delivered already. */
    private boolean finish(PendingCommand asked, ControlAnswer answer) {
        boolean first = asked.over.compareAndSet(false, true);
        if (first) {
            if (!asked.quiet) {
                log.saw(new Observation.Obeyed(
                        world.elapsed().toNanos(), ControlText.format(asked.control), answer.ok(), answer.text()));
            }
            asked.answer.complete(answer);
        }
        return first;
    }

    /** Rebuilds the overview if it is old enough. Rebuilding takes at most 5 % of the time. */
    private void refreshOverview(boolean now) {
        long nowNs = System.nanoTime();
        if (now || nowNs - paintedNs > Math.max(OVERVIEW_NS, OVERVIEW_COST * paintingNs)) {
            overview = overviewBuilder.build(pace.clock(), topology);
            paintedNs = System.nanoTime();
            // Damp the estimate, so that one rebuild delayed by other programs does not postpone the next by a minute.
            paintingNs = Math.min(paintedNs - nowNs, 2 * paintingNs + PAINTING_NS);
        }
    }
}
