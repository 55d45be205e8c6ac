package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.run.Run.Event.StepEnded;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Verdict;
import dev.starling.testing.Tier;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The lessons on demonstrations show what their captions say. */
@Tag("large")
class DemoLessonsTest {
    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.count(1, 10));
    }

    /** Runs a bundled lesson, and requires that it passes and that its captions are complete. */
    private static List<StepEnded> lesson(String name, long seed) {
        Scenario scenario = ScenarioLibrary.named(name).orElseThrow();
        assertThat(scenario.steps()).allSatisfy(event -> {
            assertThat(List.of(event.captions().press(), event.captions().see()))
                    .doesNotContain("");
            assertThat(event.check()).doesNotEndWith(event.line());
            assertThat(event.captions().say()).as("a request for a prediction").endsWith("?");
            assertThat(event.expect()).isNotEmpty();
        });
        List<StepEnded> steps;
        try (SimulatedRun played =
                SimulatedRun.play(scenario.withSetup(scenario.setup().withSeed(seed)))) {
            assertThat(played.run().script().checks())
                    .hasSameSizeAs(scenario.steps())
                    .allMatch(check -> check.verdict().held());
            steps = played.steps();
        }
        assertThat(steps)
                .allSatisfy(step -> assertThat(
                                step.captions().say() + step.captions().see())
                        .doesNotContain("{"));
        assertThat(steps)
                .allSatisfy(step -> assertThat(report(step))
                        .doesNotContain(" s  " + step.answer().text()));
        return steps;
    }

    private static Object field(StepEnded step, String name) {
        return step.answer().fields().get(name);
    }

    private static long number(StepEnded step, String name) {
        return ((Number) field(step, name)).longValue();
    }

    private static String report(StepEnded step) {
        return String.join("\n", step.answer().details());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void cone_nats_keep_the_port_that_stun_reveals_and_symmetric_nats_need_the_relay(long seed) {
        List<StepEnded> steps = lesson("lesson-nat", seed);
        assertThat(report(steps.get(0))).contains("Alice's check to", "has no route", "The table is empty");
        assertThat(report(steps.get(2))).contains("The forwarded address list");
        assertThat(report(steps.get(3))).contains("dropped by Bob's router").doesNotContain("(Alice)");
        assertThat(field(steps.get(3), "aliceEntry")).isEqualTo(field(steps.get(1), "alicePublic"));
        assertThat(report(steps.get(4))).contains("(Alice)", "(Bob)").doesNotContain("reaches the server");

        assertThat(field(steps.get(6), "aliceEntry")).isNotIn("none", field(steps.get(5), "alicePublic"));
        assertThat(field(steps.get(6), "bobEntry")).isNotIn("none", field(steps.get(5), "bobPublic"));
        assertThat(report(steps.get(8))).contains("dropped by Bob's router", "The forwarded message");
    }

    @Test
    void a_lookup_follows_referrals_and_passes_over_crashed_peers() {
        List<StepEnded> steps = lesson("lesson-kademlia", 1);
        assertThat(number(steps.get(1), "contacts")).isLessThan(47 / 2);
        StepEnded before = steps.get(2);
        assertThat(number(before, "hops")).isGreaterThanOrEqualTo(3);
        assertThat(number(before, "requests")).isLessThan(10);
        assertThat(number(before, "unanswered")).isZero();
        assertThat(report(before))
                .containsPattern(" " + field(before, "nearest") + " +[01]{16} +\\d+ +peer \\d+ +responded");

        assertThat(number(steps.get(3), "stale")).isGreaterThan(1);
        StepEnded after = steps.get(4);
        assertThat(number(after, "unanswered")).isGreaterThan(1);
        assertThat(Double.parseDouble((String) field(after, "seconds")))
                .isGreaterThan(2 * Double.parseDouble((String) field(before, "seconds")));
        assertThat(number(steps.get(5), "correct")).isGreaterThanOrEqualTo(30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bob_gets_the_message_from_a_peer_that_never_met_alice(long seed) {
        List<StepEnded> steps = lesson("lesson-offline", seed);
        assertThat(report(steps.get(0))).containsPattern("Peer 1 +no +online +…[0-9a-f]{12}");
        assertThat(field(steps.get(3), "bobSupplier")).isIn("Peer 7", "Peer 8", "Peer 9", "Peer 10");
        assertThat(report(steps.get(3))).contains("compare summaries", "decrypts “Meet at noon”");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void a_query_loses_one_ttl_per_hop_and_its_hit_follows_the_first_copies_back(long seed) {
        List<StepEnded> steps = lesson("lesson-gnutella", seed);
        assertThat(report(steps.get(0))).contains("TTL of 3, and is new to peers 1 and 2.");
        assertThat(report(steps.get(1)))
                .contains("TTL of 2, and is new to peers 3, 4 and 5.", "dropped by peers 1, 2 and 4.");
        assertThat(report(steps.get(2))).contains("TTL of 1, and is new to peers 6, 7 and 8.");
        assertThat(report(steps.get(3)))
                .containsPattern("(?s) 1 +peer 0 .* 4 +peer 1 .* 7 +peer 4 ")
                .contains("192.0.2.107:6346")
                .doesNotContain("The Query arrives");
        assertThat(report(steps.get(6))).contains("The QueryHit from peer 7 is lost at peer 4.");

        StepEnded detour =
                run("gnutella", "query 3; crash 4; finish; push; finish").getLast();
        assertThat(field(detour, "hitPath")).isEqualTo("7 → 5 → 2 → 0");
        assertThat(field(detour, "pushPath")).isEqualTo("0 → 2 → 5 → 7");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void push_wastes_copies_at_the_end_and_pull_wastes_requests_at_the_start(long seed) {
        List<StepEnded> steps = lesson("lesson-gossip", seed);
        assertThat(2 * number(steps.get(0), "duplicates")).isLessThan(number(steps.get(0), "copies"));
        assertThat(number(steps.get(1), "rounds")).isGreaterThan(number(steps.get(0), "rounds") + 1);
        assertThat(number(steps.get(1), "duplicates")).isEqualTo(number(steps.get(1), "copies") - 31);
        assertThat(number(steps.get(2), "requests"))
                .isEqualTo(32 * number(steps.get(2), "rounds"))
                .isGreaterThan(2 * number(steps.get(2), "copies"));
        // A share that shrinks by the factor e needs about ln 1000 = 6.9 rounds, and one that is squared log2 log2 1000
        // = 3.3.
        assertThat((double) field(steps.get(4), "pushSecondHalf")).isBetween(6.0, 9.0);
        assertThat((double) field(steps.get(4), "pullSecondHalf")).isBetween(2.5, 4.0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void the_repair_of_a_tree_takes_as_long_as_its_timers_prescribe(long seed) {
        List<StepEnded> steps = lesson("lesson-tree", seed);
        assertThat(steps.get(0).answer().details())
                .filteredOn(line -> line.contains("new parent") || line.contains("as the root"))
                .isNotEmpty()
                .allMatch(line -> line.strip().startsWith("0."));
        long noticed = number(steps.get(3), "firstChangeSeconds");
        assertThat(noticed).as("the max age of 20 s, less a hello's age").isBetween(14L, 20L);
        assertThat(number(steps.get(3), "lastChangeSeconds")).isBetween(noticed + 30, 50L);
        assertThat(number(steps.get(3), "lastChangeSeconds"))
                .as("the explanation accounts for every second")
                .isEqualTo(number(steps.get(3), "lastParentSeconds") + 30);

        long rapidlyNoticed = number(steps.get(5), "firstChangeSeconds");
        assertThat(rapidlyNoticed).as("three hellos").isBetween(4L, 6L);
        assertThat(number(steps.get(5), "lastChangeSeconds")).isBetween(rapidlyNoticed, rapidlyNoticed + 1);
        assertThat(number(
                        run("tree", "start rstp; settle; crash 1; broadcast 0").getLast(), "reached"))
                .isEqualTo(3);
        assertThat(field(run("tree", "settle; crash 1; crash 2; settle").getLast(), "root"))
                .isEqualTo("peers 0 and 3");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void a_removed_members_late_change_is_hidden_when_the_partition_ends(long seed) {
        List<StepEnded> steps = lesson("lesson-space", seed);

        assertThat(report(steps.get(2)))
                .contains("Bob learns of the removal of Dave.")
                .doesNotContain("Carol learns");
        assertThat(report(steps.get(4)))
                .contains("Carol learns of the removal of Dave.", "Carol hides “beer”.")
                .doesNotContain("Alice now has “beer”", "Dave now has “cake”");
        assertThat(run("space", "remove dave; write dave x", "remove dave", "restore bob", "heal"))
                .allMatch(step -> !step.answer().ok());
    }

    private static List<StepEnded> run(String demo, String... lines) {
        String events = Stream.of(lines).map(line -> "- do: " + line + "\n").collect(Collectors.joining());
        try (SimulatedRun played =
                SimulatedRun.play(ScenarioFile.parse("name: test\ndemo: " + demo + "\nevent:\n" + events))) {
            return played.steps();
        }
    }

    @Test
    void the_outcome_follows_from_the_commands_and_not_from_the_lesson() {
        StepEnded relayOffered = run("nat", "turn; signal; punch; send hi").getLast();
        assertThat(field(relayOffered, "path")).isEqualTo("direct");

        StepEnded noOverlap = run("offline", "leave bob; publish 2h hi; leave alice; leave 1-6; join 7-10; join bob")
                .getLast();
        assertThat(number(noOverlap, "bobRead")).isZero();
    }

    @Test
    void an_impossible_command_is_refused_with_the_next_step_and_fails_its_check() {
        assertThat(run("nat", "send hi", "punch", "signal"))
                .map(step -> new Verdict(step.unmet().isEmpty(), step.answer().text()))
                .containsExactly(
                        new Verdict(false, "the peers are not connected; run stun, signal and punch first"),
                        new Verdict(
                                false, "the peers do not have each other's addresses yet; run stun and signal first"),
                        new Verdict(false, "the peers do not know their public addresses yet; run stun or turn first"));
        assertThat(run("offline", "join bob", "leave 9-11", "wait 2h", "publish 0s x", "leave alice; publish 1h x"))
                .allMatch(step -> !step.answer().ok());
        assertThat(run("gnutella", "hop", "finish", "push", "query 0", "query 8", "crash 11"))
                .allMatch(step -> !step.answer().ok());
        assertThat(run("gossip", "spread 0", "spread 101%", "spread 100%; spread 100%"))
                .allMatch(step -> !step.answer().ok());
        assertThat(run("tree", "broadcast 11", "crash 3; broadcast 3", "crash 3"))
                .allMatch(step -> !step.answer().ok());
    }

    @Test
    void an_invalid_file_is_rejected_before_anything_runs() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScenarioFile.parse("name: x\ndemo: chord"))
                .withMessageContaining("choose one of nat, kademlia, offline, gnutella, gossip, tree, space");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScenarioFile.parse("name: x\ndemo: nat\nevent: [{do: stun; lookup 0 x}]"))
                .withMessageContainingAll("\"lookup 0 x\"", "punch [alice|bob]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScenarioFile.parse("name: x\ndemo: nat\npeers: 3"))
                .withMessageContaining("there is no key \"peers\"");
    }
}
