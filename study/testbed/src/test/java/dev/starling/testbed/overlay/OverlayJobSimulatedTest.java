package dev.starling.testbed.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;
import dev.starling.testbed.overlay.OverlaySettings.GnutellaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What each overlay loses with whom, in virtual time. */
@Timeout(60)
@Tag("large")
class OverlayJobSimulatedTest {
    private static final int PEERS = 10;

    private static OverlaySettings settings(OverlayKind kind) {
        return OverlaySettings.of(kind, PEERS, 5).simulated();
    }

    /** Two rounds, a killing, and some more rounds. */
    private static OverlaySummary run(OverlaySettings settings, String victims, int after) {
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed());
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            assertThat(job.start()).as("all are linked").isTrue();
            job.round();
            job.round();
            job.kill(Victims.parse(victims));
            for (int i = 0; i < after; i++) {
                job.round();
            }
            return job.summary();
        }
    }

    @ParameterizedTest
    @CsvSource({"GOSSIP, 30%", "PLUMTREE, root", "GOSSIPSUB, 30%"})
    void what_is_left_of_a_membership_is_whole_again_after_two_rounds(OverlayKind kind, String victims) {
        OverlaySummary summary = run(settings(kind), victims, 3);
        List<OverlayRound> rounds = summary.rounds();
        assertThat(rounds.subList(0, 2))
                .allSatisfy(round -> assertThat(round.share()).isEqualTo(1));
        assertThat(summary.losses()).hasSize(1);
        assertThat(summary.losses().getFirst().healed()).isBetween(0, 2);
        assertThat(rounds.getLast().wanted()).isEqualTo(summary.alive() - 1);
        assertThat(summary.alive()).isEqualTo(victims.equals("root") ? 9 : 7);
        assertThat(rounds.getFirst().hopsMax()).isPositive();
        // Nobody was left with fewer links than before.
        assertThat(rounds.getLast().linksMean()).isGreaterThan(3);
        assertThat(summary.ok()).isTrue();
    }

    /** With this seed, two peers change their neighbours while the first round's message spreads. */
    @Test
    void plumtree_reaches_peers_whose_links_change_during_the_broadcast() {
        OverlaySettings settings =
                OverlaySettings.of(OverlayKind.PLUMTREE, 50, 17).simulated();
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed());
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            assertThat(job.start()).isTrue();
            assertThat(job.round().reached()).isEqualTo(49);
        }
    }

    @Test
    void a_late_delivery_in_a_steady_overlay_does_not_count_as_lost() {
        OverlaySettings usual = settings(OverlayKind.PLUMTREE);
        OverlaySettings hasty = new OverlaySettings(
                usual.kind(), PEERS, usual.version(), usual.listenHost(), 5, Duration.ofMillis(200), usual.patience());
        try (SimulatedWorld world = SimulatedWorld.seeded(hasty.seed());
                OverlayJob job = new OverlayJob(world, hasty, Progress.NONE, () -> {})) {
            assertThat(job.start()).isTrue();
            List<OverlayRound> rounds = Stream.generate(job::round).limit(5).toList();
            assertThat(rounds).anyMatch(round -> round.latencyMsMax() > 200);
            assertThat(job.summary().problems()).isEmpty();
        }
    }

    @Test
    void plumtree_prunes_its_flood_and_gossip_goes_on_repeating() {
        OverlaySummary tree = run(settings(OverlayKind.PLUMTREE), "9", 1);
        OverlaySummary gossip = run(settings(OverlayKind.GOSSIP), "9", 1);
        assertThat(tree.rounds().get(1).duplicates()).isLessThan(10);
        assertThat(gossip.rounds().get(1).duplicates()).isGreaterThan(50);
    }

    @ParameterizedTest
    @EnumSource(GnutellaVersion.class)
    void gnutella_finds_all_that_is_left_and_fetches_it_whole(GnutellaVersion version) {
        OverlaySummary summary = run(settings(OverlayKind.GNUTELLA).version(version), "30%", 3);
        // A leaf whose ultrapeers all died has nobody to ask until it has found others.
        assertThat(summary.losses().getFirst().healed()).isBetween(0, 1);
        assertThat(summary.ok()).isTrue();
        assertThat(summary.transfersDone()).isGreaterThan(3);
        // Leaves answer through their ultrapeers: more than one link away.
        assertThat(summary.rounds().get(1).hopsMax()).isGreaterThan(1);
    }

    @Test
    void a_napster_server_takes_all_searches_with_it_and_no_transfer() {
        OverlaySummary summary = run(settings(OverlayKind.NAPSTER), "server", 2);
        OverlayRound before = summary.rounds().get(1);
        OverlayRound after = summary.rounds().get(2);
        assertThat(before.share()).isEqualTo(1);
        assertThat(before.transfersUnderWay()).isPositive();
        assertThat(after.reached()).isZero();
        assertThat(after.possible()).as("somebody has it all the same").isPositive();
        assertThat(summary.rounds().getLast().transfersUnderWay()).isZero();
        assertThat(summary.transfersDone()).isEqualTo(before.transfersDone() + before.transfersUnderWay());
        assertThat(summary.transfersFailed()).isZero();
        assertThat(summary.losses().getFirst().healed()).isEqualTo(-1);
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUMTREE", "GOSSIPSUB", "KADEMLIA", "GNUTELLA"})
    @Tag("slow")
    void equal_seeds_give_equal_rounds(OverlayKind kind) {
        assertThat(run(settings(kind), "30%", 1)).isEqualTo(run(settings(kind), "30%", 1));
    }

    @Test
    void kademlia_finds_peers_and_content_also_when_a_third_is_dead() {
        OverlaySummary summary = run(settings(OverlayKind.KADEMLIA), "30%", 3);
        assertThat(summary.ok()).isTrue();
        assertThat(summary.alive()).isEqualTo(7);
        assertThat(summary.rounds())
                .allSatisfy(round -> assertThat(round.share()).isGreaterThanOrEqualTo(0.8));
        assertThat(summary.rounds().getLast().messages()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"KADEMLIA", "GOSSIPSUB"})
    @Tag("slow")
    void nobody_is_reached_beyond_a_partition_until_it_is_over(OverlayKind kind) {
        OverlaySettings settings = settings(kind);
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed());
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            assertThat(job.obey(OverlayControl.parse("partition 50%"))).contains("5 of 10");
            job.round();
            OverlayRound cut = job.round();
            assertThat(cut.possible()).isLessThan(cut.wanted());
            assertThat(cut.reached()).isEqualTo(cut.possible());
            job.obey(OverlayControl.parse("heal"));
            List<OverlayRound> after = Stream.generate(job::round).limit(8).toList();
            assertThat(after.getLast().share()).isEqualTo(1);
        }
    }

    @Test
    void what_hostile_members_hide_may_die_with_who_provides_it() {
        OverlaySettings settings = settings(OverlayKind.KADEMLIA);
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed());
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            job.round();
            String said = job.obey(OverlayControl.parse("hostile 2"));
            job.round();
            job.kill(Victims.parse(said.replaceAll(".*the key that peer (\\d+) .*", "$1")));
            job.round();
            assertThat(job.round().share()).isGreaterThanOrEqualTo(0.8);
        }
    }

    @Test
    void who_looks_on_sees_the_hops_of_each_lookup() {
        OverlaySettings settings = settings(OverlayKind.KADEMLIA);
        List<OverlayPicture> seen = new ArrayList<>();
        try (SimulatedWorld world = SimulatedWorld.seeded(settings.seed());
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            job.show(new Onlooker() {
                @Override
                public boolean hasViewer() {
                    return true;
                }

                @Override
                public void show(OverlayPicture picture, List<LookupDetail> lookups) {
                    seen.add(picture);
                }

                @Override
                public void roundEnded(double beganMs, OverlayPicture picture, List<LookupDetail> lookups) {}
            });
            while (seen.stream().noneMatch(OverlayJobSimulatedTest::showsAnEnd)) {
                job.round();
            }
        }
        OverlayPicture.Walk walk = seen.getLast().walks().stream()
                .filter(one -> one.done() && !one.steps().isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(walk.outcome()).contains("found");
        assertThat(walk.steps())
                .allSatisfy(step -> assertThat(step.from()).isEqualTo(walk.from()))
                .allSatisfy(step -> assertThat(step.hops()).isPositive());
        assertThat(seen.getLast().peers()).hasSize(PEERS);
    }

    private static boolean showsAnEnd(OverlayPicture picture) {
        return picture.walks().stream()
                .anyMatch(walk -> walk.done() && !walk.steps().isEmpty());
    }

    @Test
    void who_joins_is_reached() {
        OverlaySettings settings = settings(OverlayKind.PLUMTREE);
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            assertThat(job.add()).isEqualTo(PEERS);
            job.round();
            OverlayRound round = job.round();
            assertThat(round.wanted()).isEqualTo(PEERS);
            assertThat(round.isWhole()).isTrue();
        }
    }

    @Test
    void nobody_is_killed_who_is_not_there() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                OverlayJob job = new OverlayJob(
                        world, OverlaySettings.of(OverlayKind.NAPSTER, 3, 1).simulated(), Progress.NONE, () -> {})) {
            job.start();
            assertThatThrownBy(() -> job.kill(new Victims.Root())).hasMessageContaining("no root");
            assertThatThrownBy(() -> job.kill(new Victims.One(3))).hasMessageContaining("no peer 3");
            assertThatThrownBy(() -> job.kill(new Victims.Share(0.9))).hasMessageContaining("two peers must remain");
            job.kill(new Victims.Server());
            assertThatThrownBy(() -> job.kill(new Victims.Server())).hasMessageContaining("already been killed");
        }
    }

    @ParameterizedTest
    @EnumSource(OverlayKind.class)
    @Tag("large")
    void a_run_with_kills_repeats_event_by_event(OverlayKind kind) {
        Set<String> hashes = new HashSet<>();
        for (int run = 0; run < 3; run++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(1);
                    OverlayJob job = new OverlayJob(
                            world, OverlaySettings.of(kind, 8, 1).simulated(), Progress.NONE, () -> {})) {
                job.start();
                job.round();
                job.kill(Victims.parse("50%"));
                job.round();
                hashes.add(world.traceHash());
            }
        }
        assertThat(hashes).hasSize(1);
    }
}
