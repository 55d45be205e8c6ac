package dev.starling.programs.jobs;

import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The entry point for submitting a peer's jobs to volunteers. Thread-safe. */
public final class Jobs implements AutoCloseable {
    /** The size limit, in bytes, of a program that can be sent to volunteers. */
    public static final int PROGRAM_BYTES_MAX = WorkCodec.CONTENT_MAX;

    /** The protocol id of open jobs. */
    static final String PROTOCOL = "/starling/work/1.0.0";

    private static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(30);

    /** Attaches the instance to its host, so that it is found again. */
    private record Registration(Jobs jobs) implements HostProtocol {}

    private final ProtocolHost host;
    private final JobAccess access;
    private final Programs programs;
    private final List<Job> running = new CopyOnWriteArrayList<>();
    private final List<Subscription> memberships = new CopyOnWriteArrayList<>();
    private final Topic topic;
    private volatile boolean closed;

    private Jobs(Peer peer, ProtocolHost host, JobAccess access, Programs programs) {
        this.access = access;
        this.host = host;
        this.programs = programs;
        topic = Gossip.on(peer).topic(access.topic());
        // A call for workers has no value after its jobs have ended.
        InternalHost.of(ProtocolHost.of(peer)).linger().remove(topic);
    }

    /** Returns the jobs of a peer, which only the volunteers with the same access can see. Programs run in child processes. */
    public static Jobs on(Peer peer, JobAccess access) {
        return on(peer, access, Programs.IN_PROCESSES);
    }

    /**
     * Returns the jobs of a peer, with another runtime for programs. If the peer already has an instance, that one is
     * returned unchanged.
     *
     * @throws IllegalArgumentException if that instance has another access
     */
    public static Jobs on(Peer peer, JobAccess access, Programs programs) {
        ProtocolHost host = ProtocolHost.of(peer);
        Optional<Registration> present = host.findProtocol(Registration.class);
        if (present.isPresent()) {
            if (!present.get().jobs().access.isSame(access)) {
                throw new IllegalArgumentException(
                        "this peer's jobs have another access; close them first, or use a second peer");
            }
            return present.get().jobs();
        }
        Jobs made = new Jobs(peer, host, access, programs);
        InternalHost.of(host).inFlight().ignore(access.protocol());
        made.memberships.add(peer.handle(access.protocol(), made::serve));
        made.memberships.add(host.add(new Registration(made)));
        host.spawn("calls for helpers", made::announce);
        return made;
    }

    /**
     * Starts a job on this machine and on all volunteers that join. It validates the program and returns without
     * waiting for results.
     *
     * @param program a WebAssembly module for {@code wasm32-wasi} that reads one input from stdin and writes its result
     *     to stdout
     * @throws dev.starling.compute.ProgramRefused with the reason
     */
    public Job submit(byte[] program, JobUnits units, JobOptions options) {
        Job job = prepare(program, units, options);
        job.begin();
        return job;
    }

    /** Creates a job without starting it, so that state from before a restart can be restored first. */
    public Job prepare(byte[] program, JobUnits units, JobOptions options) {
        Job job = new Job(host, programs, program, units, options);
        running.add(job);
        return job;
    }

    /** Assigns a volunteer to the job with the fewest volunteers. */
    private void serve(Stream stream) {
        if (!access.authenticate(host, stream, /* asSubmitter= */ true)) {
            return;
        }
        running.removeIf(Job::isOver);
        running.stream()
                .filter(Job::hasBegun)
                .min(Comparator.comparingInt(Job::helpersHere))
                .ifPresent(job -> job.serve(stream));
    }

    /** Announces the jobs periodically, for volunteers that are not connected to this peer. */
    private void announce() {
        try {
            while (!closed) {
                running.removeIf(Job::isOver);
                if (!running.isEmpty()) {
                    topic.tryPublish("work".getBytes(StandardCharsets.UTF_8));
                }
                host.pending().await(ANNOUNCE_INTERVAL);
            }
        } catch (PeerException over) {
            // The peer is closed.
        }
    }

    /** Ends all jobs, whether or not they are complete. */
    @Override
    public void close() {
        closed = true;
        running.forEach(Job::close);
        running.clear();
        memberships.forEach(Subscription::close);
        topic.close();
    }
}
