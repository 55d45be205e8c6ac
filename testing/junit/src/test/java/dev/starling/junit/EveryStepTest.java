package dev.starling.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the examples at the end of this class through JUnit, and checks which steps have failed and what a user sees. */
@Tag("large")
final class EveryStepTest {
    /** What each run with a fault has observed. */
    private static final List<String> OUTCOMES = new CopyOnWriteArrayList<>();

    @TempDir
    private Path reports;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    /** Returns the failure's message, or an empty string if the test has passed. */
    private String run(String method, String... settings) {
        OUTCOMES.clear();
        return ExampleRuns.run(Examples.class, method, reports, printed, settings);
    }

    @Test
    void each_disk_operation_fails_alone_and_each_change_also_with_all_later_operations() {
        assertThat(run("uses_its_disk")).isEmpty();
        assertThat(OUTCOMES)
                .containsExactlyInAnyOrder("[a]", "[b]", "[c]", "[list]", "[a, b, list, c]", "[b, list, c]", "[c]");
        assertThat(printed.toString(UTF_8)).contains("8 of 8 runs passed", "all 7 faults at single steps");
    }

    @Test
    void shards_divide_the_steps_and_a_sample_says_what_it_has_left_out() {
        assertThat(run("uses_its_disk", "shard", "1/2", "seeds", "1000")).isEmpty();
        List<String> all = new ArrayList<>(OUTCOMES);
        assertThat(run("uses_its_disk", "shard", "2/2")).isEmpty();
        all.addAll(OUTCOMES);
        assertThat(all)
                .containsExactlyInAnyOrder("[a]", "[b]", "[c]", "[list]", "[a, b, list, c]", "[b, list, c]", "[c]");
        assertThat(run("uses_its_disk", "step-runs", "3", "step-seeds", "2")).isEmpty();
        assertThat(OUTCOMES).hasSize(6);
        assertThat(printed.toString(UTF_8)).contains("ONLY 6 of the 14 faults");
    }

    @Test
    void a_dial_and_each_step_of_a_stream_fail_and_a_lost_packet_only_delays_it() {
        assertThat(run("sends_a_request", "faults", "dial-failure")).isEmpty();
        assertThat(OUTCOMES)
                .as("the connect dials again")
                .containsOnlyOnce("[connected, opened, called, read, answered late]");
        assertThat(run("sends_a_request", "faults", "stream-reset")).isEmpty();
        assertThat(OUTCOMES)
                .contains(
                        "[connected, open]",
                        "[connected, opened, open]",
                        "[connected, opened, called, open]",
                        "[connected, opened, called, read, open]");
        assertThat(run("sends_a_request", "faults", "connection-reset")).isEmpty();
        assertThat(OUTCOMES).contains("[connected, opened, called]");
        assertThat(run("sends_a_request", "faults", "packet-loss")).isEmpty();
        assertThat(OUTCOMES)
                .allMatch(outcome -> outcome.contains("answered"))
                .anyMatch(outcome -> outcome.contains("late"));
    }

    @Test
    void each_cancellation_runs_after_each_step_from_its_declaration_on() {
        assertThat(run("works_in_stages")).isEmpty();
        assertThat(OUTCOMES)
                .containsExactlyInAnyOrder(
                        "[early at 1]", "[early at 2]", "[early at 3]", "[late at 2]", "[late at 3]");
    }

    @Test
    void a_failure_names_its_step_and_its_code_replays_it() {
        String report = run("truncates_its_file");
        assertThat(report).contains("the file is whole", "just before a disk operation of app on \"state\"");
        String code =
                report.replaceFirst("(?s).*-Dstarling.replay=(\\S+).*", "$1").replace("\"", "");
        assertThat(run("truncates_its_file", "replay", code)).contains("the file is whole", "had the same events");
    }

    @Test
    void a_test_fails_if_it_meets_no_fault_or_not_the_one_that_it_names() {
        assertThat(run("works_in_stages", "faults", "crash")).contains("leaves none of the faults [CANCELLATION]");
        assertThat(run("works_in_stages", "faults", "crash", "require-faults", "false"))
                .contains("No step during runWithFaults");
        assertThat(run("names_a_full_disk", "require-faults", "false")).isEmpty();
        assertThat(run("names_a_full_disk")).contains("None of 1 runs had an effect of the faults [DISK_FULL]");
    }

    @Test
    void work_after_the_period_and_a_replay_that_misses_its_step_cause_warnings() {
        assertThat(run("uses_its_disk", "faults", "DISK_ERROR")).isEmpty();
        assertThat(printed.toString(UTF_8)).doesNotContain("WARNING");
        assertThat(run("outlasts_its_period")).isEmpty();
        assertThat(run("uses_its_disk", "replay", "1,disk-error:app@0:app:disk:99"))
                .isEmpty();
        assertThat(printed.toString(UTF_8)).contains("use a longer period", "a fault whose step never occurred");
    }

    @Test
    void extra_seeds_run_until_the_named_fault_is_met() {
        assertThat(run("names_a_full_disk", "require-faults", "true", "extra-seeds", "2"))
                .contains("None of 3 runs");
        assertThat(run("names_a_full_disk", "require-faults", "true", "extra-seeds", "100", "threads", "1"))
                .isEmpty();
        assertThat(printed.toString(UTF_8)).contains("disk-full (1)");
    }

    @Test
    void a_step_that_does_not_recur_fails_the_test() {
        assertThat(run("writes_only_in_its_first_runs"))
                .contains("not deterministic", "occurred only in the run without faults");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream-reset:app@5", "crash:app@5+100:app:open:1", "dial-failure:app@5:other:dial:1"})
    void a_fault_that_does_not_fit_its_step_is_refused(String fault) {
        assertThatThrownBy(() -> Fault.parse(fault)).hasMessageContaining(fault).hasMessageContaining("a single step");
    }

    @Disabled("The enclosing class runs these.")
    static final class Examples {
        private final List<String> seen = new ArrayList<>();
        private int stage;

        private void runApp(Simulation simulation, Node.Program program) {
            simulation.seedNode().excludeFaults(FaultKind.values());
            simulation.node("app", NatKind.OPEN, program);
            simulation.runWithFaults(ofSeconds(10));
            if (!simulation.injectedFaults().isEmpty()) {
                OUTCOMES.add(seen.toString());
            }
        }

        @SimulationTest(simulateThreads = false, everyStep = true, faults = FaultKind.DISK_ERROR)
        void uses_its_disk(Simulation simulation) {
            runApp(simulation, node -> {
                for (String name : List.of("a", "b", "list", "c")) {
                    try {
                        if (name.equals("list")) {
                            try (var entries = Files.newDirectoryStream(node.folder())) {
                                assertThat(entries.iterator()).hasNext();
                            }
                        } else {
                            Files.createDirectory(node.folder().resolve(name));
                        }
                    } catch (IOException e) {
                        seen.add(name);
                    }
                }
            });
        }

        @SimulationTest(simulateThreads = false, everyStep = true)
        void sends_a_request(Simulation simulation) {
            simulation.world().latency(ofMillis(10), ofMillis(10));
            Node server = simulation.node(
                    "server",
                    NatKind.OPEN,
                    node -> open(simulation, node).handle("/echo/1", stream -> {
                        seen.add("called");
                        byte[] request = stream.readAll(10);
                        seen.add("read");
                        stream.write(request);
                    }));
            runApp(simulation, node -> {
                Peer peer = open(simulation, node);
                try {
                    var connection = peer.connect(
                            Multiaddr.parse("/ip4/" + server.host().ip() + "/udp/4001/quic-v1/p2p/" + server.peerId()),
                            ofSeconds(5));
                    seen.add("connected");
                    Stream stream = connection.open("/echo/1");
                    seen.add("opened");
                    stream.write(new byte[10]);
                    stream.closeWrite();
                    assertThat(stream.readAll(10)).hasSize(10);
                    seen.add(simulation.now().toMillis() < 200 ? "answered" : "answered late");
                } catch (PeerException e) {
                    simulation.world().sleep(ofSeconds(1));
                    peer.connections().forEach(connection -> seen.add("open"));
                }
            });
        }

        private static Peer open(Simulation simulation, Node node) {
            return simulation
                    .world()
                    .peer(node.identity(), options -> options.srp(false).listen("/ip4/0.0.0.0/udp/4001/quic-v1"));
        }

        @SimulationTest(simulateThreads = false, everyStep = true, faults = FaultKind.CANCELLATION)
        void works_in_stages(Simulation simulation) {
            runApp(simulation, node -> {
                for (String name : List.of("early", "late")) {
                    node.cancelWith(name, () -> seen.add(name + " at " + stage));
                    stage++;
                    simulation.world().sleep(ofMillis(10));
                }
                stage++;
            });
        }

        @SimulationTest(
                simulateThreads = false,
                everyStep = true,
                excludedFaults = {FaultKind.DISK_ERROR, FaultKind.DISK_FULL})
        void truncates_its_file(Simulation simulation) {
            runApp(simulation, node -> {
                Path file = node.folder().resolve("state");
                assertThat(Files.notExists(file) || Files.size(file) == 5)
                        .as("the file is whole")
                        .isTrue();
                Files.writeString(file, "whole", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            });
        }

        @SimulationTest(simulateThreads = false, everyStep = true, faults = FaultKind.KILL)
        void outlasts_its_period(Simulation simulation) {
            runApp(simulation, node -> {
                simulation.world().sleep(ofSeconds(11));
                stage++;
            });
            simulation.eventually("the work ends", ofSeconds(10), () -> stage > 0);
        }

        @SimulationTest(simulateThreads = false, seeds = 1, faults = FaultKind.DISK_FULL)
        void names_a_full_disk(Simulation simulation) {
            runApp(simulation, node -> {
                while (simulation.seed() > 3) {
                    try {
                        Files.createDirectory(node.folder().resolve("folder" + stage++));
                    } catch (IOException e) {
                        seen.add("full");
                    }
                    simulation.world().sleep(ofMillis(100));
                }
            });
        }

        @SimulationTest(simulateThreads = false, everyStep = true, faults = FaultKind.DISK_ERROR)
        void writes_only_in_its_first_runs(Simulation simulation) {
            OUTCOMES.add("run");
            runApp(simulation, node -> {
                if (OUTCOMES.size() <= 3) {
                    Files.createDirectory(node.folder().resolve("folder"));
                }
            });
        }
    }
}
