package dev.starling.cli.seed;

import dev.starling.internal.libp2p.relay.RelayStatus;
import dev.starling.node.monitoring.Histogram;
import dev.starling.node.monitoring.Scrape;
import java.util.Map;

/** Translates the counters of a relay into the metrics of go-libp2p's relay service. */
final class RelayMetrics {
    /** The statuses that go-libp2p counts as rejections, with its reason for each. */
    private static final Map<RelayStatus, String> REJECTIONS = Map.of(
            RelayStatus.RESERVATION_REFUSED, "ip constraint violation",
            RelayStatus.RESOURCE_LIMIT_EXCEEDED, "resource limit exceeded",
            RelayStatus.PERMISSION_DENIED, "permission denied",
            RelayStatus.NO_RESERVATION, "no reservation",
            RelayStatus.MALFORMED_MESSAGE, "malformed message");

    private RelayMetrics() {}

    /** Returns a histogram with go-libp2p's buckets, which end at 10 s, and further ones up to a day. */
    static Histogram circuitDurations() {
        return new Histogram(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 120, 600, 3600, 86_400);
    }

    static void collect(Scrape scrape, Map<String, Long> counters, Histogram durations) {
        long opened = counters.getOrDefault("reservations.opened", 0L);
        long current = counters.getOrDefault("reservations", 0L);
        SeedMetric.RELAY_RESERVATIONS.add(scrape, opened, "opened");
        SeedMetric.RELAY_RESERVATIONS.add(scrape, counters.getOrDefault("reservations.renewed", 0L), "renewed");
        SeedMetric.RELAY_RESERVATIONS.add(scrape, opened - current, "closed");
        SeedMetric.RELAY_ACTIVE_RESERVATIONS.add(scrape, current);
        SeedMetric.RELAY_CIRCUITS.add(scrape, counters.getOrDefault("circuits.opened", 0L), "opened");
        SeedMetric.RELAY_CIRCUITS.add(scrape, counters.getOrDefault("circuits.closed", 0L), "closed");
        SeedMetric.RELAY_ACTIVE_CIRCUITS.add(scrape, counters.getOrDefault("circuits", 0L));
        SeedMetric.RELAY_CIRCUIT_DURATION.add(scrape, durations);
        SeedMetric.RELAY_BYTES.add(scrape, counters.getOrDefault("bytes", 0L));
        responses(
                scrape,
                counters,
                "responses.reservation.",
                SeedMetric.RELAY_RESERVATION_RESPONSES,
                SeedMetric.RELAY_RESERVATION_REJECTIONS);
        responses(
                scrape,
                counters,
                "responses.circuit.",
                SeedMetric.RELAY_CIRCUIT_RESPONSES,
                SeedMetric.RELAY_CIRCUIT_REJECTIONS);
    }

    private static void responses(
            Scrape scrape, Map<String, Long> counters, String prefix, SeedMetric responses, SeedMetric rejections) {
        long rejected = 0;
        long errors = 0;
        for (RelayStatus status : RelayStatus.values()) {
            long count = counters.getOrDefault(prefix + status.code(), 0L);
            String reason = REJECTIONS.get(status);
            if (status == RelayStatus.OK) {
                responses.add(scrape, count, "ok");
            } else if (reason == null) {
                errors += count;
            } else if (count > 0) {
                rejected += count;
                rejections.add(scrape, count, reason);
            }
        }
        responses.add(scrape, rejected, "rejected");
        responses.add(scrape, errors, "error");
    }
}
