package dev.starling.internal.host.counters;

/** Prints the definitions of a peer's counters in Markdown. docs/build-site inserts them into the site. */
final class CounterReference {
    private CounterReference() {}

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        StringBuilder tables = new StringBuilder();
        for (CounterCatalog.Section section : CounterCatalog.SECTIONS) {
            tables.append("\n## " + section.title()
                    + "\n\n| Name | Type | Unit | Meaning | Metric |\n|---|---|---|---|---|\n");
            for (CounterDefinition one : section.definitions()) {
                String type = one.isGauge() ? "gauge" : "counter";
                tables.append("| `%s` | %s | %s | %s | `%s` |\n"
                        .formatted(one.pattern(), type, one.unit(), one.description(), one.prometheusName()));
            }
        }
        return tables.toString();
    }
}
