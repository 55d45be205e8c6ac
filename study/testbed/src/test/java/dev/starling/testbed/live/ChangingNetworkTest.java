package dev.starling.testbed.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.SnapshotResult;
import dev.starling.testbed.Topology;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.web.JobSnapshots;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topologies that follow each other, and peers that come and go while something is under way. */
@Tag("large")
class ChangingNetworkTest {
    private static final int PEERS = 10;

    private SimulatedRun testbed;
    private SimulatedWorld world;
    private MainJob job;

    private void begin(MainJob.Transport transport, String topology, boolean banks) {
        testbed = SimulatedRun.of(
                new PeersProtocol(transport, Topology.parse(topology), Duration.ofSeconds(30), banks), PEERS, 3);
        world = testbed.world();
        job = testbed.peers().job();
        assertThat(job.summary().linksMissing()).isZero();
    }

    @AfterEach
    void end() {
        testbed.close();
    }

    private Answer obey(String line) {
        Answer answer = testbed.obey(line);
        assertThat(answer.ok()).as(answer.text()).isTrue();
        return answer;
    }

    private void linksAreThoseOf(String topology) {
        assertThat(job.links()).isEqualTo(Topology.parse(topology).edges(PEERS, new SplittableRandom(1)));
    }

    @ParameterizedTest
    @CsvSource({"UDP", "TCP"})
    void a_second_topology_does_not_bring_back_the_links_of_the_first(MainJob.Transport transport) {
        begin(transport, "random:4", /* banks= */ false);
        obey("topology ring");
        testbed.idle(Duration.ofMinutes(1));
        obey("topology line");
        testbed.idle(Duration.ofMinutes(1));
        linksAreThoseOf("line");
        obey("topology full");
        testbed.idle(Duration.ofSeconds(10));
        linksAreThoseOf("full");
    }

    @ParameterizedTest
    @CsvSource({"UDP", "TCP"})
    void healing_makes_no_link_that_the_topology_has_not(MainJob.Transport transport) {
        begin(transport, "ring", /* banks= */ false);
        obey("heal 0 5");
        obey("cut 1 2");
        testbed.idle(Duration.ofMinutes(1));
        obey("heal 1 2");
        testbed.idle(Duration.ofSeconds(10));
        linksAreThoseOf("ring");
    }

    @ParameterizedTest
    @CsvSource({"UDP", "TCP"})
    void a_snapshot_after_another_topology_has_everybody_and_every_token(MainJob.Transport transport) {
        begin(transport, "random:3", /* banks= */ true);
        testbed.idle(Duration.ofSeconds(2));
        obey("topology ring");
        testbed.idle(Duration.ofSeconds(2));
        obey("snapshot 0");
        SnapshotResult taken = job.summary().snapshot().orElseThrow();
        assertThat(taken.report().processes()).hasSize(PEERS);
        assertThat(taken.conserved()).isTrue();
        assertThat(taken.consistent()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"UDP", "TCP"})
    void a_message_is_for_those_who_were_there_and_live(MainJob.Transport transport) {
        begin(transport, "full", /* banks= */ false);
        obey("partition 9 | 0-8");
        Duration began = world.elapsed();
        CompletableFuture<Answer> published = testbed.run().now("publish 0 hello");
        testbed.idle(Duration.ofSeconds(2));
        obey("kill 8");
        assertThat(published).isNotDone();
        obey("kill 9");
        obey("heal");
        obey("add");
        testbed.idle(Duration.ofSeconds(1));
        assertThat(published.getNow(Answer.refused("running")).text()).isEqualTo("received by 8 of 8");
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(20));
        testbed.idle(Duration.ofSeconds(30));
        assertThat(job.summary().ok()).isTrue();
    }

    @Test
    void a_minute_after_it_has_become_a_ring_a_message_goes_round_without_repair() {
        begin(MainJob.Transport.UDP, "full", /* banks= */ false);
        obey("kill seed 1");
        obey("kill seed 2");
        obey("topology ring");
        testbed.idle(Duration.ofMinutes(1));
        Duration began = world.elapsed();
        assertThat(obey("publish 0 round").text()).isEqualTo("received by 9 of 9");
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void the_dead_have_no_links_that_count() {
        begin(MainJob.Transport.UDP, "full", /* banks= */ false);
        obey("topology ring");
        obey("kill 5");
        assertThat(job.summary().links()).isEqualTo(job.links().size()).isEqualTo(PEERS - 2);
    }

    @Test
    void a_snapshot_of_one_half_names_the_other() {
        begin(MainJob.Transport.TCP, "full", /* banks= */ true);
        obey("partition 0-7 | 8-9");
        testbed.idle(Duration.ofSeconds(1));
        testbed.obey("snapshot 0");
        JobSnapshots.Snapshot shown =
                JobSnapshots.of(testbed.peers().snapshots().getFirst());
        assertThat(shown.complete()).isFalse();
        assertThat(shown.missing()).containsExactly("peer-8 not reached", "peer-9 not reached");
    }

    @Test
    void what_is_sent_to_the_dead_is_seen_to_be_lost() {
        begin(MainJob.Transport.UDP, "full", /* banks= */ false);
        obey("kill 4");
        testbed.idle(Duration.ofSeconds(30));
        assertThat(testbed.observations())
                .filteredOn(Observation.Lost.class::isInstance)
                .map(Observation.Lost.class::cast)
                .isNotEmpty()
                .allSatisfy(lost -> {
                    assertThat(lost.sent().to()).isEqualTo(4);
                    assertThat(lost.reason()).isEqualTo("nobody there any more");
                });
    }
}
