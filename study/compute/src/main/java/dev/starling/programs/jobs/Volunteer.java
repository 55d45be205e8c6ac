package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.compute.ProgramRefused;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.programs.work.WorkMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the jobs of other peers, which it finds through its connections and through announcements on a topic.
 * Thread-safe.
 */
public final class Volunteer implements AutoCloseable {
    private static final Backoff BACKOFF = Backoff.exponential(2 * Nanos.SECOND, 5 * Nanos.MINUTE);
    private static final int JOBS_MAX = 1000;
    /** The limit on one job's queued input bytes. */
    private static final long INPUTS_MAX = 64L << 20;

    private final Peer peer;
    private final ProtocolHost host;
    private final JobAccess access;
    private final Programs programs;
    private final VolunteerOptions options;
    private final Consumer<? super VolunteerJob> listener;
    private final UnitExecutor executor;
    private final Set<PeerId> serving = ConcurrentHashMap.newKeySet();
    private final Set<WorkStream> streams = new CopyOnWriteArraySet<>();
    private final Topic topic;
    private @Nullable Subscription membership;
    private @Nullable Subscription calls;
    private volatile boolean closed;

    /** The jobs by submitter and program. Guarded by itself. */
    private final Map<String, RemoteJob> jobs = new TreeMap<>();

    private Volunteer(
            Peer peer,
            JobAccess access,
            Programs programs,
            VolunteerOptions options,
            Consumer<? super VolunteerJob> listener) {
        this.peer = peer;
        this.access = access;
        this.programs = programs;
        this.options = options;
        this.listener = listener;
        host = ProtocolHost.of(peer);
        executor = new UnitExecutor(host, programs);
        topic = Gossip.on(peer).topic(access.topic());
    }

    /**
     * Starts to compute for the submitters with the same access, without blocking.
     *
     * @param listener receives each change of a job, one at a time; it must not block
     */
    public static Volunteer on(
            Peer peer, JobAccess access, VolunteerOptions options, Consumer<? super VolunteerJob> listener) {
        return on(peer, access, Programs.IN_PROCESSES, options, listener);
    }

    /** Starts to compute, with another runtime for programs. */
    public static Volunteer on(
            Peer peer,
            JobAccess access,
            Programs programs,
            VolunteerOptions options,
            Consumer<? super VolunteerJob> listener) {
        Volunteer made = new Volunteer(peer, access, programs, options, listener);
        made.executor.cores(options.cores());
        Subscription announcements = made.topic.subscribe(made::onAnnouncement);
        // A job repeats its announcement.
        announcements.onFailure(lost -> {});
        made.calls = announcements;
        made.membership = made.host.add(made.new SubmitterDetector());
        return made;
    }

    /** Sets the number of concurrent units. With 0, all units are returned to their submitters at once. */
    public void cores(int count) {
        executor.cores(count);
    }

    /** Returns the number of running units. */
    public int runningUnits() {
        return executor.running();
    }

    /** Returns the jobs that this volunteer knows. */
    public List<VolunteerJob> jobs() {
        synchronized (jobs) {
            return jobs.values().stream().map(RemoteJob::status).toList();
        }
    }

    /** Detects connected peers that offer jobs. */
    private final class SubmitterDetector implements HostProtocol {
        @Override
        public void connected(PeerId other) {
            for (HostConnection connection : host.connections()) {
                if (connection.remote().equals(other)) {
                    connection.identified().onValue(known -> identified(connection, known));
                }
            }
        }

        @Override
        public void identified(HostConnection connection, Identified identify) {
            if (identify.message().protocols().contains(access.protocol()) && serving.add(connection.remote())) {
                host.spawn("volunteers", () -> serveSubmitter(connection.remote()));
            }
        }
    }

    private void onAnnouncement(TopicMessage message) {
        message.from().filter(from -> !serving.contains(from)).ifPresent(from -> {
            try {
                // Opening a stream connects the peer, and identify then does the rest.
                peer.open(from, access.protocol()).close();
            } catch (PeerException unreachable) {
                host.incrementCounter("work-unreachable");
            }
        });
    }

    /** Serves a submitter's jobs while it stays connected, with backoff. */
    private void serveSubmitter(PeerId submitter) {
        int failures = 0;
        try {
            while (!closed) {
                try {
                    failures = serve(submitter, peer.open(submitter, access.protocol())) ? 0 : failures + 1;
                } catch (PeerException gone) {
                    if (host.connections().stream()
                            .noneMatch(connection -> connection.remote().equals(submitter))) {
                        // Identify reports the submitter again when it reconnects.
                        return;
                    }
                    failures++;
                }
                host.pending().await(Duration.ofNanos(BACKOFF.delayNs(failures + 1)));
            }
        } catch (PeerException over) {
            // This peer is closed.
        } finally {
            serving.remove(submitter);
        }
    }

    /** The caller holds the lock of the jobs. The executor still knows each job whose submitter has vanished without ending it. */
    private void forgetAbsentJobs() {
        List<RemoteJob> absent = jobs.values().stream().filter(job -> !job.here).toList();
        jobs.values().removeAll(absent);
        absent.forEach(job -> executor.leave(job.number));
    }

    /** Serves one stream, and returns whether it had a job that ran to its end. */
    private boolean serve(PeerId submitter, Stream stream) {
        try {
            if (!access.authenticate(host, stream, /* asSubmitter= */ false)) {
                return false;
            }
        } catch (PeerException e) {
            stream.reset();
            throw e;
        }
        WorkStream frames = new WorkStream(host, stream);
        streams.add(frames);
        try {
            if (closed || !(frames.read() instanceof WorkFrame.Begin begin)) {
                return false;
            }
            RemoteJob job = job(submitter, begin, frames);
            return job != null && job.readFrames(frames);
        } catch (IllegalArgumentException malformed) {
            host.incrementCounter("work-nonsense");
            frames.reset();
            return false;
        } finally {
            streams.remove(frames);
            frames.close();
        }
    }

    private @Nullable RemoteJob job(PeerId submitter, WorkFrame.Begin begin, WorkStream frames) {
        // Other limits or inputs make it another job, because the results would differ.
        String key = submitter + " " + begin.program().hex() + " " + begin.limits() + " " + begin.edition() + " "
                + begin.name();
        RemoteJob job;
        boolean known;
        synchronized (jobs) {
            job = jobs.get(key);
            known = job != null;
            if (job == null) {
                if (jobs.size() >= JOBS_MAX) {
                    forgetAbsentJobs();
                }
                job = new RemoteJob(submitter, begin);
            }
        }
        if (job.refused.isEmpty()) {
            job.refused = objection(begin.limits());
        }
        if (job.refused.isEmpty()) {
            frames.send(new WorkFrame.ProgramRequest());
            if (!(frames.read() instanceof WorkFrame.Program program) || !job.takes(program.bytes())) {
                throw new IllegalArgumentException("the received program differs from the announced one");
            }
        }
        if (!known) {
            synchronized (jobs) {
                jobs.put(key, job);
            }
            listener.accept(job.status());
        }
        return job.refused.isEmpty() ? job : null;
    }

    /** Returns the reason for declining these limits, or the empty string. */
    private String objection(Limits wanted) {
        if (wanted.memoryBytes() > options.memoryBytes()) {
            return "it needs " + (wanted.memoryBytes() >> 20) + " MiB for each core, but the memory limit is "
                    + (options.memoryBytes() >> 20) + " MiB";
        }
        return wanted.outputBytes() > WorkCodec.CONTENT_MAX
                ? "it needs results of up to " + (wanted.outputBytes() >> 20) + " MiB, but at most "
                        + (WorkCodec.CONTENT_MAX >> 20) + " MiB can be sent"
                : "";
    }

    /** Another peer's job. */
    private final class RemoteJob implements JobSource {
        private final PeerId submitter;
        private final WorkFrame.Begin begin;
        private final Limits limits;
        private final int number = executor.number();
        private final Map<Integer, byte[]> inputs = new ConcurrentHashMap<>();
        /** The size of the queued inputs. */
        private final AtomicLong waiting = new AtomicLong();
        /** The units whose results are queued for sending. */
        private final Set<Integer> sending = ConcurrentHashMap.newKeySet();
        /** The program, which is held only while the submitter is connected. */
        private volatile byte[] program = {};

        private volatile String refused = "";
        private volatile boolean here;
        private volatile @Nullable WorkStream frames;
        private final AtomicLong done = new AtomicLong();
        private volatile long credit;

        RemoteJob(PeerId submitter, WorkFrame.Begin begin) {
            this.submitter = submitter;
            this.begin = begin;
            Limits wanted = begin.limits();
            limits = new Limits(wanted.fuel(), wanted.memoryBytes(), wanted.outputBytes(), options.time());
        }

        VolunteerJob status() {
            return new VolunteerJob(submitter, begin.name(), here, done.get(), credit, refused);
        }

        boolean takes(Bytes bytes) {
            program = bytes.toArray();
            if (!Job.digest(program).equals(begin.program())) {
                return false;
            }
            try {
                programs.open(program, limits).close();
            } catch (ProgramRefused why) {
                refused = String.valueOf(why.getMessage());
            }
            return true;
        }

        /** Handles the job's frames. Returns true when the job is over, and throws if the stream fails. */
        boolean readFrames(WorkStream now) {
            frames = now;
            here = true;
            sending.clear();
            executor.join(number, this);
            try {
                for (WorkFrame frame = now.read(); frame != null; frame = now.read()) {
                    onFrame(frame);
                }
                executor.leave(number);
                return true;
            } finally {
                here = false;
                program = new byte[0];
                executor.away(number);
                listener.accept(status());
            }
        }

        private void onFrame(WorkFrame frame) {
            switch (frame) {
                case WorkFrame.Lease lend -> onLease(lend.unit(), lend.input().toArray());
                case WorkFrame.Control said -> {
                    if (said.message() instanceof WorkMessage.Thanks thanks) {
                        credit = Math.max(credit, thanks.credit());
                    }
                    executor.received(number, said.message());
                }
                // These frames come from a volunteer or belong to the start of the stream.
                case WorkFrame.Begin f -> {}
                case WorkFrame.Program f -> {}
                case WorkFrame.ProgramRequest f -> {}
                case WorkFrame.Result f -> {}
            }
        }

        private void onLease(int unit, byte[] input) {
            if (waiting.get() > 0 && waiting.get() + input.length > INPUTS_MAX) {
                send(new WorkMessage.Return(unit, WorkMessage.Why.BUSY), null);
                return;
            }
            waiting.addAndGet(input.length);
            executor.received(number, new WorkMessage.Lease(unit), () -> {
                byte[] before = inputs.put(unit, input);
                waiting.addAndGet(before == null ? 0 : -before.length);
            });
        }

        private byte @Nullable [] taken(int unit) {
            byte[] input = inputs.remove(unit);
            waiting.addAndGet(input == null ? 0 : -input.length);
            return input;
        }

        @Override
        public void over(int unit, boolean isTaken) {
            taken(unit);
            if (isTaken) {
                done.incrementAndGet();
                listener.accept(status());
            }
        }

        @Override
        public void refused(String why) {
            refused = why;
            host.eventLoop().execute(() -> listener.accept(status()));
        }

        @Override
        public boolean isConnected() {
            return here;
        }

        @Override
        public byte[] program() {
            return program;
        }

        @Override
        public Limits limits() {
            return limits;
        }

        @Override
        public byte[] input(int unit) throws IOException {
            byte[] input = taken(unit);
            if (input == null) {
                throw new IOException("the unit " + unit + " was taken back");
            }
            return input;
        }

        @Override
        public void send(WorkMessage message, @Nullable Outcome outcome) {
            WorkStream now = frames;
            if (now == null) {
                return;
            }
            if (!(message instanceof WorkMessage.Result result) || outcome == null) {
                now.send(new WorkFrame.Control(message));
            } else if (sending.add(result.unit())) {
                // A result is repeated until it is acknowledged, but not while an earlier copy is still queued.
                now.send(new WorkFrame.Result(result.unit(), outcome), () -> sending.remove(result.unit()));
            }
        }
    }

    /** Returns all units to their submitters, ends the streams to them, and kills the processes. */
    @Override
    public void close() {
        closed = true;
        executor.cores(0);
        Subscription member = membership;
        if (member != null) {
            member.close();
        }
        Subscription hearing = calls;
        if (hearing != null) {
            hearing.close();
        }
        topic.close();
        executor.close();
        streams.forEach(WorkStream::close);
    }
}
