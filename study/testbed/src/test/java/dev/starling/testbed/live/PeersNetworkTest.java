package dev.starling.testbed.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.Topology;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What is asked of a testbed that is up. */
@Timeout(60)
class PeersNetworkTest {
    private static void with(MainJob.Transport transport, BiConsumer<SimulatedWorld, SimulatedRun> test) {
        try (SimulatedRun testbed = SimulatedRun.of(
                new PeersProtocol(transport, Topology.EVERYBODY, Duration.ofSeconds(3), /* banks= */ true), 6, 3)) {
            assertThat(testbed.overview().summary().linksMissing()).isZero();
            test.accept(testbed.world(), testbed);
        }
    }

    private static Answer obey(SimulatedRun testbed, String line) {
        return testbed.obey(line);
    }

    @ParameterizedTest
    @EnumSource(MainJob.Transport.class)
    void a_cut_stops_pings_and_healing_lets_them_pass(MainJob.Transport transport) {
        with(transport, (world, testbed) -> {
            assertThat(obey(testbed, "ping 0 1").fields()).containsEntry("answered", true);
            assertThat(obey(testbed, "partition 0 | 1-5").ok()).isTrue();
            assertThat(testbed.overview().cut()).containsExactly("partition 0 | 1-5");
            assertThat(obey(testbed, "ping 0 1").fields()).containsEntry("answered", false);
            assertThat(obey(testbed, "ping 1 2").fields()).containsEntry("answered", true);
            assertThat(obey(testbed, "publish 1 without you").fields()).containsEntry("received", 4);
            assertThat(obey(testbed, "heal").ok()).isTrue();
            testbed.idle(Duration.ofSeconds(5));
            assertThat(obey(testbed, "ping 0 1").fields()).containsEntry("answered", true);
            assertThat(testbed.overview().cut()).isEmpty();
        });
    }

    @Test
    void the_log_tells_what_people_ask_for_and_not_how_a_page_slows_time() {
        with(MainJob.Transport.UDP, (world, testbed) -> {
            CompletableFuture<Answer> paced = testbed.run().setSpeed("0.1");
            testbed.run().drive(paced::isDone);
            assertThat(testbed.overview().clock().speed()).isEqualTo(0.1);
            CompletableFuture<Answer> asked = testbed.run().now("speed 2");
            testbed.run().drive(asked::isDone);
            assertThat(testbed.run().log().since(0, 100_000).observations().stream()
                            .filter(Observation.Obeyed.class::isInstance)
                            .map(each -> ((Observation.Obeyed) each).command()))
                    .containsExactly("speed 2");
        });
    }

    @Test
    void what_is_asked_for_now_does_not_wait_for_a_message_that_cannot_arrive() {
        with(MainJob.Transport.UDP, (world, testbed) -> {
            obey(testbed, "partition 0-2 | 3-5");
            CompletableFuture<Answer> published = testbed.run().now("publish 0 for everybody");
            CompletableFuture<Answer> healed = testbed.run().now("heal");
            testbed.run().drive(() -> published.isDone() && healed.isDone());
            // Its own half are two others.
            assertThat((int) published.join().fields().get("received")).isGreaterThan(2);
            testbed.idle(Duration.ofSeconds(5));
            assertThat(testbed.overview().summary().delivered()).isEqualTo(5);
        });
    }

    @Test
    void who_gives_up_a_command_waits_no_longer_and_the_next_one_begins() {
        with(MainJob.Transport.UDP, (world, testbed) -> {
            obey(testbed, "partition 0-2 | 3-5");
            CompletableFuture<Answer> published = testbed.run().submit("publish 0 for everybody");
            CompletableFuture<Answer> ping = testbed.run().submit("ping 0 1");
            Duration before = world.elapsed();
            testbed.turn(3);
            assertThat(ping).isNotDone();
            assertThat(testbed.await(testbed.run().giveUp("publish 0 for everybody"))
                            .ok())
                    .isTrue();
            testbed.await(ping);
            assertThat(published.join().text())
                    .isEqualTo("stopped waiting for the command; any effects that it has continue");
            assertThat(ping.join().fields()).containsEntry("answered", true);
            assertThat(world.elapsed().minus(before)).isLessThan(Duration.ofSeconds(1));
            assertThat(testbed.await(testbed.run().giveUp("publish 0 for everybody"))
                            .text())
                    .isEqualTo("this command is not in progress: publish 0 for everybody");
            obey(testbed, "heal");
            testbed.idle(Duration.ofSeconds(5));
            assertThat(testbed.overview().summary().delivered())
                    .as("it still arrives")
                    .isEqualTo(5);
        });
    }

    @Test
    void a_topology_is_not_made_of_cuts() {
        with(MainJob.Transport.UDP, (world, testbed) -> {
            obey(testbed, "topology ring");
            testbed.idle(Duration.ofSeconds(2));
            assertThat(testbed.overview().cut()).isEmpty();
            assertThat(testbed.overview().links()).hasSize(6);
            assertThat(testbed.overview().conditions().topology()).isEqualTo("ring");
            obey(testbed, "heal");
            testbed.idle(Duration.ofSeconds(3));
            assertThat(testbed.overview().links()).hasSize(6);
        });
    }

    @ParameterizedTest
    @EnumSource(MainJob.Transport.class)
    @Tag("slow")
    void after_a_long_partition_all_links_and_all_channels_are_back(MainJob.Transport transport) {
        with(transport, (world, testbed) -> {
            obey(testbed, "partition 0-2 | 3-5");
            testbed.idle(Duration.ofSeconds(25));
            assertThat(obey(testbed, "snapshot 1").fields())
                    .containsEntry("processes", 3)
                    .containsEntry("peers", 6);
            assertThat(obey(testbed, "heal").fields()).containsEntry("linksMissing", 0);
            testbed.idle(Duration.ofSeconds(2));
            assertThat(testbed.overview().links()).hasSize(15);
            assertThat(obey(testbed, "snapshot 1").fields())
                    .containsEntry("processes", 6)
                    .containsEntry("channels", 30)
                    .containsEntry("conserved", true)
                    .containsEntry("consistent", true);
        });
    }

    @Test
    void links_that_are_missing_are_said_and_made_again() {
        ObservationLog log = new ObservationLog(1_000);
        MainJob.Settings settings = new MainJob.Settings(
                MainJob.Transport.TCP,
                4,
                Topology.parse("full"),
                "0.0.0.0",
                3,
                Duration.ofSeconds(3),
                /* banks= */ true);
        try (SimulatedWorld world = SimulatedWorld.seeded(3);
                MainJob job = MainJob.of(world, settings, Progress.NONE, log)) {
            // As when a laptop sleeps while the testbed starts.
            world.loss(1);
            assertThat(job.start()).isFalse();
            assertThat(job.summary().linksMissing()).isEqualTo(6);
            assertThat(job.summary().ok()).isFalse();
            world.loss(0);
            world.sleep(Duration.ofSeconds(30));
            assertThat(job.mend()).isZero();
            assertThat(job.links()).hasSize(6);
            assertThat(job.summary().linksMissing()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(MainJob.Transport.class)
    void every_message_that_arrives_was_seen_to_leave(MainJob.Transport transport) {
        with(transport, (world, testbed) -> {
            obey(testbed, "publish 0 hello");
            List<Observation> seen = testbed.run().log().since(0, 100_000).observations();
            assertThat(seen).hasAtLeastOneElementOfType(Observation.Sent.class);
            long delivered = seen.stream()
                    .filter(Observation.Delivered.class::isInstance)
                    .count();
            assertThat(delivered).isEqualTo(5);
            assertThat(seen).filteredOn(Observation.LinkUp.class::isInstance).hasSizeGreaterThanOrEqualTo(15);
        });
    }

    @Test
    void a_shape_is_taken_on() {
        with(MainJob.Transport.TCP, (world, testbed) -> {
            assertThat(testbed.overview().links()).hasSize(15);
            obey(testbed, "topology ring");
            testbed.idle(Duration.ofSeconds(1));
            assertThat(testbed.overview().links()).hasSize(6);
            obey(testbed, "topology full");
            testbed.idle(Duration.ofSeconds(1));
            assertThat(testbed.overview().links()).hasSize(15);
        });
    }

    @Test
    void what_makes_no_sense_is_refused_and_changes_nothing() {
        with(MainJob.Transport.TCP, (world, testbed) -> {
            assertThat(obey(testbed, "kill 99").text()).contains("there is no peer 99");
            assertThat(obey(testbed, "cut 0 99").text()).contains("there is no peer 99");
            assertThat(obey(testbed, "partition 0-99").text()).contains("there is no peer 6");
            assertThat(testbed.run().submit("dance").join().text()).contains("there is no command");
            assertThat(testbed.overview().cut()).isEmpty();
        });
    }

    @Test
    void time_stands_still_while_paused_and_steps_as_told() {
        with(MainJob.Transport.TCP, (world, testbed) -> {
            testbed.run().submit("pause");
            testbed.turn(5);
            Duration before = world.elapsed();
            testbed.turn(5);
            assertThat(world.elapsed()).isEqualTo(before);
            testbed.run().submit("step 70ms");
            testbed.turn(5);
            assertThat(world.elapsed()).isEqualTo(before.plusMillis(70));
            assertThat(testbed.overview().clock().paused()).isTrue();
            CompletableFuture<Answer> ping = testbed.run().submit("ping 0 1");
            testbed.turn(5);
            assertThat(ping).isNotDone();
            testbed.run().submit("resume");
            testbed.run().submit("speed max");
            testbed.turn(50);
            assertThat(ping)
                    .succeedsWithin(0, TimeUnit.SECONDS)
                    .satisfies(answer -> assertThat(answer.ok()).isTrue());
        });
    }

    @Test
    void what_waits_when_it_ends_is_answered() {
        with(MainJob.Transport.TCP, (world, testbed) -> {
            testbed.obey("pause");
            CompletableFuture<Answer> first = testbed.run().submit("ping 0 1");
            CompletableFuture<Answer> second = testbed.run().submit("ping 1 2");
            testbed.turn(3);
            assertThat(first).isNotDone();
            testbed.run().abandon();
            assertThat(List.of(first, second, testbed.run().submit("add")))
                    .allSatisfy(
                            answer -> assertThat(answer).isCompletedWithValue(Answer.refused("the testbed has ended")));
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            udp ~ full     ~ 500   ~ true  ~ needs 499 links at each peer, but an SRP peer keeps at most 254; use the topology random:3
            tcp ~ full     ~ 10000 ~ true  ~ MiB of memory for its 49995000 links
            tcp ~ random:3 ~ 1001  ~ false ~ at most 1000 peers, not 1001; add --simulated
            """)
    void a_network_that_cannot_work_is_refused_with_one_that_can(
            String transport, String topology, int peers, boolean simulated, String why) {
        Protocol protocol = PeersProtocol.forTest(MainJob.Transport.parse(transport), Topology.parse(topology), peers);

        assertThatThrownBy(new Setup(protocol, peers, 1, simulated)::requireFeasible)
                .hasMessageContaining(why);
    }

    @Test
    void only_a_small_network_is_a_full_mesh_by_default() {
        assertThat(PeersProtocol.topologyFor(32)).isEqualTo(Topology.EVERYBODY);
        assertThat(PeersProtocol.topologyFor(33)).hasToString("random:3");
    }

    @ParameterizedTest
    @CsvSource({"full", "line", "ring", "random:1", "random:3", "random:999"})
    void the_number_of_links_is_known_without_making_them(String text) {
        Topology topology = Topology.parse(text);
        for (int peers = 2; peers < 12; peers++) {
            assertThat(topology.linkCount(peers))
                    .isEqualTo(topology.edges(peers, new SplittableRandom(1)).size());
        }
    }
}
