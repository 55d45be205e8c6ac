package dev.starling.cli.seed;

import java.util.Locale;

/** Prints the table of a seed's metrics in Markdown. docs/build-site inserts it into the site. */
final class SeedMetricReference {
    private SeedMetricReference() {}

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        StringBuilder table = new StringBuilder("\n| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n");
        for (SeedMetric metric : SeedMetric.values()) {
            table.append("| `%s` | %s | %s | %s |\n"
                    .formatted(
                            metric.family.name(),
                            metric.family.type().name().toLowerCase(Locale.ROOT),
                            String.join(", ", metric.labels),
                            metric.family.help()));
        }
        return table.toString();
    }
}
