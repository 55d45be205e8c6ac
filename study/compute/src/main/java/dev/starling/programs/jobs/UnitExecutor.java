package dev.starling.programs.jobs;

import dev.starling.compute.Outcome;
import dev.starling.compute.ProgramRefused;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.programs.work.Answer;
import dev.starling.internal.programs.work.WorkCommand;
import dev.starling.internal.programs.work.WorkEvent;
import dev.starling.internal.programs.work.WorkMessage;
import dev.starling.internal.programs.work.WorkMessage.Why;
import dev.starling.internal.programs.work.WorkerMachine;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.programs.jobs.Programs.Running;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Schedules the units of all jobs onto this machine's cores. Thread-safe. */
final class UnitExecutor implements AutoCloseable {
    /** One unit of one job. */
    private record Task(int job, int unit) {}

    /** A worker process that holds a job's program. */
    private record Slot(int job, Running running) {}

    /** One execution of a unit, which may be stopped before it has a process. */
    private static final class Execution {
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
    private static final long RESULT_BYTES_MAX = 256L << 20;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** The number of polls for which a result waits for room. */
    private static final int POLLS_MAX = 600;

    private final ProtocolHost host;
    private final Programs programs;
    private final LoopRunner<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> run;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, JobSource> jobs = new ConcurrentHashMap<>();
    private final Map<Task, Execution> busy = new ConcurrentHashMap<>();
    private final Map<Task, Outcome> done = new ConcurrentHashMap<>();
    /** Guarded by itself. */
    private final List<Slot> idle = new ArrayList<>();

    private volatile int cores;
    private volatile boolean closed;

    UnitExecutor(ProtocolHost host, Programs programs) {
        this.host = host;
        this.programs = programs;
        run = new LoopRunner<>(host.eventLoop(), new WorkerMachine(), new OverlayInput.Tick<>(), this::perform);
    }

    /** Sets the number of concurrent units. With 0, all units are returned to their submitters. */
    void cores(int count) {
        cores = count;
        run.submit(new OverlayInput.Command<>(new WorkCommand.Cores(count)));
        if (count == 0) {
            // A user who needs the cores also needs the memory.
            closeIdle(slot -> true);
        }
    }

    /** Allocates a job's number, which stays valid across reconnections. */
    int number() {
        return numbers.getAndIncrement();
    }

    /** Registers a job that has connected or reconnected. */
    void join(int number, JobSource job) {
        jobs.put(number, job);
        run.submit(new OverlayInput.LinkUp<>(number));
    }

    /** Records that a job has disconnected. Its running units continue. */
    void away(int number) {
        run.submit(new OverlayInput.LinkDown<>(number));
        closeIdle(slot -> slot.job() == number);
    }

    /** Removes a job that is over, with all its state. */
    void leave(int number) {
        run.submit(new OverlayInput.Command<>(new WorkCommand.Over(number)));
        host.eventLoop().execute(() -> {
            jobs.remove(number);
            closeIdle(slot -> slot.job() == number);
        });
    }

    private void closeIdle(Predicate<Slot> which) {
        List<Slot> closing;
        synchronized (idle) {
            closing = idle.stream().filter(which).toList();
            idle.removeAll(closing);
        }
        closing.forEach(slot -> slot.running().close());
    }

    void received(int number, WorkMessage message) {
        run.submit(new OverlayInput.Received<>(number, message));
    }

    /** Passes on a message, and runs an action on the loop just before it is handled. */
    void received(int number, WorkMessage message, Runnable before) {
        run.submit(before, new OverlayInput.Received<>(number, message));
    }

    int running() {
        return busy.size();
    }

    // ---- on the host's event loop

    private void perform(OverlayOutput<WorkMessage, WorkEvent> output) {
        switch (output) {
            case OverlayOutput.Send<WorkMessage, WorkEvent> send -> {
                JobSource job = jobs.get(send.to());
                if (job != null) {
                    job.send(
                            send.message(),
                            send.message() instanceof WorkMessage.Result result
                                    ? done.get(new Task(send.to(), result.unit()))
                                    : null);
                }
            }
            case OverlayOutput.Notify<WorkMessage, WorkEvent> notification -> onEvent(notification.event());
        }
    }

    private void onEvent(WorkEvent event) {
        switch (event) {
            case WorkEvent.Begin e -> {
                Task task = new Task(e.submitter(), e.unit());
                Execution execution = new Execution();
                busy.put(task, execution);
                host.spawn("computes", () -> compute(task, execution));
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
        Execution execution = busy.remove(task);
        if (execution != null) {
            execution.stop();
        }
        done.remove(task);
        JobSource job = jobs.get(task.job());
        if (job != null) {
            job.over(task.unit(), taken);
        }
    }

    // ---- on worker threads

    private void compute(Task task, Execution execution) {
        JobSource job = jobs.get(task.job());
        if (job == null || closed) {
            busy.remove(task, execution);
            return;
        }
        try {
            byte[] input = job.input(task.unit());
            Running running = acquireProcess(task.job(), job);
            if (running == null) {
                failed(task, execution, Why.BUSY);
                return;
            }
            if (!execution.begins(running) || closed) {
                leave(new Slot(task.job(), running));
                return;
            }
            Outcome outcome = running.run(input);
            boolean wanted = execution.ends();
            // The process is released first, because reporting the result starts the next unit.
            leave(new Slot(task.job(), wanted ? running : running.duplicate()));
            if (wanted) {
                report(task, execution, job, outcome);
            }
        } catch (ProgramRefused refused) {
            failed(task, execution, Why.REFUSED);
        } catch (IOException unreadable) {
            failed(task, execution, Why.NO_RESULT);
        }
    }

    private void report(Task task, Execution execution, JobSource job, Outcome outcome) {
        if (outcome.isMachineSpecific()) {
            if (outcome.kind() == Outcome.Kind.REFUSED) {
                job.refused(outcome.message());
            } else {
                job.failed(task.unit(), outcome.message());
            }
            failed(task, execution, outcome.kind() == Outcome.Kind.REFUSED ? Why.REFUSED : Why.NO_RESULT);
        } else if (!hasRoom(task, job, outcome)) {
            failed(task, execution, Why.BUSY);
        } else if (busy.remove(task, execution)) {
            done.put(task, outcome);
            run.submit(new OverlayInput.Command<>(new WorkCommand.Computed(task.job(), task.unit(), answer(outcome))));
        }
    }

    /** Waits until the result fits into memory, since results can be produced faster than the network takes them. */
    private boolean hasRoom(Task task, JobSource job, Outcome outcome) {
        for (int i = 0; i < POLLS_MAX && !closed; i++) {
            long all = 0;
            long own = 0;
            for (Map.Entry<Task, Outcome> kept : done.entrySet()) {
                int bytes = kept.getValue().output().length;
                all += bytes;
                own += kept.getKey().job() == task.job() ? bytes : 0;
            }
            if (own == 0 || all + outcome.output().length <= RESULT_BYTES_MAX) {
                return true;
            }
            if (!job.isConnected()) {
                return false;
            }
            host.pending().await(POLL_INTERVAL);
        }
        return false;
    }

    private void failed(Task task, Execution execution, Why why) {
        if (busy.remove(task, execution)) {
            run.submit(
                    () -> {
                        JobSource job = jobs.get(task.job());
                        if (job != null) {
                            job.over(task.unit(), false);
                        }
                    },
                    new OverlayInput.Command<>(new WorkCommand.Failed(task.job(), task.unit(), why)));
        }
    }

    /**
     * Returns the digest by which results are compared. It excludes standard error, which may be truncated in transit.
     */
    static Answer answer(Outcome outcome) {
        byte[] status = ByteBuffer.allocate(5)
                .put((byte) outcome.kind().ordinal())
                .putInt(outcome.code())
                .array();
        return new Answer(Bytes.wrap(Hashes.sha256(status, outcome.output())), outcome.fuel());
    }

    /** Returns a process for a job. Returns null if the program was discarded when its submitter disconnected. */
    private @Nullable Running acquireProcess(int number, JobSource job) {
        Slot other = null;
        synchronized (idle) {
            for (Slot slot : idle) {
                if (slot.job() == number) {
                    idle.remove(slot);
                    return slot.running();
                }
            }
            if (!idle.isEmpty() && idle.size() + busy.size() > cores) {
                other = idle.removeFirst();
            }
        }
        if (other != null) {
            other.running().close();
        }
        byte[] program = job.program();
        return program.length == 0 ? null : programs.open(program, job.limits());
    }

    private void leave(Slot slot) {
        synchronized (idle) {
            JobSource job = jobs.get(slot.job());
            if (!closed && cores > 0 && job != null && job.isConnected()) {
                idle.add(slot);
                return;
            }
        }
        slot.running().close();
    }

    /** Kills all processes. */
    @Override
    public void close() {
        closed = true;
        run.close();
        busy.values().forEach(Execution::stop);
        closeIdle(slot -> true);
    }
}
