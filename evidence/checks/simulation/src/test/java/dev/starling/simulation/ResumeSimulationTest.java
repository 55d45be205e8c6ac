package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStreams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("large")
class ResumeSimulationTest {
    private static final String PROTOCOL = "/session/1.0.0";

    private final List<Side> sides = new ArrayList<>();
    private boolean talking = true;
    private boolean finishing;

    @SimulationTest(
            seeds = 3,
            excludedFaults = {FaultKind.CRASH, FaultKind.CRASH_DURING_WRITE, FaultKind.KILL})
    void no_byte_is_lost_or_repeated_and_no_stream_fails_while_both_processes_run(Simulation simulation) {
        Variety variety = new Variety(simulation);
        start(simulation, variety, /* bulk= */ true, /* mayFail= */ false);
        simulation.world().at(simulation.now().plusSeconds(20), () -> {
            if (simulation.seed() % 2 == 0) {
                simulation.seedNode().crash(ofSeconds(5));
            }
        });
        variety.runWithFaults(ofMinutes(1));
        finishing = true;
        simulation.eventually(
                "both sides have read everything",
                ofSeconds(90),
                () -> sides.stream().allMatch(side -> side.finished));
        assertThat(sides.get(0).read).isEqualTo(sides.get(1).written);
        assertThat(sides.get(1).read).isEqualTo(sides.get(0).written);
        simulation.eventually(
                "both streams have ended",
                ofSeconds(10),
                () -> sides.stream().allMatch(side -> side.stream.state() == ResumableStream.State.ENDED));
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 2, regressions = "26350759,kill:client@5221+3634,one-way-partition:server/seed@11022+1500")
    void a_stream_whose_other_side_has_crashed_fails_and_never_ends_cleanly(Simulation simulation) {
        start(simulation, Variety.none(simulation), /* bulk= */ false, /* mayFail= */ true);
        simulation.runWithFaults(ofSeconds(45));
        finishing = true;
        simulation.eventually(
                "the client has no stream left",
                ofSeconds(90),
                () -> sides.stream()
                        .noneMatch(side ->
                                side.node.name().equals("client") && side.isAlive() && !side.finished && !side.failed));
        // The server waits an hour for the streams of a crashed client.
        Baseline.check(
                simulation,
                () -> {},
                List.of(
                        Baseline.CLAIMS,
                        "resumable.",
                        "internal.host.flow.",
                        "internal.host.serving.InFlight",
                        "internal.host.libp2p.StreamHandlerRunner"));
    }

    @SimulationTest(seeds = 4, faults = FaultKind.CLOCK_JUMP, regressions = "20270101057,none")
    void a_stream_resumes_within_three_seconds_after_an_outage(Simulation simulation) {
        assertResumes(simulation, ofSeconds(3), node -> {
            Duration length = randomLength(node);
            node.host().disconnect(length);
            simulation.world().run(length);
        });
    }

    @SimulationTest(
            seeds = 3,
            faults = FaultKind.CLOCK_JUMP,
            regressions = {"1000062,none", "126887399,none"})
    void a_stream_resumes_within_three_seconds_after_a_suspension(Simulation simulation) {
        assertResumes(simulation, ofSeconds(3), node -> {
            Duration length = randomLength(node);
            node.host().suspend(length);
            simulation.world().run(length);
        });
    }

    @SimulationTest(seeds = 3, faults = FaultKind.CLOCK_JUMP)
    void a_stream_resumes_within_three_seconds_after_a_sleep_in_which_the_monotonic_clock_runs_as_on_windows(
            Simulation simulation) {
        assertResumes(simulation, ofSeconds(3), node -> {
            Duration length = randomLength(node);
            node.host().disconnect(length);
            node.host().pause(length);
            simulation.world().run(length);
        });
    }

    @SimulationTest(seeds = 3, faults = FaultKind.CLOCK_JUMP)
    void a_stream_resumes_within_three_seconds_after_a_restart_of_the_seed(Simulation simulation) {
        assertResumes(simulation, ofSeconds(3), node -> {
            Duration length = randomLength(node);
            if (node.random().nextBoolean()) {
                simulation.seedNode().crash(length);
            } else {
                simulation.seedNode().kill(length);
            }
            simulation.world().run(length);
        });
    }

    @SimulationTest(seeds = 4, faults = FaultKind.CLOCK_JUMP)
    void a_stream_resumes_within_five_seconds_after_an_address_change(Simulation simulation) {
        assertResumes(simulation, ofSeconds(5), node -> node.host().changePublicAddress());
    }

    private static Duration randomLength(Node node) {
        return ofMillis(node.random().nextLong(500, node.random().nextBoolean() ? 15_000 : 150_000));
    }

    /** Disturbs one side of an idle or a busy stream, and measures the time until new data has passed in both directions. */
    private void assertResumes(Simulation simulation, Duration limit, Consumer<Node> disturbance) {
        simulation.world().latency(ofMillis(10), ofMillis(30));
        List<Node> nodes = start(simulation, Variety.none(simulation), /* bulk= */ false, /* mayFail= */ false);
        RandomGenerator random = simulation.world().random();
        talking = random.nextBoolean();
        simulation.runWithFaults(ofMillis(random.nextLong(5_000, 20_000)));
        Node node = nodes.get(random.nextInt(2));
        simulation.log("disturbing " + node + " while the stream is " + (talking ? "busy" : "idle") + " on "
                + sides.getFirst().stream);
        disturbance.accept(node);
        simulation.log("the disturbance is over");
        talking = true;
        long first = sides.get(0).written;
        long second = sides.get(1).written;
        Duration took = simulation.eventually(
                "data passes again", ofMinutes(1), () -> sides.get(1).read > first && sides.get(0).read > second);
        simulation.log("data passed after " + took + " on " + sides.getFirst().stream);
        assertThat(took).isLessThanOrEqualTo(limit);
        finishing = true;
        Baseline.check(simulation);
    }

    private List<Node> start(Simulation simulation, Variety variety, boolean bulk, boolean mayFail) {
        Node server = simulation.node(
                "server",
                node -> ResumableStreams.on(variety.openPeer(node))
                        .handle(
                                PROTOCOL,
                                ofHours(1),
                                stream -> new Side(simulation, node, stream, bulk, mayFail).run()));
        Node client = simulation.node("client", node -> {
            Peer peer = variety.openPeer(node);
            ResumableStreams streams = ResumableStreams.on(peer);
            Operations operations = new Operations(simulation, node);
            do {
                operations.pause(ofSeconds(1));
                operations
                        .attempt("connect", ofSeconds(20), timeout -> peer.connect(server.peerId(), timeout))
                        .flatMap(connection -> operations.attempt(
                                "open",
                                ofSeconds(20),
                                timeout -> streams.open(connection, PROTOCOL, ofHours(1), timeout)))
                        .filter(ResumableStream.class::isInstance)
                        .ifPresent(stream -> new Side(simulation, node, stream, bulk, mayFail).run());
            } while (!finishing);
        });
        simulation.eventually(
                "both sides have the stream", ofSeconds(30), () -> sides.size() == 2 && sides.getFirst().read > 0);
        return List.of(server, client);
    }

    /** One side of a session. It writes a known sequence at random intervals, and checks that it reads the same one. */
    private final class Side {
        private final Simulation simulation;
        private final Node node;
        private final int start;
        private final ResumableStream stream;
        private final boolean bulk;
        private final boolean mayFail;
        private long written;
        private long read;
        private boolean finished;
        private boolean failed;

        Side(Simulation simulation, Node node, Stream stream, boolean bulk, boolean mayFail) {
            this.simulation = simulation;
            this.node = node;
            this.stream = (ResumableStream) stream;
            this.bulk = bulk;
            this.mayFail = mayFail;
            start = node.starts();
        }

        boolean isAlive() {
            return node.isRunning() && node.starts() == start;
        }

        void run() {
            sides.add(this);
            stream.onStateChange(state -> {
                node.log(state + " " + stream);
                simulation.sometimes("a stream waits", state == ResumableStream.State.WAITING);
            });
            var writer = simulation.world().<Boolean>pending();
            simulation.world().spawn("writer", () -> {
                guarded(this::write);
                writer.complete(true);
            });
            guarded(this::read);
            writer.await(ofHours(1));
        }

        private void guarded(Runnable direction) {
            try {
                direction.run();
            } catch (PeerException e) {
                node.log(e.code() + ": " + e.getMessage());
                simulation.sometimes("a stream fails", true);
                failed = true;
                assertThat(mayFail)
                        .withFailMessage("%s: %s", node, e.getMessage())
                        .isTrue();
            }
        }

        private void write() {
            while (!finishing) {
                if (talking) {
                    // Some writes exceed the initial window.
                    byte[] data = new byte
                            [node.random().nextInt(1, bulk && node.random().nextInt(150) == 0 ? 600_000 : 200)];
                    for (int index = 0; index < data.length; index++) {
                        data[index] = expected(written + index);
                    }
                    written += data.length;
                    stream.write(data);
                }
                simulation.world().sleep(ofMillis(node.random().nextLong(10, bulk ? 400 : 100)));
            }
            stream.closeWrite();
        }

        private void read() {
            for (byte[] data = stream.read(); data.length > 0; data = stream.read()) {
                for (byte value : data) {
                    if (value != expected(read++)) {
                        throw new AssertionError(node + " has read a wrong byte at offset " + (read - 1));
                    }
                }
                simulation.sometimes("a stream is relayed", stream.connection().relayed());
            }
            assertThat(finishing)
                    .withFailMessage("%s has seen a clean end that was never sent", node)
                    .isTrue();
            finished = true;
        }
    }

    private static byte expected(long offset) {
        return (byte) (offset * 0x9E3779B97F4A7C15L >>> 56);
    }
}
