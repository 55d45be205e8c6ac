package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.core.SpanRecord;
import dev.starling.internal.host.peer.Traced;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob.Settings;
import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.trace.SpanSink;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A run ends while its peers still work, and its exported traces must be complete trees nevertheless. */
final class UnfinishedSpansTest {
    private static final int PEERS = 6;
    private static final int LINKS = PEERS * (PEERS - 1) / 2;

    private final List<SpanRecord> exported = new ArrayList<>();
    private Runnable afterExport = () -> {};

    private JobTraces traces(World world) {
        SpanSink sink = new SpanSink() {
            @Override
            public void accept(SpanRecord span) {
                exported.add(span);
                afterExport.run();
            }

            @Override
            public void close() {}
        };
        return JobTraces.of(world, 1, 1, List.of(sink));
    }

    private static Traced begin(JobTraces traces, String name) {
        return Traced.begin(traces.tracer(), "peer-0", name, SpanRecord.Kind.INTERNAL);
    }

    private List<SpanRecord> named(String name) {
        return exported.stream().filter(span -> span.name().equals(name)).toList();
    }

    private static boolean isUnfinished(SpanRecord span) {
        return "true".equals(span.attributes().get("unfinished"));
    }

    private static MainJob job(World world, Transport transport, JobTraces traces, Watch watch) {
        Settings settings = new Settings(
                transport, PEERS, Topology.EVERYBODY, "0.0.0.0", 1, Duration.ofSeconds(15), /* banks= */ true);
        return MainJob.of(world, settings, Progress.NONE, traces, watch);
    }

    private void runUntilDelivery(Transport transport) {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world);
                MainJob job = job(world, transport, traces, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            job.pingAround();
            assertThat(job.publish(0, "hello")).isEqualTo(PEERS - 1);
            assertThat(traces.finish()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP", "QUIC"})
    void every_span_is_exported_once_and_with_its_parent(Transport transport) {
        runUntilDelivery(transport);

        Set<Long> ids = exported.stream().map(span -> span.context().spanId()).collect(Collectors.toSet());
        assertThat(ids).hasSameSizeAs(exported);
        assertThat(exported)
                .filteredOn(span -> span.parentSpanId() != 0)
                .allMatch(span -> ids.contains(span.parentSpanId()));
        assertThat(named("hop")).hasSizeGreaterThanOrEqualTo(PEERS - 1);
    }

    @Test
    void both_ends_of_a_stream_that_is_still_open_are_exported_as_unfinished() {
        runUntilDelivery(Transport.TCP);

        assertThat(named("stream " + StreamBankChannels.PROTOCOL))
                .hasSize(LINKS)
                .allMatch(UnfinishedSpansTest::isUnfinished);
        assertThat(named(StreamBankChannels.PROTOCOL)).hasSize(LINKS).allMatch(UnfinishedSpansTest::isUnfinished);
        assertThat(named("PING")).isNotEmpty().noneMatch(UnfinishedSpansTest::isUnfinished);
    }

    @Test
    void a_dial_that_reused_a_connection_is_not_exported() {
        runUntilDelivery(Transport.TCP);

        assertThat(named("dial")).hasSize(LINKS).noneMatch(UnfinishedSpansTest::isUnfinished);
    }

    @Test
    void a_hop_that_is_still_forwarding_is_exported_before_the_sinks_flush() {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world)) {
            Traced hop = begin(traces, "hop");
            hop.in(() -> begin(traces, "stream").within(() -> true));

            traces.finish();
            hop.end();
        }

        assertThat(exported).extracting(SpanRecord::name).containsExactly("stream", "hop");
        assertThat(exported).extracting(UnfinishedSpansTest::isUnfinished).containsExactly(false, true);
        assertThat(exported).noneMatch(SpanRecord::failed);
    }

    @Test
    void spans_that_begin_while_the_open_ones_are_ended_are_not_part_of_the_run() {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world)) {
            begin(traces, "open");
            afterExport = () -> {
                afterExport = () -> {};
                begin(traces, "late parent")
                        .in(() -> begin(traces, "late child").within(() -> true));
            };

            traces.finish();
        }

        assertThat(exported).extracting(SpanRecord::name).containsExactly("open");
    }

    @Test
    void a_run_that_ends_at_the_last_receipt_has_every_hop() {
        AtomicInteger receipts = new AtomicInteger();
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world);
                MainJob job = job(world, Transport.TCP, traces, observation -> {
                    if (observation instanceof Observation.Delivered && receipts.incrementAndGet() == PEERS - 1) {
                        traces.finish();
                    }
                })) {
            job.start();
            job.publish(0, "hello");
        }

        assertThat(named("hop")).hasSize(PEERS - 1).anyMatch(UnfinishedSpansTest::isUnfinished);
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP"})
    void a_ping_whose_response_is_in_flight_is_exported_as_unfinished(Transport transport) {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world);
                MainJob job = job(world, transport, traces, Watch.NONE)) {
            job.start();
            world.spawn("ping", () -> job.ping(0, 1));
            for (int ms = 0; ms < 5000 && named("PONG").isEmpty(); ms++) {
                world.sleep(Duration.ofMillis(1));
            }
            traces.finish();
            world.sleep(Duration.ofSeconds(1));
        }

        assertThat(named("PONG")).hasSize(1);
        assertThat(named("PING")).singleElement().matches(UnfinishedSpansTest::isUnfinished);
    }

    @Test
    void a_ping_that_ends_while_the_open_spans_are_ended_is_exported_once() {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world)) {
            begin(traces, "open");
            Runnable endPing = traces.begin("ping 1", "peer-0", "PING", SpanRecord.Kind.CLIENT, Optional::empty);
            afterExport = () -> {
                afterExport = () -> {};
                endPing.run();
            };

            traces.finish();
        }

        assertThat(named("PING")).singleElement().matches(span -> !isUnfinished(span));
    }

    @ParameterizedTest
    @CsvSource({"UDP, 0", "TCP, " + 2 * LINKS})
    void only_the_spans_of_open_streams_stay_in_memory(Transport transport, int streamEnds) {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world);
                MainJob job = job(world, transport, traces, Watch.NONE)) {
            job.start();
            job.pingAround();
            job.publish(0, "hello");
            world.sleep(Duration.ofSeconds(2));

            assertThat(traces.tracer().openCount()).isEqualTo(streamEnds);
        }
    }

    @Test
    void a_bank_stream_that_is_no_longer_needed_when_it_opens_is_reset() {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world);
                MainJob job = job(world, Transport.TCP, traces, Watch.NONE)) {
            job.start();
            world.sleep(Duration.ofSeconds(2));
            StreamJob.Member member = ((StreamJob) job).member(0);

            member.channels.open(member.links().getFirst());
            world.sleep(Duration.ofSeconds(2));

            assertThat(traces.tracer().openCount()).isEqualTo(2 * LINKS);
        }
    }

    @Test
    void a_sink_that_throws_neither_repeats_a_span_nor_loses_the_later_ones() {
        try (World world = SimulatedWorld.seeded(1);
                JobTraces traces = traces(world)) {
            begin(traces, "first");
            begin(traces, "second");
            afterExport = () -> {
                afterExport = () -> {};
                throw new IllegalStateException("broken");
            };

            assertThatIllegalStateException().isThrownBy(traces::finish).withMessage("broken");
        }

        assertThat(exported).extracting(SpanRecord::name).containsExactly("first", "second");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void a_span_that_ends_at_the_same_time_as_the_run_is_exported_once() throws InterruptedException {
        try (World world = SimulatedWorld.seeded(1)) {
            JobTraces traces = traces(world);
            Traced span = begin(traces, "last");
            Thread closer = new Thread(traces::close);
            closer.setDaemon(true);

            synchronized (span) {
                closer.start();
                Eventually.holds(() -> closer.getState() == Thread.State.BLOCKED);
                span.end();
            }
            closer.join();
        }

        assertThat(exported).singleElement().matches(span -> !isUnfinished(span));
    }
}
