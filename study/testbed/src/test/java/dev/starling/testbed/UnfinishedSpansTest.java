package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.SpanRecord;
import dev.starling.peer.Traced;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob.Settings;
import dev.starling.testbed.MainJob.Transport;
import dev.starling.testbed.observe.Watch;
import dev.starling.trace.SpanSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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

    private void runUntilDelivery(Transport transport) {
        Settings settings = new Settings(transport, PEERS, Topology.EVERYBODY, "0.0.0.0", 1, Duration.ofSeconds(15));
        try (World world = MainJob.simulatedWorld(1);
                JobTraces traces = traces(world);
                MainJob job = MainJob.of(world, settings, Progress.NONE, traces, Watch.NONE)) {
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
        try (World world = MainJob.simulatedWorld(1);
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
        try (World world = MainJob.simulatedWorld(1);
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
}
