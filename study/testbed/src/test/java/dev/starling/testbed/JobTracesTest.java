package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.core.SpanRecord;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.trace.SpanSink;
import dev.starling.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class JobTracesTest {
    private static final class Sink implements SpanSink {
        final List<String> names = new ArrayList<>();
        Runnable duringAccept = () -> {};
        Runnable duringFlush = () -> {};

        @Override
        public void accept(SpanRecord span) {
            duringAccept.run();
            names.add(span.name());
        }

        @Override
        public void close() {
            duringFlush.run();
        }
    }

    private static void record(JobTraces traces, String name) {
        traces.moment("trace", name, "", "peer 0", name, SpanRecord.Kind.INTERNAL, Map.of());
    }

    @Test
    void a_span_that_ends_while_the_sinks_flush_reaches_none_of_them() {
        Sink first = new Sink();
        Sink second = new Sink();
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                JobTraces traces = JobTraces.of(world, 1, 1, List.of(first, second))) {
            first.duringFlush = () -> record(traces, "late");
            record(traces, "in time");

            assertThat(traces.finish()).isEmpty();
        }

        assertThat(first.names).containsExactly("in time");
        assertThat(second.names).containsExactly("in time");
    }

    @Test
    void a_span_that_is_being_delivered_at_the_end_reaches_every_sink_before_its_flush() throws InterruptedException {
        Sink first = new Sink();
        Sink second = new Sink();
        List<String> flushed = new ArrayList<>();
        second.duringFlush = () -> flushed.addAll(second.names);
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            JobTraces traces = JobTraces.of(world, 1, 1, List.of(first, second));
            Thread closer = new Thread(traces::close);
            first.duringAccept = () -> {
                closer.start();
                Eventually.holds(() -> closer.getState() != Thread.State.RUNNABLE);
            };

            record(traces, "last");
            closer.join();
        }

        assertThat(flushed).containsExactly("last");
    }

    @Test
    void a_sink_that_throws_while_it_flushes_does_not_keep_the_next_from_flushing() {
        Sink first = new Sink();
        Sink second = new Sink();
        first.duringFlush = () -> {
            throw new IllegalStateException("broken");
        };
        second.duringFlush = () -> second.names.add("flushed");
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            JobTraces traces = JobTraces.of(world, 1, 1, List.of(first, second));

            assertThatIllegalStateException().isThrownBy(traces::finish).withMessage("broken");
        }

        assertThat(second.names).containsExactly("flushed");
    }
}
