package dev.starling.programs.jobs;

import dev.starling.compute.Outcome;
import dev.starling.compute.ProgramRefused;
import dev.starling.core.Bytes;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.programs.jobs.Programs.Running;
import dev.starling.work.Answer;
import dev.starling.work.WorkCommand;
import dev.starling.work.WorkEvent;
import dev.starling.work.WorkMessage;
import dev.starling.work.WorkMessage.Why;
import dev.starling.work.WorkerMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Schedules the units of all jobs onto this machine's cores. Thread-safe. */
final class Bench implements AutoCloseable {
    /** One unit of one job. */
    private record Task(int employer, int unit) {}

    /** A worker process that holds a job's program. */
    private record Place(int employer, Running running) {}

    /** One execution of a unit, which may be stopped before it has a process. */
    private static final class Turn {
        private @Nullable Running running;
        private boolean stopped;

        /** Assigns a process. Returns false if the execution was stopped. */
        synchronized boolean begins(Running at) {
            running = at;
            return !stopped;
        }

        /** Releases the process. Returns false if the execution was stopped. */
        synchronized boolean ends() {
            running = null;
            return !stopped;
        }

        synchronized void stop() {
            stopped = true;
            if (running != null) {
                running.close();
            }
        }
    }

    /** The limit on result bytes that await their submitters. Beyond it, computing pauses. */
    private static final long KEPT_MAX = 256L << 20;

    private static final Duration SOON = Duration.ofMillis(100);
    /** The number of polls for which a result waits for room. */
    private static final int LOOKS = 600;

    private final ProtocolHost host;
    private final Programs programs;
    private final LoopRun<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> run;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, Employer> employers = new ConcurrentHashMap<>();
    private final Map<Task, Turn> busy = new ConcurrentHashMap<>();
    private final Map<Task, Outcome> done = new ConcurrentHashMap<>();
    /** Guarded by itself. */
    private final List<Place> idle = new ArrayList<>();

    private volatile int cores;
    private volatile boolean closed;

    Bench(ProtocolHost host, Programs programs) {
        this.host = host;
        this.programs = programs;
        run = new LoopRun<>(host.home(), new WorkerMachine(), new OverlayInput.Tick<>(), this::perform);
    }

    /** Sets the number of concurrent units. With 0, all units are returned to their submitters. */
    void cores(int count) {
        cores = count;
        run.give(new OverlayInput.Command<>(new WorkCommand.Cores(count)));
        if (count == 0) {
            // A user who needs the cores also needs the memory.
            closeIdle(place -> true);
        }
    }

    /** Allocates a job's number, which stays valid across reconnections. */
    int number() {
        return numbers.getAndIncrement();
    }

    /** Registers a job that has connected or reconnected. */
    void join(int number, Employer employer) {
        employers.put(number, employer);
        run.give(new OverlayInput.LinkUp<>(number));
    }

    /** Records that a job has disconnected. Its running units continue. */
    void away(int number) {
        run.give(new OverlayInput.LinkDown<>(number));
        closeIdle(place -> place.employer() == number);
    }

    /** Removes a job that is over, with all its state. */
    void leave(int number) {
        run.give(new OverlayInput.Command<>(new WorkCommand.Over(number)));
        host.home().execute(() -> {
            employers.remove(number);
            closeIdle(place -> place.employer() == number);
        });
    }

    private void closeIdle(Predicate<Place> which) {
        List<Place> closing;
        synchronized (idle) {
            closing = idle.stream().filter(which).toList();
            idle.removeAll(closing);
        }
        closing.forEach(place -> place.running().close());
    }

    void heard(int number, WorkMessage message) {
        run.give(new OverlayInput.Received<>(number, message));
    }

    /** Passes on a message, and runs an action on the loop just before it is handled. */
    void heard(int number, WorkMessage message, Runnable before) {
        run.give(before, new OverlayInput.Received<>(number, message));
    }

    int running() {
        return busy.size();
    }

    // ---- on the host's event loop

    private void perform(OverlayOutput<WorkMessage, WorkEvent> output) {
        switch (output) {
            case OverlayOutput.Send<WorkMessage, WorkEvent> send -> {
                Employer employer = employers.get(send.to());
                if (employer != null) {
                    employer.say(
                            send.message(),
                            send.message() instanceof WorkMessage.Result result
                                    ? done.get(new Task(send.to(), result.unit()))
                                    : null);
                }
            }
            case OverlayOutput.Notify<WorkMessage, WorkEvent> told -> told(told.event());
        }
    }

    private void told(WorkEvent event) {
        switch (event) {
            case WorkEvent.Begin e -> {
                Task task = new Task(e.submitter(), e.unit());
                Turn turn = new Turn();
                busy.put(task, turn);
                host.apart("computes", () -> compute(task, turn));
            }
            case WorkEvent.Stop e -> over(new Task(e.submitter(), e.unit()), false);
            case WorkEvent.Credited e -> over(new Task(e.submitter(), e.unit()), true);
            case WorkEvent.Settled e -> {}
            case WorkEvent.Reopened e -> {}
            case WorkEvent.GivenUp e -> {}
            case WorkEvent.Disputed e -> {}
            case WorkEvent.Caught e -> {}
            case WorkEvent.Finished e -> {}
        }
    }

    private void over(Task task, boolean taken) {
        Turn turn = busy.remove(task);
        if (turn != null) {
            turn.stop();
        }
        done.remove(task);
        Employer employer = employers.get(task.employer());
        if (employer != null) {
            employer.over(task.unit(), taken);
        }
    }

    // ---- on worker threads

    private void compute(Task task, Turn turn) {
        Employer employer = employers.get(task.employer());
        if (employer == null || closed) {
            busy.remove(task, turn);
            return;
        }
        try {
            byte[] input = employer.input(task.unit());
            Running running = place(task.employer(), employer);
            if (running == null) {
                failed(task, turn, Why.BUSY);
                return;
            }
            if (!turn.begins(running) || closed) {
                leave(new Place(task.employer(), running));
                return;
            }
            Outcome outcome = running.run(input);
            boolean wanted = turn.ends();
            // The process is released first, because reporting the result starts the next unit.
            leave(new Place(task.employer(), wanted ? running : running.another()));
            if (wanted) {
                tell(task, turn, employer, outcome);
            }
        } catch (ProgramRefused refused) {
            failed(task, turn, Why.REFUSED);
        } catch (IOException unreadable) {
            failed(task, turn, Why.NO_RESULT);
        }
    }

    private void tell(Task task, Turn turn, Employer employer, Outcome outcome) {
        if (outcome.isOfThisMachine()) {
            if (outcome.kind() == Outcome.Kind.REFUSED) {
                employer.refused(outcome.said());
            } else {
                employer.failed(task.unit(), outcome.said());
            }
            failed(task, turn, outcome.kind() == Outcome.Kind.REFUSED ? Why.REFUSED : Why.NO_RESULT);
        } else if (!hasRoom(task, employer, outcome)) {
            failed(task, turn, Why.BUSY);
        } else if (busy.remove(task, turn)) {
            done.put(task, outcome);
            run.give(new OverlayInput.Command<>(
                    new WorkCommand.Computed(task.employer(), task.unit(), answer(outcome))));
        }
    }

    /** Waits until the result fits into memory, since results can be produced faster than the network takes them. */
    private boolean hasRoom(Task task, Employer employer, Outcome outcome) {
        for (int i = 0; i < LOOKS && !closed; i++) {
            long all = 0;
            long own = 0;
            for (Map.Entry<Task, Outcome> kept : done.entrySet()) {
                int bytes = kept.getValue().output().length;
                all += bytes;
                own += kept.getKey().employer() == task.employer() ? bytes : 0;
            }
            if (own == 0 || all + outcome.output().length <= KEPT_MAX) {
                return true;
            }
            if (!employer.isHere()) {
                return false;
            }
            host.pending().await(SOON);
        }
        return false;
    }

    private void failed(Task task, Turn turn, Why why) {
        if (busy.remove(task, turn)) {
            run.give(
                    () -> {
                        Employer employer = employers.get(task.employer());
                        if (employer != null) {
                            employer.over(task.unit(), false);
                        }
                    },
                    new OverlayInput.Command<>(new WorkCommand.Failed(task.employer(), task.unit(), why)));
        }
    }

    /**
     * Returns the digest by which results are compared. It excludes standard error, which may be truncated in transit.
     */
    static Answer answer(Outcome outcome) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(ByteBuffer.allocate(5)
                    .put((byte) outcome.kind().ordinal())
                    .putInt(outcome.code())
                    .array());
            return new Answer(Bytes.wrap(digest.digest(outcome.output())), outcome.fuel());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JVM has SHA-256", e);
        }
    }

    /** Returns a process for a job. Returns null if the program was discarded when its submitter disconnected. */
    private @Nullable Running place(int number, Employer employer) {
        Place other = null;
        synchronized (idle) {
            for (Place place : idle) {
                if (place.employer() == number) {
                    idle.remove(place);
                    return place.running();
                }
            }
            if (!idle.isEmpty() && idle.size() + busy.size() > cores) {
                other = idle.removeFirst();
            }
        }
        if (other != null) {
            other.running().close();
        }
        byte[] program = employer.program();
        return program.length == 0 ? null : programs.open(program, employer.limits());
    }

    private void leave(Place place) {
        synchronized (idle) {
            Employer employer = employers.get(place.employer());
            if (!closed && cores > 0 && employer != null && employer.isHere()) {
                idle.add(place);
                return;
            }
        }
        place.running().close();
    }

    /** Kills all processes. */
    @Override
    public void close() {
        closed = true;
        run.close();
        busy.values().forEach(Turn::stop);
        closeIdle(place -> true);
    }
}
