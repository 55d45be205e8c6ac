package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SRP testbed links peers that are behind NATs with each other. */
@Tag("large")
class LinksBehindNatsTest {
    @Test
    void most_links_of_nat_mix_join_two_peers_behind_nats_and_symmetric_nats_have_links_too() {
        Scenario scenario = ScenarioLibrary.named("nat-mix").orElseThrow();
        try (SimulatedRun started = SimulatedRun.start(scenario)) {
            MainJob job = started.peers().job();
            List<MainJob.Row> peers = job.table();
            List<Edge> links = job.links();
            assertThat(peers).allMatch(peer -> peer.links() > 0);
            assertThat(peers).anyMatch(peer -> peer.natType().equals("endpoint-restricted"));
            assertThat(links).hasSizeGreaterThanOrEqualTo(2 * peers.size());
            assertThat(links)
                    .filteredOn(link -> isBehindNat(peers.get(link.low())) && isBehindNat(peers.get(link.high())))
                    .hasSizeGreaterThan(links.size() / 2);
            assertThat(job.proxiedLinks()).isNotEmpty().isSubsetOf(links).hasSizeLessThan(links.size() / 2);
            assertThat(job.summary().linksMissing()).isZero();

            int added = job.add();
            assertThat(job.row(added).links()).isPositive();
        }
    }

    private static boolean isBehindNat(MainJob.Row peer) {
        return !peer.natType().equals("unrestricted");
    }

    @Test
    void a_ring_behind_cone_nats_has_exactly_its_links_and_regains_them_after_a_partition() {
        Topology ring = Topology.parse("ring");
        MainJob.Settings settings = new MainJob.Settings(
                MainJob.Transport.UDP, 6, ring, "0.0.0.0", 1, Duration.ofSeconds(20), /* banks= */ false);
        try (SimulatedWorld world = SimulatedWorld.seeded(1).nat(1, NatKind.PRCR);
                MainJob job = MainJob.of(world, settings, Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            List<Edge> planned = ring.edges(6, world.random());
            assertThat(job.links()).isEqualTo(planned);

            job.partition(List.of(List.of(0, 1, 2)));
            world.run(Duration.ofMinutes(5));
            assertThat(job.links()).hasSize(4);
            job.healAll();
            assertThat(job.links()).isEqualTo(planned);
        }
    }
}
