package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.compute.ProgramRefused;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.programs.jobs.JobSnapshot;
import dev.starling.internal.programs.jobs.JobSnapshot.Incident;
import dev.starling.internal.programs.jobs.JobSnapshot.IncidentKind;
import dev.starling.internal.programs.work.Answer;
import dev.starling.internal.programs.work.JobMachine;
import dev.starling.internal.programs.work.JobMachine.Stage;
import dev.starling.internal.programs.work.WorkCommand;
import dev.starling.internal.programs.work.WorkEvent;
import dev.starling.internal.programs.work.WorkMessage;
import dev.starling.internal.programs.work.WorkMessage.Why;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A submitted job: one program that this machine and volunteers run on many inputs. Thread-safe. */
public final class Job implements AutoCloseable {
    /** The worker name of this machine. */
    public static final String OWN = "here";

    private static final int OWN_NUMBER = WorkerDirectory.OWN;
    private static final long UNSTORED_BYTES_MAX = 128 << 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration FLUSH_DELAY = Duration.ofMillis(300);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
    private static final int SNAPSHOT_LEASES_MAX = 2_000;
    /** The order of precedence among the stages of units that share a cell. */
    private static final List<Stage> STAGE_PRECEDENCE =
            List.of(Stage.DISPUTED, Stage.LENT, Stage.ANSWERED, Stage.WAITING, Stage.GIVEN_UP, Stage.DONE);

    /** The key of a received result that the machine has not processed yet. */
    private record Arriving(int worker, int unit) {}

    /**
     * The persisted state of an unsettled unit: a worker holds it or has returned a result.
     *
     * @param place the worker's public network, or null
     * @param answer the result, or null while the worker computes
     */
    private record UnitNote(
            String worker, @Nullable Long place, @Nullable Answer answer) {
        private static final String NONE = "-";

        /** Encodes the note as a token without spaces. */
        String text(Limits limits) {
            return String.join(
                    ",",
                    word(limits),
                    worker,
                    place == null ? NONE : place.toString(),
                    answer == null ? NONE : answer.digest().hex() + ":" + answer.fuel());
        }

        /**
         * Parses a note. Returns null if it is damaged or was written under other limits, with which honest workers may
         * produce other results.
         */
        static @Nullable UnitNote of(String text, Limits limits) {
            String[] parts = text.split(",", -1);
            if (parts.length != 4 || !parts[0].equals(word(limits))) {
                return null;
            }
            try {
                return new UnitNote(
                        parts[1],
                        parts[2].equals(NONE) ? null : Long.valueOf(parts[2]),
                        parts[3].equals(NONE) ? null : SettledUnit.parseResultToken(parts[3]));
            } catch (IllegalArgumentException damaged) {
                return null;
            }
        }

        private static String word(Limits limits) {
            return limits.fuel() + ":" + limits.memoryBytes() + ":" + limits.outputBytes();
        }
    }

    /** A callback to {@link JobUnits}. They run in order. */
    private interface Step {
        void run() throws IOException;
    }

    private final ProtocolHost host;
    private final byte[] program;
    private final WorkFrame.Begin begin;
    private final JobUnits units;
    private final JobOptions options;
    private final JobMachine machine;
    private final LoopRunner<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> run;
    private final UnitExecutor executor;
    private final MessageQueue<Step> steps;
    private final Pending<Boolean> finished;

    private final Map<Integer, WorkStream> streams = new ConcurrentHashMap<>();
    private final Map<Arriving, Outcome> arriving = new ConcurrentHashMap<>();
    private final Map<Integer, String> problems = new ConcurrentHashMap<>();
    private final JobTally tally = new JobTally();
    private final WorkerDirectory directory = new WorkerDirectory();
    private final RecentIncidents incidents = new RecentIncidents();
    private final Set<Integer> welcomed = ConcurrentHashMap.newKeySet();

    /** The size of the results that have not been stored yet. */
    private final AtomicLong unstoredBytes = new AtomicLong();

    /** The reason for giving up a unit that has no specific problem. */
    private volatile String commonProblem = "no worker could complete it";

    private volatile boolean begun;
    private volatile boolean suspended;
    private volatile boolean released;

    /**
     * Validates the program and prepares the job.
     *
     * @throws ProgramRefused with the reason
     */
    Job(ProtocolHost host, Programs programs, byte[] program, JobUnits units, JobOptions options) {
        programs.open(program, options.limits()).close();
        this.host = host;
        this.program = program.clone();
        this.units = units;
        this.options = options;
        begin = new WorkFrame.Begin(options.name(), digest(program), units.count(), options.limits(), units.version());
        finished = host.pending();
        steps = new MessageQueue<>(host);
        machine = new JobMachine(options.rules(), units.count(), directory);
        run = new LoopRunner<>(host.eventLoop(), machine, new OverlayInput.Tick<>(), this::perform);
        executor = new UnitExecutor(host, programs);
    }

    static Bytes digest(byte[] program) {
        return Bytes.wrap(Hashes.sha256(program));
    }

    /**
     * Restores a unit that was settled before a restart. It must be called before {@link #begin}.
     *
     * @param resultToken the value of {@link SettledUnit#resultToken}, or the empty string if only this machine computed it
     * @param workers the workers of the {@link SettledUnit}
     * @throws IllegalArgumentException if the token is malformed
     */
    public void restoreSettled(int unit, String resultToken, Iterable<String> workers) {
        List<Integer> who = new ArrayList<>();
        workers.forEach(worker -> who.add(directory.numberOf(worker)));
        tally.count(1, 0, 0);
        run.submit(new OverlayInput.Command<>(
                new WorkCommand.Recall(unit, SettledUnit.parseResultToken(resultToken), who)));
    }

    /**
     * Restores a note from {@link JobUnits#unsettled} after a restart. Notes must be passed in their order, and before
     * {@link #restoreBan}.
     */
    public void restoreUnsettled(int unit, String note) {
        UnitNote before = UnitNote.of(note, options.limits());
        if (before == null) {
            host.incrementCounter("work-stale-note");
            return;
        }
        int worker = directory.numberOf(before.worker());
        Optional.ofNullable(before.place()).ifPresent(network -> directory.setNetwork(worker, network));
        run.submit(new OverlayInput.Command<>(new WorkCommand.Unsettled(unit, worker, before.answer())));
    }

    /**
     * Restores the ban of a worker that was banned before a restart. It must be called after the settled units are
     * restored.
     */
    public void restoreBan(String worker) {
        run.submit(new OverlayInput.Command<>(new WorkCommand.Distrust(directory.numberOf(worker))));
    }

    /** Starts the job on this machine and for volunteers. It must be called once, and does not block. */
    public void begin() {
        begun = true;
        host.spawn("results", this::runCallbacks);
        if (units.count() == 0) {
            steps.put(this::finish);
        }
        executor.join(executor.number(), new JobSource() {
            @Override
            public byte[] program() {
                return program;
            }

            @Override
            public Limits limits() {
                return options.limits();
            }

            @Override
            public byte[] input(int unit) throws IOException {
                return Job.this.input(unit);
            }

            @Override
            public void failed(int unit, String why) {
                problems.put(unit, why);
            }

            @Override
            public void refused(String why) {
                commonProblem = "it cannot be run: " + why;
            }

            @Override
            public boolean isConnected() {
                return true;
            }

            @Override
            public void send(WorkMessage message, @Nullable Outcome outcome) {
                came(OWN_NUMBER, message, outcome);
            }
        });
        executor.cores(options.cores());
    }

    private byte[] input(int unit) throws IOException {
        try {
            return units.input(unit);
        } catch (IOException e) {
            problems.put(unit, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void came(int worker, WorkMessage message, @Nullable Outcome outcome) {
        if (message instanceof WorkMessage.Result result && outcome != null) {
            arriving.put(new Arriving(worker, result.unit()), outcome);
        }
        run.submit(new OverlayInput.Received<>(worker, message));
    }

    // ---- volunteers

    /** Serves a volunteer's stream until it ends. */
    void serve(Stream stream) {
        PeerId who = stream.connection().remote();
        int number = directory.numberOf(who.toString());
        directory.observe(number, stream.connection(), host);
        WorkStream frames = new WorkStream(host, stream);
        WorkStream before = streams.put(number, frames);
        if (before != null) {
            before.reset();
        }
        if (released) {
            dismiss(frames);
        }
        frames.send(begin);
        boolean given = false;
        try {
            for (WorkFrame frame = frames.read(); frame != null; frame = frames.read()) {
                if (frame instanceof WorkFrame.ProgramRequest) {
                    if (given) {
                        throw new IllegalArgumentException("the volunteer requested the program twice");
                    }
                    given = true;
                    frames.send(new WorkFrame.Program(Bytes.wrap(program)));
                } else {
                    directory.observe(number, stream.connection(), host);
                    onFrame(number, frame);
                }
            }
        } catch (IllegalArgumentException malformed) {
            host.incrementCounter("work-nonsense");
            frames.reset();
        } catch (PeerException gone) {
            // Dismissing the volunteer also fails this read. A reset would make it keep the job as if it were
            // suspended.
            if (!released || suspended) {
                frames.reset();
            }
        } finally {
            frames.close();
            if (streams.remove(number, frames)) {
                run.submit(new OverlayInput.LinkDown<>(number));
                helper(number, 0);
            }
        }
    }

    private void onFrame(int number, WorkFrame frame) {
        switch (frame) {
            case WorkFrame.Result result -> {
                if (result.unit() >= units.count()) {
                    throw new IllegalArgumentException("there is no unit " + result.unit());
                }
                while (unstoredBytes.get() > UNSTORED_BYTES_MAX && !isOver()) {
                    // The disk may be slower than the volunteers.
                    host.pending().await(POLL_INTERVAL);
                }
                came(
                        number,
                        new WorkMessage.Result(result.unit(), UnitExecutor.answer(result.outcome())),
                        result.outcome());
            }
            case WorkFrame.Control said -> {
                if (said.message() instanceof WorkMessage.Here here && here.room() > 0 && welcomed.add(number)) {
                    steps.put(() -> units.joined(directory.nameOf(number)));
                }
                if (said.message() instanceof WorkMessage.Here || said.message() instanceof WorkMessage.Return) {
                    came(number, said.message(), null);
                }
            }
            // The caller has already handled it.
            case WorkFrame.ProgramRequest f -> {}
            // Only a submitter sends these.
            case WorkFrame.Begin f -> {}
            case WorkFrame.Program f -> {}
            case WorkFrame.Lease f -> {}
        }
    }

    // ---- on the host's event loop

    private void perform(OverlayOutput<WorkMessage, WorkEvent> output) {
        switch (output) {
            case OverlayOutput.Send<WorkMessage, WorkEvent> send -> send(send.to(), send.message());
            case OverlayOutput.Notify<WorkMessage, WorkEvent> notification -> onEvent(notification.event());
        }
    }

    private void send(int worker, WorkMessage message) {
        if (message instanceof WorkMessage.Thanks thanks) {
            Outcome outcome = arriving.remove(new Arriving(worker, thanks.unit()));
            // An unrequested result is acknowledged but not counted.
            boolean counted = machine.computations() > tally.computations();
            if (outcome != null && counted && machine.stage(thanks.unit()) == Stage.ANSWERED) {
                note(worker, thanks.unit(), UnitExecutor.answer(outcome));
            }
            helper(worker, thanks.credit());
        }
        if (worker == OWN_NUMBER) {
            executor.received(0, message);
            return;
        }
        WorkStream frames = streams.get(worker);
        if (frames == null) {
            return;
        }
        if (message instanceof WorkMessage.Lease lease) {
            frames.sendLazily(() -> leaseFrame(worker, lease.unit()));
        } else {
            frames.send(new WorkFrame.Control(message));
        }
    }

    private void note(int worker, int unit, @Nullable Answer answer) {
        String note = new UnitNote(directory.nameOf(worker), directory.network(worker), answer).text(options.limits());
        steps.put(() -> units.unsettled(unit, note));
    }

    private @Nullable WorkFrame leaseFrame(int worker, int unit) {
        try {
            byte[] input = input(unit);
            if (input.length <= WorkCodec.CONTENT_MAX) {
                note(worker, unit, null);
                return new WorkFrame.Lease(unit, Bytes.wrap(input));
            }
            problems.put(
                    unit,
                    "its input has " + input.length + " bytes, but at most " + WorkCodec.CONTENT_MAX
                            + " can be sent to a volunteer; split the input, or compute it locally");
        } catch (IOException unreadable) {
            // The reason has been recorded, and this machine tries the unit too.
        }
        run.submit(new OverlayInput.Received<>(worker, new WorkMessage.Return(unit, Why.NO_RESULT)));
        return null;
    }

    private void helper(int worker, long credit) {
        boolean inLoop = host.eventLoop().inLoop();
        tally.update(
                worker,
                directory.nameOf(worker),
                before -> new JobStatus.WorkerStatus(
                        before.peer(),
                        worker == OWN_NUMBER || streams.containsKey(worker),
                        Math.max(credit, before.credit()),
                        inLoop ? machine.trusts(worker) : before.trusted(),
                        before.banned()));
        if (inLoop) {
            tally.computations(machine.computations());
        }
    }

    private void onEvent(WorkEvent event) {
        switch (event) {
            case WorkEvent.Settled e -> settled(e);
            case WorkEvent.Reopened e -> {
                tally.count(-1, 0, 0);
                incidents.add(new Incident(IncidentKind.REOPENED, e.unit(), ""));
                steps.put(() -> units.reopened(e.unit()));
            }
            case WorkEvent.GivenUp e -> {
                tally.count(0, 1, 0);
                incidents.add(new Incident(IncidentKind.GIVEN_UP, e.unit(), ""));
                steps.put(() -> units.abandoned(e.unit(), problems.getOrDefault(e.unit(), commonProblem)));
            }
            case WorkEvent.Disputed e -> {
                tally.count(0, 0, 1);
                incidents.add(new Incident(IncidentKind.DISPUTED, e.unit(), ""));
            }
            case WorkEvent.Caught e -> {
                String name = directory.nameOf(e.worker());
                incidents.add(new Incident(IncidentKind.CAUGHT, -1, name));
                tally.update(
                        e.worker(),
                        name,
                        before -> new JobStatus.WorkerStatus(
                                name, streams.containsKey(e.worker()), before.credit(), false, true));
                steps.put(() -> units.banned(name));
            }
            case WorkEvent.Finished e -> steps.put(this::finish);
            // Only a worker's machine emits these.
            case WorkEvent.Begin e -> {}
            case WorkEvent.Stop e -> {}
            case WorkEvent.Credited e -> {}
        }
    }

    private void settled(WorkEvent.Settled event) {
        for (int worker : event.workers()) {
            Outcome outcome = arriving.get(new Arriving(worker, event.unit()));
            if (outcome != null && UnitExecutor.answer(outcome).equals(event.answer())) {
                tally.count(1, 0, 0);
                event.workers().stream().filter(other -> other != worker).forEach(other -> credit(other, event.unit()));
                List<String> who =
                        event.workers().stream().map(directory::nameOf).toList();
                int bytes = outcome.output().length;
                unstoredBytes.addAndGet(bytes);
                steps.put(() -> {
                    units.settled(new SettledUnit(event.unit(), outcome, who));
                    unstoredBytes.addAndGet(-bytes);
                });
                return;
            }
        }
        throw new IllegalStateException("unit " + event.unit() + " is settled without a result at hand");
    }

    /** Credits the first responder, now that another worker has confirmed its result. */
    private void credit(int worker, int unit) {
        helper(worker, machine.credit(worker));
        WorkStream frames = streams.get(worker);
        if (frames != null) {
            frames.send(new WorkFrame.Control(new WorkMessage.Thanks(unit, machine.credit(worker))));
        }
    }

    // ---- callbacks for the application

    private void runCallbacks() {
        try {
            for (Step step = steps.nextOrNull(); step != null; step = steps.nextOrNull()) {
                step.run();
            }
        } catch (IOException e) {
            suspended = true;
            finished.fail(new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot store a result: " + e.getMessage()
                            + "; check the free space and the permissions, and run the job again",
                    new UncheckedIOException(e)));
        } catch (RuntimeException e) {
            finished.fail(new PeerException(
                    PeerException.Code.STORAGE,
                    "the job has stopped, because its callback for results and progress threw " + e,
                    e));
        } finally {
            release();
        }
    }

    private void finish() {
        // The waiting caller may close the peer at once, while the last acknowledgements are in flight.
        if (!streams.isEmpty()) {
            host.pending().await(FLUSH_DELAY);
        }
        finished.complete(true);
        steps.close();
    }

    /** Kills the processes and releases the volunteers for other jobs. */
    private void release() {
        released = true;
        executor.close();
        streams.values().forEach(this::dismiss);
        steps.close();
    }

    /**
     * Ends a volunteer's stream. A volunteer forgets a job whose stream closes cleanly, and keeps its results after a
     * reset.
     */
    private void dismiss(WorkStream frames) {
        if (suspended) {
            frames.reset();
        } else {
            frames.close();
        }
    }

    /**
     * Blocks until every unit is settled or abandoned and {@link JobUnits} has been notified. Returns false on timeout.
     *
     * @throws PeerException with STORAGE if a result could not be stored
     */
    public boolean await(Duration timeout) {
        return finished.await(timeout).orElse(false);
    }

    /** Returns a snapshot of the progress. */
    public JobStatus status() {
        return tally.status(units.count());
    }

    /**
     * Returns a detailed snapshot for display, or empty if the peer is closed. It blocks briefly.
     *
     * @param cells the number of cells; several units share a cell if there are more units
     */
    Optional<JobSnapshot> snapshot(int cells) {
        return onLoop(() -> buildSnapshot(cells));
    }

    private JobSnapshot buildSnapshot(int cells) {
        JobStatus status = status();
        long nowNs = host.eventLoop().nowNs();
        int count = begin.units();
        int each = Math.max(1, Math.ceilDiv(count, cells));
        List<Stage> stages = new ArrayList<>(Math.ceilDiv(count, each));
        for (int first = 0; first < count; first += each) {
            int seen = STAGE_PRECEDENCE.size() - 1;
            for (int unit = first; unit < Math.min(count, first + each); unit++) {
                seen = Math.min(seen, STAGE_PRECEDENCE.indexOf(machine.stage(unit)));
            }
            stages.add(STAGE_PRECEDENCE.get(seen));
        }
        List<JobSnapshot.Lease> held = machine.loans(SNAPSHOT_LEASES_MAX).stream()
                .map(loan -> new JobSnapshot.Lease(
                        loan.unit(),
                        directory.nameOf(loan.worker()),
                        Duration.ofNanos(nowNs - loan.sinceNs()).toSeconds()))
                .toList();
        return new JobSnapshot(status, each, stages, held, incidents.toList());
    }

    /**
     * Returns the details of one unit, or empty if the peer is closed. It blocks briefly.
     *
     * @throws IndexOutOfBoundsException if there is no such unit
     */
    Optional<JobSnapshot.UnitDetails> unitDetails(int unit) {
        Objects.checkIndex(unit, units.count());
        return onLoop(() -> buildDetails(unit));
    }

    private JobSnapshot.UnitDetails buildDetails(int unit) {
        String problem = problems.getOrDefault(unit, "");
        Stage stage = machine.stage(unit);
        List<String> holders = machine.loans(Integer.MAX_VALUE).stream()
                .filter(loan -> loan.unit() == unit)
                .map(loan -> directory.nameOf(loan.worker()))
                .toList();
        List<JobSnapshot.WorkerResult> answers = new ArrayList<>();
        machine.answers(unit)
                .forEach((worker, same) -> answers.add(new JobSnapshot.WorkerResult(
                        directory.nameOf(worker), stage == Stage.DONE ? Optional.of(same) : Optional.empty())));
        return new JobSnapshot.UnitDetails(unit, stage, holders, answers, stage == Stage.DONE ? "" : problem);
    }

    private <T> Optional<T> onLoop(Supplier<T> look) {
        Pending<T> seen = host.pending();
        host.eventLoop().execute(() -> seen.complete(look.get()));
        return seen.await(SNAPSHOT_TIMEOUT);
    }

    int helpersHere() {
        return streams.size();
    }

    boolean hasBegun() {
        return begun;
    }

    boolean isOver() {
        return released || finished.isDone();
    }

    /**
     * Suspends the job. Volunteers finish their running units and keep the results until this peer submits the same job
     * again.
     */
    public void suspend() {
        suspended = true;
        close();
    }

    /** Ends the job, whether or not it is complete. Volunteers discard it. */
    @Override
    public void close() {
        run.close();
        release();
    }
}
