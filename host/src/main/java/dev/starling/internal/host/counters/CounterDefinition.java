package dev.starling.internal.host.counters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes one counter of a peer, or a family of counters whose names differ in a code. Instances are immutable. */
public final class CounterDefinition {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]{2,}\\b");

    private final String pattern;
    private final boolean gauge;
    private final String metric;
    private final String unit;
    private final String description;
    private final List<String> labels;
    private final Pattern expression;

    CounterDefinition(String pattern, boolean gauge, String metric, String unit, String description) {
        this.pattern = pattern;
        this.gauge = gauge;
        this.metric = metric;
        this.unit = unit;
        this.description = description;
        List<String> found = new ArrayList<>();
        StringBuilder regex = new StringBuilder();
        Matcher placeholder = PLACEHOLDER.matcher(pattern);
        int end = 0;
        while (placeholder.find()) {
            found.add(placeholder.group().toLowerCase(Locale.ROOT));
            regex.append(Pattern.quote(pattern.substring(end, placeholder.start())))
                    .append("(.+)");
            end = placeholder.end();
        }
        labels = List.copyOf(found);
        expression = Pattern.compile(regex + Pattern.quote(pattern.substring(end)), Pattern.DOTALL);
    }

    /** Returns the counter's name. A word in capitals stands for a code, which exporters turn into a label. */
    public String pattern() {
        return pattern;
    }

    /** Returns whether the value is a current amount, which can also fall. */
    public boolean isGauge() {
        return gauge;
    }

    /** Returns the metric's name in Micrometer's form: lower case, with dots and without the unit. */
    public String meterName() {
        return "starling." + metric;
    }

    /** Returns the metric's name in Prometheus's form, which ends with the base unit and, for a counter, {@code _total}. */
    public String prometheusName() {
        return meterName().replace('.', '_') + (isBytes() ? "_bytes" : "") + (gauge ? "" : "_total");
    }

    /** Returns what is counted, in the plural. */
    public String unit() {
        return unit;
    }

    public boolean isBytes() {
        return unit.equals("bytes");
    }

    public String description() {
        return description;
    }

    /** Returns the labels of a counter that this definition describes, or empty for any other counter. */
    Optional<Map<String, String>> labelsOf(String counter) {
        Matcher match = expression.matcher(counter);
        if (!match.matches()) {
            return Optional.empty();
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < labels.size(); i++) {
            values.put(labels.get(i), match.group(i + 1));
        }
        return Optional.of(values);
    }
}
