package dev.starling.testbed.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.OverlayPicture.Node;
import dev.starling.testbed.overlay.OverlayPicture.Step;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What those see who look at an overlay: links, the way of a message, answers to searches. */
@Timeout(60)
class OverlaySceneTest {
    private static OverlayJob job(SimulatedWorld world, OverlayKind kind) {
        OverlayJob job = new OverlayJob(world, OverlaySettings.of(kind, 12, 5).simulated(), Progress.NONE, () -> {});
        assertThat(job.start()).isTrue();
        return job;
    }

    private static OverlayPicture after(OverlayJob job) {
        job.round();
        return job.picture();
    }

    @ParameterizedTest
    @EnumSource(names = {"GOSSIP", "PLUMTREE", "GOSSIPSUB"})
    @Tag("large")
    void a_message_comes_to_each_from_somebody_who_had_it(OverlayKind kind) {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, kind)) {
            OverlayPicture picture = after(job);
            assertThat(picture.links()).isNotEmpty();
            Walk walk = picture.walks().getFirst();
            Set<Integer> has = new HashSet<>(Set.of(walk.from()));
            for (Step step : walk.steps()) {
                assertThat(has).contains(step.from());
                assertThat(has.add(step.to())).isTrue();
            }
            assertThat(has).hasSize(12);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GNUTELLA", "NAPSTER"})
    void each_search_has_an_answer(OverlayKind kind) {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, kind)) {
            OverlayPicture picture = after(job);
            assertThat(picture.links()).isNotEmpty();
            assertThat(picture.walks())
                    .hasSize(10)
                    .allSatisfy(walk -> assertThat(walk.steps()).isNotEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GNUTELLA", "NAPSTER"})
    void newcomers_find_what_they_search(OverlayKind kind) {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, kind)) {
            job.obey(OverlayControl.parse("join 4"));
            assertThat(job.round().reached()).isEqualTo(10);
            assertThat(job.round().reached()).isEqualTo(10);
            assertThat(job.picture().walks()).anyMatch(walk -> walk.from() >= 12);
        }
    }

    @Test
    @Tag("large")
    void a_round_of_lookups_takes_as_long_as_the_slowest() {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, OverlayKind.KADEMLIA)) {
            OverlayPicture picture = after(job);
            double slowest = picture.walks().stream()
                    .flatMap(walk -> walk.steps().stream())
                    .mapToDouble(Step::afterMs)
                    .max()
                    .orElseThrow();
            assertThat(picture.rounds().getLast().latencyMsMax()).isEqualTo(slowest);
        }
    }

    @Test
    void as_many_peers_begin_anew_when_the_server_is_dead() {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, OverlayKind.NAPSTER)) {
            assertThat(after(job).peers()).hasSize(13).extracting(Node::number).contains(-1);
            job.obey(OverlayControl.parse("kill server"));
            assertThat(after(job).rounds().getLast().reached()).isZero();
            assertThat(job.obey(OverlayControl.parse("overlay gnutella"))).isEqualTo("12 peers restart with gnutella");
            OverlayPicture picture = after(job);
            assertThat(picture.kind()).isEqualTo(OverlayKind.GNUTELLA);
            assertThat(picture.rounds().getLast().isWhole()).isTrue();
            assertThat(picture.rounds()).hasSize(3);
        }
    }

    @Test
    void a_refusal_does_not_list_everybody() {
        try (SimulatedWorld world = SimulatedWorld.seeded(5);
                OverlayJob job = job(world, OverlayKind.GOSSIP)) {
            assertThatThrownBy(() -> job.obey(OverlayControl.parse("kill 77")))
                    .hasMessage("there is no peer 77 among the 12 that are up; give the number of a running peer");
        }
    }
}
