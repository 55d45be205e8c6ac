package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.SpanRecord;
import dev.starling.sim.SimulatedWorld;
import dev.starling.trace.SpanSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class JobTracesTest {
    private static final class Sink implements SpanSink {
        final List<String> names = new ArrayList<>();
        Runnable duringFlush = () -> {};

        @Override
        public void accept(SpanRecord span) {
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
}
