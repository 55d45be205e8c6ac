package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.lab.bank.BankState;
import dev.starling.net.RealWorld;
import dev.starling.overlay.snapshot.SnapshotReport;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Snapshots of the main job, whose banks go on paying each other meanwhile. */
@Tag("large")
class SnapshotOfJobTest {
    private static SnapshotResult taken(MainJob job, int initiator) {
        SnapshotResult result = job.snapshot(initiator).orElseThrow();
        assertThat(result.violations()).isEmpty();
        assertThat(result.consistent() && result.conserved()).isTrue();
        assertThat(result.report().processes())
                .as("nobody pays what he has not got")
                .allMatch(process -> BankState.read(process.state()).balance() >= 0);
        return result;
    }

    private static MainJob.Settings settings(World world, int peers, String topology) {
        return settings(world, Transport.TCP, peers, topology);
    }

    private static MainJob.Settings settings(World world, Transport transport, int peers, String topology) {
        String host = world.name().equals("real") ? "127.0.0.1" : "0.0.0.0";
        return new MainJob.Settings(
                transport, peers, Topology.parse(topology), host, 1, Duration.ofSeconds(20), /* banks= */ true);
    }

    @Test
    @Tag("system")
    void real_peers_are_all_in_it() {
        try (RealWorld world = RealWorld.open();
                MainJob job = MainJob.of(world, settings(world, 6, "ring"), Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            SnapshotReport report = taken(job, 3).report();
            assertThat(report.complete()).isTrue();
            assertThat(report.processes()).hasSize(6);
            assertThat(report.channels()).isEqualTo(12);
            assertThat(job.summary().snapshot()).isPresent();
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"UDP", "TCP"})
    void payments_are_seen_and_none_is_received_before_the_cut_that_was_sent_behind_it(Transport transport) {
        ObservationLog log = new ObservationLog(100_000);
        try (World world = SimulatedWorld.seeded(3);
                MainJob job = MainJob.of(world, settings(world, transport, 8, "ring"), Progress.NONE, log)) {
            assertThat(job.start()).isTrue();
            world.sleep(Duration.ofSeconds(2));
            SnapshotResult result = taken(job, 2);
            world.sleep(Duration.ofSeconds(1));
            Map<Bytes, Long> cut = result.recordedNs();
            assertThat(cut)
                    .hasSize(8)
                    .containsEntry(Bytes.utf8("peer-2"), result.report().startedNs());
            Map<Long, Observation.Sent> sent = new HashMap<>();
            int[] crossing = new int[2];
            for (Observation seen : log.since(0, 100_000).observations()) {
                if (seen instanceof Observation.Sent each && each.kind().equals("PAYMENT")) {
                    sent.put(each.message(), each);
                } else if (seen instanceof Observation.Received each
                        && sent.containsKey(each.sent().message())) {
                    boolean sentBefore = each.sent().timeNs()
                            <= cut.get(Bytes.utf8("peer-" + each.sent().from()));
                    boolean receivedBefore = each.timeNs()
                            < cut.get(Bytes.utf8("peer-" + each.sent().to()));
                    crossing[0] += sentBefore && !receivedBefore ? 1 : 0;
                    crossing[1] += receivedBefore && !sentBefore ? 1 : 0;
                }
            }
            assertThat(sent).hasSizeGreaterThan(100);
            assertThat(crossing[0])
                    .as("on the way when the states were recorded")
                    .isPositive();
            assertThat(crossing[1]).as("received before, and sent behind").isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"UDP", "TCP"})
    void observers_see_one_marker_on_each_channel_and_the_payments_that_the_snapshot_recorded(Transport transport) {
        ObservationLog log = new ObservationLog(100_000);
        try (World world = SimulatedWorld.seeded(3);
                MainJob job = MainJob.of(world, settings(world, transport, 6, "full"), Progress.NONE, log)) {
            assertThat(job.start()).isTrue();
            world.sleep(Duration.ofSeconds(2));
            SnapshotResult result = taken(job, 2);
            world.sleep(Duration.ofSeconds(1));
            List<Observation> seen = log.since(0, 100_000).observations();

            Map<Long, Observation.Sent> sent = new HashMap<>();
            int inFlight = 0;
            for (Observation each : seen) {
                if (each instanceof Observation.Sent message) {
                    sent.put(message.message(), message);
                } else if (each instanceof Observation.Received message
                        && message.sent().kind().equals("PAYMENT")) {
                    long senderCutNs = result.recordedNs()
                            .get(Bytes.utf8("peer-" + message.sent().from()));
                    long receiverCutNs = result.recordedNs()
                            .get(Bytes.utf8("peer-" + message.sent().to()));
                    boolean crosses = message.sent().timeNs() < senderCutNs && message.timeNs() > receiverCutNs;
                    inFlight += crosses ? 1 : 0;
                }
            }
            assertThat(sent.values())
                    .filteredOn(message -> message.kind().equals("MARKER"))
                    .extracting(message -> message.from() + " to " + message.to())
                    .hasSize(result.report().channels())
                    .doesNotHaveDuplicates();
            assertThat(sent.values())
                    .extracting(Observation.Sent::kind)
                    .contains("REPORT")
                    .doesNotContain("STREAM");
            assertThat(inFlight).isPositive().isEqualTo((int) result.report().inFlight());
        }
    }

    @Test
    @Tag("slow")
    void packets_that_get_lost_and_overtake_each_other_give_snapshots_as_well() {
        try (World world = SimulatedWorld.seeded(3).loss(0.05);
                MainJob job = MainJob.of(world, settings(world, Transport.UDP, 8, "ring"), Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            for (int i = 0; i < 3; i++) {
                world.sleep(Duration.ofSeconds(2));
                SnapshotReport report = taken(job, i).report();
                assertThat(report.complete()).as("%s", report.missing()).isTrue();
                assertThat(report.channels()).isEqualTo(16);
            }
            job.kill(5);
            SnapshotReport after = taken(job, 0).report();
            // Its neighbours may be late as well: they wait for what it had sent.
            assertThat(after.missing()).containsKey(Bytes.utf8("peer-5")).hasSizeLessThan(4);
            int added = job.add();
            // Whoever acknowledges nothing is given up after 15 s, and no channel shall close during the next snapshot.
            world.sleep(Duration.ofSeconds(20));
            SnapshotReport last = taken(job, added).report();
            assertThat(last.complete()).as("%s", last.missing()).isTrue();
            assertThat(last.processes()).hasSize(8);
        }
    }

    @Test
    void simulated_peers_come_and_go_while_snapshots_are_taken() {
        try (World world = SimulatedWorld.seeded(3);
                MainJob job = MainJob.of(world, settings(world, 12, "random:3"), Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            world.sleep(Duration.ofSeconds(2));
            SnapshotReport whole = taken(job, 0).report();
            assertThat(whole.complete()).isTrue();
            assertThat(whole.processes()).hasSize(12);
            assertThat(whole.inFlight()).isPositive();
            for (int victim : List.of(4, 7)) {
                world.spawn("churn", () -> {
                    world.sleep(Duration.ofMillis(30));
                    job.kill(victim);
                });
                taken(job, 1);
                job.add();
            }
            world.sleep(Duration.ofSeconds(2));
            SnapshotReport last = taken(job, 2).report();
            assertThat(last.complete()).as("%s", last.missing()).isTrue();
            assertThat(last.processes()).hasSize(12);
        }
    }
}
