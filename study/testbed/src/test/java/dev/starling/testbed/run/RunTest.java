package dev.starling.testbed.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.ScenarioFile;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a run does with every kind of protocol. */
@Timeout(120)
class RunTest {
    private static final String PEERS_LESSON = """
            name: peers
            lesson: true
            peers: 4
            event:
              - {at: 1s, do: kill 3, say: 'Who is left?', see: 'Peer {peer} has gone.'}
              - {at: 2s, do: publish 0 hi, expect: {received: 2}, check: The others get it}
            checks: {peers: 3}
            """;

    private static final String OVERLAY_LESSON = """
            name: overlay
            lesson: true
            overlay: plumtree
            peers: 6
            rounds: 3
            event:
              - {round: 2, do: kill 3, say: 'Who is left?', see: 'Gone is {what}.'}
              - {round: 3, do: join}
            checks: {peers: 6}
            """;

    private static final String DEMO_LESSON = """
            name: demo
            demo: tree
            event:
              - {do: settle, expect: {treeLinks: 10}, say: 'Who is the root?', see: 'It is {root}.'}
              - {do: crash 4; settle}
            """;

    static Stream<Scenario> lessons() {
        return Stream.of(PEERS_LESSON, OVERLAY_LESSON, DEMO_LESSON).map(ScenarioFile::parse);
    }

    private static String lineOf(Scenario scenario, int step) {
        return scenario.steps().get(step).line();
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void a_lesson_waits_for_its_reader_and_explains_each_step_with_its_results(Scenario lesson) {
        try (SimulatedRun testbed = SimulatedRun.start(lesson)) {
            Script script = testbed.run().script();
            testbed.obey("speed max");
            testbed.turn(50);
            assertThat(script.done()).isZero();

            assertThat(testbed.obey(lineOf(lesson, 0)).ok()).isTrue();

            assertThat(script.done()).isOne();
            assertThat(script.hasDeparted()).isFalse();
            assertThat(script.captionsOf(0).see())
                    .containsAnyOf("Peer 3 has gone.", "Gone is peer 3.", "It is peer 0.");
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void after_an_experiment_no_command_counts_as_a_step_of_the_lesson(Scenario lesson) {
        try (SimulatedRun testbed = SimulatedRun.start(lesson)) {
            testbed.obey("speed max");
            testbed.obey(lineOf(lesson, 1));
            testbed.obey(lineOf(lesson, 0));

            assertThat(testbed.run().script().hasDeparted()).isTrue();
            assertThat(testbed.run().script().done()).isZero();
        }
    }

    @Test
    void a_pause_is_a_step_of_a_lesson_whether_the_reader_runs_it_or_skips_it() {
        Scenario lesson = ScenarioFile.parse(
                "{name: pause, lesson: true, world: simulated, peers: 2, event: [{at: 1s, do: pause}]}");
        try (SimulatedRun read = SimulatedRun.start(lesson);
                SimulatedRun skipped = SimulatedRun.start(lesson)) {
            read.obey("speed 2");
            read.obey("pause");
            skipped.run().skip(1);

            assertThat(List.of(read.run(), skipped.run())).allSatisfy(run -> {
                assertThat(run.script().done()).isOne();
                assertThat(run.script().hasDeparted()).isFalse();
                assertThat(run.pace().paused()).isTrue();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void a_lesson_continues_after_skipped_steps(Scenario lesson) {
        try (SimulatedRun testbed = SimulatedRun.start(lesson)) {
            testbed.run().skip(1);
            testbed.obey("speed max");
            testbed.turn(50);
            assertThat(testbed.run().script().done()).isOne();

            testbed.obey(lineOf(lesson, 1));

            assertThat(testbed.run().script().done()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void going_back_repeats_the_steps_at_the_moments_at_which_the_reader_ran_them(Scenario lesson) {
        try (SimulatedRun read = SimulatedRun.start(lesson)) {
            read.obey("speed max");
            read.turn(70);
            read.obey(lineOf(lesson, 0));
            read.turn(30);
            read.obey(lineOf(lesson, 1));

            try (SimulatedRun again = SimulatedRun.start(read.run().script().asRead())) {
                again.run().skip(2);

                assertThat(read.run().commands())
                        .startsWith(again.run().commands().toArray(Run.Moment[]::new));
                assertThat(again.steps())
                        .map(Run.Event.StepEnded::answer)
                        .isEqualTo(read.steps().stream()
                                .map(Run.Event.StepEnded::answer)
                                .toList());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void a_script_ends_in_the_same_state_at_any_speed_and_with_a_page(Scenario lesson) {
        Scenario script = new Scenario("s", "", lesson.setup(), Scenario.Mode.SCRIPT, lesson.steps(), lesson.goal());
        try (SimulatedRun fast = SimulatedRun.play(script);
                SimulatedRun watched = SimulatedRun.start(script)) {
            watched.run().watch();
            var _ = watched.run().setSpeed("37");
            watched.run().drive(watched.run().script()::isOver);

            assertThat(fast.run().script().held())
                    .as("%s", fast.run().script().checks())
                    .isTrue();
            assertThat(watched.run().commands()).isEqualTo(fast.run().commands());
            assertThat(watched.run().traceHash()).isEqualTo(fast.run().traceHash());
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void a_shared_recording_replays_to_the_state_in_which_it_was_saved(Scenario lesson) {
        try (SimulatedRun original = SimulatedRun.start(lesson)) {
            original.run().watch();
            original.obey("speed 23");
            Answer first = original.obey(lineOf(lesson, 0));
            Answer last = original.obey(lineOf(lesson, 1));
            original.turn(2);
            List<String> recording = Recording.of(original.run()).lines().toList();

            try (SimulatedRun replay = SimulatedRun.play(Recording.parse(recording))) {
                assertThat(replay.run().script().held()).isTrue();
                assertThat(replay.run().pace().paused()).isTrue();
                assertThat(replay.steps()).map(Run.Event.StepEnded::answer).containsSubsequence(first, last);
                assertThat(Recording.of(replay.run()).lines()).containsExactlyElementsOf(recording);
            }
            List<String> shortened = recording.stream()
                    .filter(line -> !line.contains(lineOf(lesson, 1)))
                    .toList();
            try (SimulatedRun other = SimulatedRun.play(Recording.parse(shortened))) {
                assertThat(other.run().script().held()).isFalse();
            }
        }
    }

    @Test
    void a_replay_whose_peers_are_ready_late_keeps_the_intervals_of_its_commands() {
        Scenario replay = Recording.parse(List.of(
                Recording.head(ScenarioFile.parse(PEERS_LESSON).setup()),
                "{\"atNs\":1,\"do\":\"ping 0 3\"}",
                "{\"atNs\":2000000001,\"do\":\"kill 3\"}"));
        try (SimulatedRun played = SimulatedRun.play(replay)) {
            List<Run.Moment> commands = played.run().commands();

            assertThat(commands.getLast().at().minus(commands.getFirst().at())).hasSeconds(2);
        }
    }

    @Test
    void the_explanation_of_an_overlays_step_follows_the_round_that_shows_it() {
        try (SimulatedRun played = SimulatedRun.play(ScenarioFile.parse(OVERLAY_LESSON))) {
            assertThat(played.events())
                    .map(event -> event.getClass().getSimpleName())
                    .containsExactly(
                            "Started",
                            "RoundEnded",
                            "Said",
                            "StepEnded",
                            "RoundEnded",
                            "Said",
                            "StepEnded",
                            "RoundEnded");
        }
    }

    @Test
    void a_listener_can_end_a_run_while_it_starts() {
        Setup setup = new Setup(
                PeersProtocol.forTest(MainJob.Transport.TCP, Topology.EVERYBODY, 8), 8, 1, /* simulated= */ true);
        AtomicBoolean linking = new AtomicBoolean();
        Run.Listener impatient = new Run.Listener() {
            @Override
            public void at(String step, int done, int of) {
                linking.set(step.equals("linking"));
            }

            @Override
            public boolean wantsEnd() {
                return linking.get();
            }
        };
        try (SimulatedWorld world = setup.simulatedWorld();
                Run run = new Run(Scenario.test(setup), world, new ObservationLog(0), List.of(), impatient)) {
            assertThat(run.start()).isFalse();
            assertThat(run.stage()).isEqualTo(new Run.Stage("linking", 0, 28));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            speed 0   ~ the speed must be more than 0
            speed     ~ the speed must be more than 0
            step      ~ needs a time such as 100ms
            step 5    ~ has no unit
            pause now ~ pause takes no arguments
            """)
    void an_invalid_time_command_is_explained(String line, String why) {
        Setup setup = ScenarioFile.parse(PEERS_LESSON).setup();

        assertThatThrownBy(() -> setup.normalize(line)).hasMessageContaining(why);
    }
}
