package dev.starling.testbed.run;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.JobTraces;
import dev.starling.testbed.Progress;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.trace.SpanSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One run of a scenario, with any protocol and in either world. It takes commands from its script and from the user, executes each in a
 * task of the world, and records when it began. In the simulator, that recording replays exactly, at whatever speed it was made.
 *
 * <p>The thread that creates a run drives it, with {@link #start}, {@link #skip} and {@link #drive}, and closes it. The methods that
 * return a future are thread-safe, and so are the plain accessors unless they say otherwise.
 */
public final class Run implements AutoCloseable {
    /** Receives the events of a run. The driving thread calls all methods except {@link #at}, and an exception ends the run. */
    public interface Listener extends Progress {
        @Override
        default void at(String step, int done, int of) {}

        /** Returns whether the run must end. It is called many times per second. */
        default boolean wantsEnd() {
            return false;
        }

        default void commandBegan(Moment command) {}

        default void emitted(Event event) {}
    }

    /** What a run reports about its scenario. The events among the peers go to its {@link #log}. */
    public sealed interface Event {
        /** The peers have started. The result is not ok if some of them were not linked in time. */
        record Started(Answer answer) implements Event {}

        /** The scenario has a caption for the reader. */
        record Said(String text) implements Event {}

        /**
         * A step has finished.
         *
         * @param captions the step's captions, with the values that they quote
         * @param unmet what was expected but did not happen, or an empty string
         */
        record StepEnded(Scenario.Step step, Scenario.Captions captions, Answer answer, String unmet)
                implements Event {}

        /** A round of an overlay has ended. In a replay, a round is a step instead. */
        record RoundEnded(Answer answer) implements Event {}
    }

    /** A command and the time of the world at which it began. */
    public record Moment(Duration at, String line) {}

    /** The progress of the latest long operation. */
    public record Stage(String step, int done, int of) {}

    /** The maximum number of commands that {@link #commands} retains. */
    public static final int RECORDED_MAX = 20_000;

    private static final int WAITING_MAX = 1024;
    private static final int HASH_DIGITS = 16;
    private static final long WAIT_MS = 15;
    private static final long CLOSE_SECONDS_MAX = 1;
    private static final String ENDED = "the testbed has ended";
    private static final Answer GIVEN_UP =
            Answer.refused("stopped waiting for the command; any effects that it has continue");

    /** Unwinds the start or a command when the run ends. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Command {
        final String line;

        /** Whether it waits for the other such commands. */
        final boolean sequential;

        /** The result, as soon as the command's task has it or the user gives up. */
        final CompletableFuture<Answer> executed = new CompletableFuture<>();

        /** The result for the sender, who gets it from the driving thread. */
        final CompletableFuture<Answer> answer = new CompletableFuture<>();

        Command(String line, boolean sequential) {
            this.line = line;
            this.sequential = sequential;
        }
    }

    private final Scenario scenario;
    private final World world;
    private final ObservationLog log;
    private final Listener listener;
    private final JobTraces traces;
    private final Network network;
    private final Script script;
    private final Pace pace;
    private final Thread driver = Thread.currentThread();

    /** The driving thread completes each of these futures, which runs the query that depends on it. */
    private final BlockingQueue<CompletableFuture<Boolean>> queries = new LinkedBlockingQueue<>(WAITING_MAX);

    private final List<Command> waiting = new ArrayList<>();
    private final List<Command> running = new ArrayList<>();
    private final List<Moment> commands = new ArrayList<>();
    private String resultsHash = "0".repeat(HASH_DIGITS);
    private boolean watched;
    private volatile boolean anyFinished;
    private volatile boolean closed;
    private volatile Pace.State paceState;
    private volatile Stage stage = new Stage("starting", 0, 0);

    /**
     * Creates a run without starting it.
     *
     * @param world the world that the scenario's setup asks for, which the caller closes after the run
     * @param sinks receive the spans of the run's traces, and are closed with it
     */
    public Run(Scenario scenario, World world, ObservationLog log, List<SpanSink> sinks, Listener listener) {
        this.scenario = scenario;
        this.world = world;
        this.log = log;
        this.listener = listener;
        traces = JobTraces.of(world, setup().seed(), setup().traceRate(), sinks);
        pace = new Pace(world);
        paceState = pace.state();
        script = new Script(this, scenario, listener);
        network =
                setup().protocol().open(new Network.Context(world, scenario, log, traces, this::progress, this::check));
    }

    private void progress(String step, int done, int of) {
        check();
        stage = new Stage(step, done, of);
        listener.at(step, done, of);
    }

    private void check() {
        if (closed || (Thread.currentThread().equals(driver) && listener.wantsEnd())) {
            throw new Ended();
        }
    }

    // ---- driving

    /** Starts the peers, and returns false if the listener has ended the run before they were ready. */
    public boolean start() {
        Answer started;
        try {
            started = network.start();
        } catch (Ended byListener) {
            return false;
        }
        pace.finishInstant();
        listener.emitted(new Event.Started(started));
        script.begin(started.ok());
        return true;
    }

    /** Declares that a page shows this run, which from now on keeps its pictures and verdicts up to date. */
    public void watch() {
        watched = true;
        refresh(/* urgent= */ true);
    }

    /** Runs the first steps of a script or a lesson at full speed. */
    public void skip(int steps) {
        script.automate(steps);
        drive(/* fullSpeed= */ true, () -> script.done() >= steps);
    }

    /** Runs the scenario to its end at full speed. */
    public void skipAll() {
        script.automate(Integer.MAX_VALUE);
        drive(/* fullSpeed= */ true, script::isOver);
    }

    /** Drives the run at the speed that the user chooses, until a condition is true or the listener ends it. */
    public void drive(BooleanSupplier done) {
        drive(/* fullSpeed= */ false, done);
    }

    private void drive(boolean fullSpeed, BooleanSupplier done) {
        while (!done.getAsBoolean() && !listener.wantsEnd()) {
            Duration limit = script.advance();
            beginWaiting();
            if (isIdle() && script.isIdle()) {
                network.maintain();
            }
            boolean stepwise = setup().protocol().kind() == Protocol.Kind.DEMO;
            boolean hurries = fullSpeed || (stepwise && (!isIdle() || !script.isIdle()));
            if (hurries || !stepwise) {
                pace.advance(limit, hurries, () -> anyFinished);
            }
            boolean busy = finishCommands() || limit.isZero() || (world.isSimulated() && hurries) || pace.isDue();
            script.collect();
            refresh(/* urgent= */ false);
            answerQueries(busy ? 0 : WAIT_MS);
        }
        refresh(/* urgent= */ true);
    }

    private void refresh(boolean urgent) {
        paceState = pace.state();
        if (watched) {
            network.refresh(paceState, urgent);
            script.judge(urgent);
        }
    }

    private void answerQueries(long waitMs) {
        try {
            for (CompletableFuture<Boolean> query = queries.poll(waitMs, TimeUnit.MILLISECONDS);
                    query != null;
                    query = queries.poll()) {
                query.complete(true);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a query on the driving thread, while no simulated event runs. The future fails if the run ends first. */
    public <T> CompletableFuture<T> ask(Supplier<T> question) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> answer = turn.thenApply(_ -> question.get());
        boolean queued = queries.offer(turn);
        if (closed || !queued) {
            turn.completeExceptionally(
                    new RejectedExecutionException(closed ? ENDED : "the testbed is busy; try again"));
        }
        return answer;
    }

    // ---- commands

    /** Executes a command once those that were submitted before it have finished. An invalid one is refused. */
    public CompletableFuture<Answer> submit(String line) {
        return request(line, normal -> accept(normal, /* sequential= */ true));
    }

    /** Like {@link #submit}, but without waiting if the protocol allows it, so that a user can heal a cut that delays a publication. */
    public CompletableFuture<Answer> now(String line) {
        return request(line, normal -> accept(normal, /* sequential= */ false));
    }

    /** Sets the speed without an entry in the log, for a page that slows time down for an animation. */
    public CompletableFuture<Answer> setSpeed(String speed) {
        return request("speed " + speed, normal -> CompletableFuture.completedFuture(executeTimeCommand(normal)));
    }

    /** Stops waiting for the newest command with this text, whose effects continue. */
    public CompletableFuture<Answer> giveUp(String line) {
        return request(line, normal -> {
            for (Command command : running.reversed()) {
                if (commandsOverlap() && command.line.equals(normal) && conclude(command, GIVEN_UP)) {
                    return CompletableFuture.completedFuture(
                            Answer.of("given-up", Map.of("command", line), "stopped waiting for: " + line));
                }
            }
            return CompletableFuture.completedFuture(Answer.refused("this command is not in progress: " + line));
        });
    }

    private CompletableFuture<Answer> request(String line, Function<String, CompletableFuture<Answer>> action) {
        String normal;
        try {
            normal = setup().normalize(line);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Answer.refused(String.valueOf(e.getMessage())));
        }
        return ask(() -> action.apply(normal))
                .thenCompose(answer -> answer)
                .exceptionally(failure -> Answer.refused(String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
    }

    private CompletableFuture<Answer> accept(String line, boolean sequential) {
        if (Pace.concerns(line)) {
            Answer answer = executeTimeCommand(line);
            logResult(line, answer);
            CompletableFuture<Answer> result = CompletableFuture.completedFuture(answer);
            script.userSubmitted(line, result);
            return result;
        }
        if (waiting.size() >= WAITING_MAX) {
            return CompletableFuture.completedFuture(
                    Answer.refused(WAITING_MAX + " commands are waiting already; try again later"));
        }
        CompletableFuture<Answer> answer = enqueue(line, sequential);
        script.userSubmitted(line, answer);
        return answer;
    }

    private Answer executeTimeCommand(String line) {
        Answer answer = pace.execute(line);
        refresh(/* urgent= */ true);
        return answer;
    }

    void pause() {
        executeTimeCommand("pause");
    }

    /** Queues a step. A time command affects only a lesson, because the viewer chooses the speed of all other scenarios. */
    CompletableFuture<Answer> enqueueScripted(String line) {
        if (!Pace.concerns(line)) {
            return enqueue(line, /* sequential= */ false);
        }
        Pace affected = scenario.mode() == Scenario.Mode.LESSON ? pace : new Pace(world);
        return CompletableFuture.completedFuture(affected.execute(line));
    }

    private CompletableFuture<Answer> enqueue(String line, boolean sequential) {
        Command command = new Command(line, sequential || !commandsOverlap());
        waiting.add(command);
        return command.answer;
    }

    private boolean commandsOverlap() {
        return setup().protocol().kind() == Protocol.Kind.PEERS;
    }

    /** Returns whether no command is running or waiting. */
    boolean isIdle() {
        return running.isEmpty() && waiting.isEmpty();
    }

    private void beginWaiting() {
        for (Command command : List.copyOf(waiting)) {
            if (!command.sequential || running.stream().noneMatch(other -> other.sequential)) {
                waiting.remove(command);
                begin(command);
            }
        }
    }

    private void begin(Command command) {
        Moment moment = new Moment(elapsed(), command.line);
        running.add(command);
        if (commands.size() < RECORDED_MAX) {
            commands.add(moment);
        }
        listener.commandBegan(moment);
        log.saw(new Observation.Asked(moment.at.toNanos(), command.line));
        world.spawn("command", () -> {
            Answer answer = Answer.refused(ENDED);
            try {
                answer = network.execute(command.line);
            } catch (IllegalArgumentException | PeerException e) {
                answer = Answer.refused(String.valueOf(e.getMessage()));
            } catch (Ended withTheRun) {
                // The result says so.
            } finally {
                conclude(command, answer);
            }
        });
        pace.finishInstant();
    }

    /** Sets a command's result unless it has one, and wakes the driving thread. */
    private boolean conclude(Command command, Answer answer) {
        synchronized (command) {
            if (command.executed.isDone()) {
                return false;
            }
            logResult(command.line, answer);
            command.executed.complete(answer);
        }
        anyFinished = true;
        // If the queue is full, the driving thread is not waiting.
        var _ = queries.offer(new CompletableFuture<>());
        return true;
    }

    private void logResult(String line, Answer answer) {
        log.saw(new Observation.Obeyed(elapsed().toNanos(), line, answer.ok(), answer.text(), answer.equals(GIVEN_UP)));
    }

    /** Passes the results to their senders, and returns whether there were any. */
    private boolean finishCommands() {
        anyFinished = false;
        List<Command> finished =
                running.stream().filter(command -> command.executed.isDone()).toList();
        running.removeAll(finished);
        for (Command command : finished) {
            Answer answer = command.executed.join();
            byte[] results =
                    Bytes.utf8(resultsHash + answer.text() + answer.details()).toArray();
            resultsHash = Bytes.wrap(Hashes.sha256(results)).hex().substring(0, HASH_DIGITS);
            command.answer.complete(answer);
        }
        return !finished.isEmpty();
    }

    // ---- state

    public Scenario scenario() {
        return scenario;
    }

    public Setup setup() {
        return scenario.setup();
    }

    public Script script() {
        return script;
    }

    public Network network() {
        return network;
    }

    public ObservationLog log() {
        return log;
    }

    public JobTraces traces() {
        return traces;
    }

    public Pace.State pace() {
        return paceState;
    }

    public Stage stage() {
        return stage;
    }

    /** Returns the time since the world started. It is for the driving thread. */
    public Duration elapsed() {
        return world.elapsed();
    }

    /** Returns the first {@link #RECORDED_MAX} commands that have begun. It is for the driving thread. */
    public List<Moment> commands() {
        return List.copyOf(commands);
    }

    /**
     * Returns a hash of the run so far, or an empty string on real sockets. It is for the driving thread. The hash of peers covers every
     * event of the world. The other kinds hash their results, because a picture of an overlay adds events, and a demonstration has a
     * simulator of its own.
     */
    public String traceHash() {
        if (!(world instanceof SimulatedWorld simulated)) {
            return "";
        }
        return commandsOverlap() ? simulated.traceHash() : resultsHash;
    }

    /** Refuses all commands and queries, and ends the traces. That suffices for a simulated run if the process is about to exit. */
    public void abandon() {
        closed = true;
        for (CompletableFuture<Boolean> query = queries.poll(); query != null; query = queries.poll()) {
            query.completeExceptionally(new RejectedExecutionException(ENDED));
        }
        waiting.forEach(command -> command.answer.complete(Answer.refused(ENDED)));
        running.forEach(command -> command.answer.complete(Answer.refused(ENDED)));
        // The traces end before the peers close, which would otherwise appear in them as failures.
        traces.close();
    }

    @Override
    public void close() {
        abandon();
        if (!world.isSimulated() && !commandsOverlap()) {
            // This network belongs to one thread at a time, and a running command notices the end within a moment.
            running.forEach(command -> command.executed
                    .completeOnTimeout(Answer.refused(ENDED), CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                    .join());
        }
        network.close();
    }
}
