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
 * A job that is up, and the one thread that drives it: takes controls from anywhere, does them in their order, lets virtual
 * time pass at the speed that was asked for, and keeps a picture for readers. What is submitted waits for what was submitted
 * before; what is to be done {@link #now} does not.
 *
 * <p>{@link #submit}, {@link #overview} and {@link #log} are for any thread; {@link #run} is the driving thread's.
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

    /** The answer to what has not been done when the testbed ends. */
    public static final ControlAnswer UNANSWERED = ControlAnswer.refused("the testbed has ended");

    /**
     * @param alone whether others of its kind wait until it is done
     * @param quiet whether no log tells of it
     * @param over set by whoever tells the answer: what was given up has no second one
     */
    private record Asked(
            Control control,
            CompletableFuture<ControlAnswer> answer,
            boolean alone,
            boolean quiet,
            AtomicBoolean over) {
        Asked(Control control, boolean alone) {
            this(control, new CompletableFuture<>(), alone, /* quiet= */ false, new AtomicBoolean());
        }
    }

    private final World world;
    private final MainJob job;
    private final ObservationLog log;
    private final Obeying obeying;
    private final Painter painter;
    private final Pace pace;
    private final BlockingQueue<Asked> queue = new LinkedBlockingQueue<>(CONTROLS_MAX);
    private final BlockingQueue<Runnable> questions = new LinkedBlockingQueue<>(CONTROLS_MAX);
    private final BiConsumer<Duration, Control> recorder;
    private Runnable alive = () -> {};
    private Supplier<Optional<Duration>> director = Optional::empty;
    private boolean watched;
    private final ArrayDeque<Moment> script = new ArrayDeque<>();
    private Duration endOfScript = Duration.ZERO;
    private String expectedHash = "";
    private volatile Overview overview;
    /** What the next one of its kind waits for. */
    private volatile @Nullable Asked current;
    /** What somebody waits for, the latest first. */
    private final ConcurrentLinkedDeque<Asked> begun = new ConcurrentLinkedDeque<>();

    private final AtomicInteger underWay = new AtomicInteger();
    private volatile String topology = "";
    private volatile long mendAtNs = System.nanoTime() + MEND_NS;
    private long paintedNs = System.nanoTime();
    private long paintingNs;

    /**
     * A job that has started.
     *
     * @param log where the job's watch writes
     * @param speed virtual seconds a second, infinite for as fast as it goes; without meaning in the real world
     * @param recorder told of each control when it begins, with the world's time
     */
    public LiveTestbed(
            World world, MainJob job, ObservationLog log, double speed, BiConsumer<Duration, Control> recorder) {
        this.world = world;
        this.job = job;
        this.log = log;
        this.recorder = recorder;
        obeying = new Obeying(world, job);
        painter = new Painter(world, job);
        pace = Pace.of(world, speed);
        overview = painter.paint(pace.clock(), topology);
    }

    /** Asked by the driving thread many times a second, also while it waits; may throw, which ends what goes on. */
    public LiveTestbed checking(Runnable check) {
        alive = check;
        return this;
    }

    /** Somebody looks on: the picture is kept fresh also while {@link #obey} waits, which may take many seconds. */
    public void watched() {
        watched = true;
    }

    /** What was seen so far. */
    public ObservationLog log() {
        return log;
    }

    /** Why this testbed takes no snapshots; empty where it does. */
    public String whyNoSnapshot() {
        return job.whyNoSnapshot().orElse("");
    }

    /** The latest snapshots, newest first. */
    public List<TakenSnapshot> snapshots() {
        return obeying.snapshots();
    }

    /** The peers that there were when one of the latest snapshots began, whether it has reached them or not. */
    public List<Integer> thereAt(TakenSnapshot taken) {
        return obeying.thereAt(taken);
    }

    /** A picture painted after all that was asked before, for a reader that asks once. */
    public CompletableFuture<Overview> fresh() {
        return ask(same -> {
            repaint(true);
            return overview;
        });
    }

    /** The latest picture, a quarter of a second old or somewhat more. */
    public Overview overview() {
        return overview;
    }

    /**
     * Asks for something. The answer comes when it has been done; controls that are about time are done at once, also while
     * another one waits.
     */
    public CompletableFuture<ControlAnswer> submit(Control control) {
        return ask(control, true);
    }

    /** Asks for something as a line, see {@link ControlText}; what cannot be read is answered with the reason. */
    public CompletableFuture<ControlAnswer> submit(String line) {
        return ask(line, true);
    }

    /**
     * As {@link #submit(String)}, begun at once, whatever else is under way: who cuts a network in two and publishes in one half heals
     * it when he likes, not when the message has given up.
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
     * Lets time pass at this speed, as a page does so that eyes can follow: nobody has asked for that, so that neither the log nor a
     * recording tells of it.
     */
    public CompletableFuture<ControlAnswer> pace(double speed) {
        return ask(new Asked(
                new Control.Speed(speed),
                new CompletableFuture<>(),
                /* alone= */ false,
                /* quiet= */ true,
                new AtomicBoolean()));
    }

    private CompletableFuture<ControlAnswer> ask(Control control, boolean alone) {
        return ask(new Asked(control, alone));
    }

    private CompletableFuture<ControlAnswer> ask(Asked asked) {
        if (!queue.offer(asked)) {
            asked.answer.complete(
                    ControlAnswer.refused(CONTROLS_MAX + " controls are waiting already; try again later"));
        }
        return asked.answer;
    }

    /**
     * Waits no longer for what was asked last with this line. What it has set going goes on: a message that was published
     * still arrives.
     */
    public ControlAnswer giveUp(String line) {
        for (Asked asked : begun) {
            if (ControlText.format(asked.control).equals(line)
                    && finish(asked, ControlAnswer.refused("given up; what it has begun goes on"))) {
                if (asked.equals(current)) {
                    current = null;
                }
                return Obeying.answer("given-up", Map.of("command", line), "gave up waiting for: " + line);
            }
        }
        return ControlAnswer.refused("nobody waits for this: " + line);
    }

    /** Asks the job something between two moments, where nothing changes; the answer comes soon after. */
    public <T> CompletableFuture<T> ask(Function<MainJob, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                answer.complete(question.apply(job));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        };
        if (!questions.offer(task)) {
            answer.completeExceptionally(new IllegalStateException("too many questions are waiting"));
        }
        return answer;
    }

    /** Runs until told to stop; asked many times a second. */
    public void run(BooleanSupplier stopped) {
        ArrayDeque<Asked> waiting = new ArrayDeque<>();
        while (!stopped.getAsBoolean()) {
            alive.run();
            take(waiting);
            for (Runnable question = questions.poll(); question != null; question = questions.poll()) {
                question.run();
            }
            if (current == null && !waiting.isEmpty()) {
                begin(waiting.removeFirst());
            } else if (current == null && underWay.get() == 0 && mendAtNs - System.nanoTime() < 0) {
                mend();
            }
            pace.passUntil(director.get().orElseGet(this::scripted));
            repaint(false);
        }
        waiting.forEach(asked -> asked.answer.complete(UNANSWERED));
    }

    /** Begins with a control now, without waiting for it: for replays, whose next moment is known. */
    public CompletableFuture<ControlAnswer> begin(Control control) {
        Asked asked = new Asked(control, /* alone= */ false);
        begin(asked);
        return asked.answer;
    }

    /** Whether a control changes nothing but how time passes. */
    public static boolean aboutTime(Control control) {
        return Pace.concerns(control);
    }

    /** Does one control, and lets time pass as fast as it goes until it is done: for scenarios and replays. */
    public ControlAnswer obey(Control control) {
        CompletableFuture<ControlAnswer> answer = begin(control);
        while (!answer.isDone()) {
            alive.run();
            pace.pass(SLICE);
            if (watched) {
                repaint(false);
            }
        }
        repaint(true);
        return answer.join();
    }

    /** Lets time pass, as fast as it goes in the simulated world; does nothing else meanwhile. */
    public void idle(Duration time) {
        Duration left = time;
        while (left.isPositive()) {
            alive.run();
            Duration slice = left.compareTo(IDLE) < 0 ? left : IDLE;
            pace.idle(slice);
            left = left.minus(slice);
        }
        repaint(true);
    }

    /** Will begin these at their times; before {@link #run}. */
    public void script(List<Moment> controls) {
        script.addAll(controls);
    }

    /**
     * In place of a script; before {@link #run}.
     *
     * @param next asked by the driving thread before time passes: may {@link #begin} controls, and says until when it may pass at most
     */
    public void directedBy(Supplier<Optional<Duration>> next) {
        director = next;
    }

    /** A replay is over at this time of the world, and says then whether all that happened has the recorded hash; before {@link #run}. */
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
                            ? "exactly the same as the recorded run, until here"
                            : "not the same as the recorded run: something else was done meanwhile, or another"
                                    + " version of Starling has recorded it"));
        }
        endOfScript = Duration.ZERO;
    }

    /** Begins what the script has for now; until when time may pass. Controls that are about time have had their effect. */
    private Duration scripted() {
        while (!script.isEmpty()) {
            Moment first = script.element();
            if (first.at().compareTo(world.elapsed()) > 0) {
                return first.at();
            }
            script.remove();
            if (!Pace.concerns(first.control())) {
                begin(new Asked(first.control(), /* alone= */ false));
            }
        }
        if (endOfScript.compareTo(world.elapsed()) > 0) {
            return endOfScript;
        }
        if (endOfScript.isPositive()) {
            compare();
        }
        return Pace.NEVER;
    }

    /** On sockets links break by themselves, as when the machine has slept; in virtual time a replay has to be exact. */
    private void mend() {
        mendAtNs = System.nanoTime() + MEND_NS;
        if (world instanceof SimulatedWorld) {
            return;
        }
        Asked mending = new Asked(new Control.HealAll(), /* alone= */ true);
        current = mending;
        world.spawn("mend", () -> {
            try {
                long beganNs = System.nanoTime();
                job.mend();
                // To look costs more where there are more peers: a twentieth of the time at most.
                mendAtNs = System.nanoTime() + Math.max(MEND_NS, OVERVIEW_COST * (System.nanoTime() - beganNs));
            } finally {
                current = null;
            }
        });
    }

    private void take(ArrayDeque<Asked> waiting) {
        try {
            Asked next = pace.busy() ? queue.poll() : queue.poll(WAIT_MS, TimeUnit.MILLISECONDS);
            for (; next != null; next = queue.poll()) {
                if (next.control instanceof Control.OfTime time) {
                    if (!next.quiet) {
                        recorder.accept(world.elapsed(), next.control);
                    }
                    finish(next, pace.obey(time));
                    repaint(true);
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

    private void begin(Asked asked) {
        recorder.accept(world.elapsed(), asked.control);
        log.saw(new Observation.Asked(world.elapsed().toNanos(), ControlText.format(asked.control)));
        if (asked.control instanceof Control.OfTime time) {
            finish(asked, pace.obey(time));
            return;
        }
        if (asked.alone) {
            current = asked;
        }
        if (asked.control instanceof Control.Shape(Topology shape)) {
            topology = shape.toString();
        }
        underWay.incrementAndGet();
        begun.addFirst(asked);
        world.spawn("control", () -> {
            ControlAnswer answer = UNANSWERED;
            try {
                answer = obeying.obey(asked.control);
            } finally {
                begun.remove(asked);
                finish(asked, answer);
                underWay.decrementAndGet();
                if (asked.equals(current)) {
                    current = null;
                }
            }
        });
        pace.pass(Duration.ZERO);
    }

    /** Tells the answer, unless one was told before. */
    private boolean finish(Asked asked, ControlAnswer answer) {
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

    /** A new picture, if the last one is old enough: painting may take a twentieth of the time, not more. */
    private void repaint(boolean now) {
        long nowNs = System.nanoTime();
        if (now || nowNs - paintedNs > Math.max(OVERVIEW_NS, OVERVIEW_COST * paintingNs)) {
            overview = painter.paint(pace.clock(), topology);
            paintedNs = System.nanoTime();
            // One that was held up by other programs says little: the next picture is not to wait for a minute because
            // of it.
            paintingNs = Math.min(paintedNs - nowNs, 2 * paintingNs + PAINTING_NS);
        }
    }
}
