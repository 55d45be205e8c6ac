package dev.starling.testbed.trace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.TraceContext;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingDecision;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TracerTest {
    private static Tracer tracer(long seed, double rate) {
        return new Tracer(() -> 1, new SplittableRandom(seed), rate, List.of());
    }

    @Test
    void a_tenth_of_the_traces_is_sampled_and_every_peer_agrees_which() {
        Tracer one = tracer(1, 0.1);
        Tracer other = tracer(2, 0.1);
        List<TraceContext> traces =
                IntStream.range(0, 10_000).mapToObj(i -> one.newTrace()).toList();
        assertThat(traces.stream().filter(TraceContext::sampled).count()).isBetween(900L, 1100L);
        assertThat(traces).allMatch(trace -> other.samples(trace) == trace.sampled());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.001, 0.1, 0.5, 0.99})
    void the_same_traces_are_sampled_as_by_opentelemetrys_ratio_sampler(double rate) {
        Tracer ours = tracer(1, rate);
        Sampler theirs = Sampler.traceIdRatioBased(rate);
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 5_000; i++) {
            TraceContext trace = new TraceContext(random.nextLong(), random.nextLong(), 1, true);
            SamplingDecision decision = theirs.shouldSample(
                            Context.root(), trace.traceId(), "x", SpanKind.CLIENT, Attributes.empty(), List.of())
                    .getDecision();
            assertThat(ours.samples(trace)).isEqualTo(decision == SamplingDecision.RECORD_AND_SAMPLE);
        }
    }

    @Test
    void a_rate_of_nothing_is_off_and_one_of_all_takes_all() {
        assertThat(tracer(1, 0).on()).isFalse();
        assertThat(tracer(1, 1).newTrace().sampled()).isTrue();
        assertThat(tracer(1, 1).samples(TraceContext.ofTrace(Bytes.fromHex("ff".repeat(16)), 1, true)))
                .isTrue();
    }
}
