package dev.starling.node.monitoring;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the samples of one request for {@code /metrics}, and writes them in Prometheus's text format. Only this class
 * uses the Prometheus library, which is therefore loaded by the first request.
 */
public final class Scrape {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final Map<MetricFamily, CounterSnapshot.Builder> counters = new HashMap<>();
    private final Map<MetricFamily, GaugeSnapshot.Builder> gauges = new HashMap<>();
    private final Map<MetricFamily, HistogramSnapshot.Builder> histograms = new HashMap<>();

    Scrape() {}

    /** Adds a sample of a counter or a gauge. */
    public void add(MetricFamily family, Map<String, String> labels, double value) {
        if (family.type() == MetricFamily.Type.COUNTER) {
            // The library appends the suffix itself.
            String name = family.name().replaceFirst("_total$", "");
            counters.computeIfAbsent(
                            family, _ -> CounterSnapshot.builder().name(name).help(family.help()))
                    .dataPoint(CounterDataPointSnapshot.builder()
                            .labels(labels(labels))
                            .value(value)
                            .build());
        } else {
            gauges.computeIfAbsent(
                            family,
                            _ -> GaugeSnapshot.builder().name(family.name()).help(family.help()))
                    .dataPoint(GaugeDataPointSnapshot.builder()
                            .labels(labels(labels))
                            .value(value)
                            .build());
        }
    }

    /** Adds a sample of a histogram. */
    public void add(MetricFamily family, Map<String, String> labels, Histogram histogram) {
        Histogram.Snapshot content = histogram.snapshot();
        histograms
                .computeIfAbsent(
                        family,
                        _ -> HistogramSnapshot.builder().name(family.name()).help(family.help()))
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .labels(labels(labels))
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(content.upperBounds(), content.counts()))
                        .sum(content.sum())
                        .build());
    }

    private static Labels labels(Map<String, String> values) {
        Labels.Builder labels = Labels.builder();
        values.forEach(labels::label);
        return labels.build();
    }

    byte[] text() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        counters.values().forEach(family -> all.metricSnapshot(family.build()));
        gauges.values().forEach(family -> all.metricSnapshot(family.build()));
        histograms.values().forEach(family -> all.metricSnapshot(family.build()));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, all.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }
}
