package dev.starling.node.monitoring;

/**
 * The description of a Prometheus metric.
 *
 * @param name the full name, which for a counter ends with {@code _total}
 */
public record MetricFamily(String name, Type type, String help) {
    /** The Prometheus metric types. */
    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }
}
