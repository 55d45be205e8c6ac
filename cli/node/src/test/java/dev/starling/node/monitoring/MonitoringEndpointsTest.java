package dev.starling.node.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitoringEndpointsTest implements MonitoringEndpoints.Source {
    private final MonitoringEndpoints endpoints = new MonitoringEndpoints(error -> {});
    private List<String> stalled = List.of();

    @Override
    public List<String> stalledLoops() {
        return stalled;
    }

    @Override
    public List<String> collect(Scrape scrape) {
        Histogram histogram = new Histogram(1, 2);
        Stream.of(1, 2, 3).map(Duration::ofSeconds).forEach(histogram::add);
        scrape.add(new MetricFamily("time_seconds", MetricFamily.Type.HISTOGRAM, "Time"), Map.of(), histogram);
        scrape.add(new MetricFamily("events_total", MetricFamily.Type.COUNTER, "Events"), Map.of("code", "a\"b"), 2);
        return stalled;
    }

    private List<Integer> statuses() {
        return Stream.of("/healthz", "/readyz", "/metrics")
                .map(path -> endpoints.apply(path).status())
                .toList();
    }

    @Test
    void the_statuses_follow_the_life_of_the_server() {
        assertThat(statuses()).containsExactly(200, 503, 503);
        endpoints.ready(this);
        assertThat(statuses()).containsExactly(200, 200, 200);
        stalled = List.of("stun");
        assertThat(statuses()).containsExactly(503, 200, 503);
        assertThat(new String(endpoints.apply("/healthz").body(), UTF_8)).contains("stun");
        endpoints.stopping();
        assertThat(statuses()).containsExactly(200, 503, 503);
    }

    @Test
    void buckets_are_cumulative_and_include_their_upper_bound() {
        endpoints.ready(this);
        assertThat(new String(endpoints.apply("/metrics").body(), UTF_8).lines())
                .contains(
                        "events_total{code=\"a\\\"b\"} 2.0",
                        "time_seconds_bucket{le=\"1.0\"} 1",
                        "time_seconds_bucket{le=\"+Inf\"} 3",
                        "time_seconds_sum 6.0");
    }
}
