package dev.starling.programs.jobs;

import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The jobs of a peer, for which others compute. Safe to use from any thread. */
public final class Jobs implements AutoCloseable {
    /** A larger program is not sent to anybody. */
    public static final int PROGRAM_BYTES_MAX = WorkCodec.CONTENT_MAX;

    /** Which volunteers look for. */
    static final String PROTOCOL = "/starling/work/1.0.0";
    /** Where those meet who need computers and those who have them. */
    static final String TOPIC = "starling-jobs";

    private static final Duration CALL_EVERY = Duration.ofSeconds(30);

    /** By which the jobs of a peer are found again. */
    private record Mark(Jobs jobs) implements HostProtocol {}

    private final ProtocolHost host;
    private final Programs programs;
    private final List<Job> running = new CopyOnWriteArrayList<>();
    private final List<Subscription> memberships = new CopyOnWriteArrayList<>();
    private final Topic topic;
    private volatile boolean closed;

    private Jobs(Peer peer, ProtocolHost host, Programs programs) {
        this.host = host;
        this.programs = programs;
        topic = Gossip.on(peer).topic(TOPIC);
    }

    /** The jobs of this peer, whose programs run in processes of their own. */
    public static Jobs on(Peer peer) {
        return on(peer, Programs.IN_PROCESSES);
    }

    /** With something else to run them; where there are jobs already, with what those have. */
    public static Jobs on(Peer peer, Programs programs) {
        ProtocolHost host = ProtocolHost.of(peer);
        Optional<Mark> present = host.joined(Mark.class);
        if (present.isPresent()) {
            return present.get().jobs();
        }
        Jobs made = new Jobs(peer, host, programs);
        made.memberships.add(peer.handle(PROTOCOL, made::serve));
        made.memberships.add(host.add(new Mark(made)));
        host.apart("calls for helpers", made::call);
        return made;
    }

    /**
     * Computes it, here and with all who help.
     *
     * @param program WebAssembly for {@code wasm32-wasi}: reads one input on stdin and writes its result to stdout
     * @throws dev.starling.compute.ProgramRefused with the reason
     */
    public Job submit(byte[] program, JobUnits units, JobOptions options) {
        Job job = prepare(program, units, options);
        job.begin();
        return job;
    }

    /** The same, not begun: for one that goes on after a restart. */
    public Job prepare(byte[] program, JobUnits units, JobOptions options) {
        Job job = new Job(host, programs, program, units, options);
        running.add(job);
        return job;
    }

    /** Whoever comes helps the job with the fewest others. */
    private void serve(Stream stream) {
        running.removeIf(Job::isOver);
        running.stream()
                .filter(Job::hasBegun)
                .min(Comparator.comparingInt(Job::helpersHere))
                .ifPresent(job -> job.serve(stream));
    }

    /** Volunteers who have no connection with this peer learn of it here. */
    private void call() {
        try {
            while (!closed) {
                running.removeIf(Job::isOver);
                if (!running.isEmpty()) {
                    topic.publish("work");
                }
                host.pending().await(CALL_EVERY);
            }
        } catch (PeerException over) {
            // The peer is closed.
        }
    }

    /** Ends all jobs, done or not. */
    @Override
    public void close() {
        closed = true;
        running.forEach(Job::close);
        running.clear();
        memberships.forEach(Subscription::close);
        topic.close();
    }
}
