package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.core.SpanRecord;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob.Settings;
import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.trace.SpanSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each operation of a job has spans with IDs of their own. */
final class JobSpansExportTest {
    private static final int PEERS = 4;

    private static List<SpanRecord> spansOf(Transport transport, String topology, BiConsumer<World, MainJob> actions) {
        List<SpanRecord> spans = new ArrayList<>();
        SpanSink sink = spans::add;
        Settings settings = new Settings(
                transport, PEERS, Topology.parse(topology), "0.0.0.0", 1, Duration.ofSeconds(15), /* banks= */ true);
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = JobTraces.of(world, 1, 1, List.of(sink));
                MainJob job = MainJob.of(world, settings, Progress.NONE, traces, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            actions.accept(world, job);
            traces.finish();
        }
        return spans;
    }

    /** Returns a derived and a random trace ID of a new run with the seed 1. */
    private static List<Long> traceIds(World newWorld) {
        List<Long> ids = new ArrayList<>();
        SpanSink sink = span -> ids.add(span.context().traceLow());
        try (World world = newWorld;
                JobTraces traces = JobTraces.of(world, 1, 1, List.of(sink))) {
            traces.moment("snapshot", "root", "", "peer-0", "snapshot", SpanRecord.Kind.INTERNAL, Map.of());
            ids.add(traces.tracer().newTrace().traceLow());
        }
        return ids;
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP"})
    void a_marker_that_a_reopened_channel_repeats_has_a_new_id(Transport transport) {
        List<SpanRecord> spans = spansOf(transport, "full", (world, job) -> {
            job.snapshot(0);
            job.cut(0, 1);
            job.heal(0, 1);
            world.sleep(Duration.ofSeconds(2));
        });

        assertThat(spans)
                .filteredOn(span -> span.name().equals("marker"))
                .hasSizeGreaterThan(PEERS * (PEERS - 1))
                .extracting(SpanRecord::context)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP"})
    void each_ping_between_peers_without_a_link_has_a_trace(Transport transport) {
        List<SpanRecord> spans = spansOf(transport, "line", (world, job) -> {
            assertThat(job.ping(0, 3)).isPresent();
            assertThat(job.ping(0, 3)).isPresent();
        });

        assertThat(spans)
                .filteredOn(span -> span.name().equals("PING"))
                .extracting(span -> span.context().traceLow())
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void srp_pings_with_and_without_a_link_have_different_traces() {
        List<SpanRecord> spans = spansOf(Transport.UDP, "line", (world, job) -> {
            assertThat(job.ping(0, 1)).isPresent();
            assertThat(job.ping(0, 3)).isPresent();
        });

        assertThat(spans)
                .filteredOn(span -> span.name().equals("PING"))
                .extracting(span -> span.context().traceId())
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP"})
    void only_a_ping_without_a_response_has_a_failed_span(Transport transport) {
        List<SpanRecord> spans = spansOf(transport, "line", (world, job) -> {
            assertThat(job.ping(0, 1)).isPresent();
            job.cut(0, 1);
            assertThat(job.ping(0, 1)).isEmpty();
        });

        assertThat(spans)
                .filteredOn(span -> span.name().equals("PING"))
                .extracting(SpanRecord::failed, span -> span.attributes().getOrDefault("error", ""))
                .containsExactly(tuple(false, ""), tuple(true, "no answer"));
    }

    @Test
    void a_ping_that_throws_has_a_failed_span() {
        List<SpanRecord> spans = new ArrayList<>();
        SpanSink sink = spans::add;
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = JobTraces.of(world, 1, 1, List.of(sink))) {
            Peer peer = world.peer(_ -> {});
            Pinger pinger = new Pinger(world, peer, peer.joinOpenGroup("pings"), Optional.of(traces));
            peer.close();
            assertThatThrownBy(() -> pinger.ping(peer.srpId(), Duration.ofSeconds(1)))
                    .isInstanceOf(PeerException.class);
            traces.finish();
        }

        assertThat(spans)
                .filteredOn(span -> span.name().equals("PING"))
                .singleElement()
                .matches(SpanRecord::failed);
    }

    @Test
    void a_message_is_forwarded_only_to_the_peers_of_the_job() {
        List<SpanRecord> spans = spansOf(Transport.TCP, "full", (world, job) -> {
            job.pingAround();
            job.publish(0, "hello");
            world.sleep(Duration.ofSeconds(2));
        });

        assertThat(spans).noneMatch(SpanRecord::failed);
        assertThat(spans)
                .filteredOn(span -> span.name().equals("stream /starling/testbed/message/1.0.0"))
                .hasSize((PEERS - 1) * (PEERS - 1));
    }

    @Test
    void simulated_runs_with_one_seed_have_the_same_ids() {
        assertThat(traceIds(SimulatedWorld.seeded(1))).isEqualTo(traceIds(SimulatedWorld.seeded(1)));
    }

    @Test
    @Tag("system")
    void real_runs_with_one_seed_have_different_ids() {
        assertThat(traceIds(RealWorld.open())).doesNotContainAnyElementsOf(traceIds(RealWorld.open()));
    }
}
