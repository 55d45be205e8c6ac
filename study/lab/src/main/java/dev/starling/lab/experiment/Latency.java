package dev.starling.lab.experiment;

import java.time.Duration;

/** The range of the one-way latency, from which each pair of peers draws one value. */
public record Latency(Duration min, Duration max) {
    static final Syntax<Latency> SYNTAX =
            Syntax.of("MIN..MAX", "a minimum and then a maximum, such as 20..120", Latency::parse);

    private static Latency parse(String text) {
        if (text.matches("[0-9]{1,5}\\.\\.[0-9]{1,5}")) {
            String[] ends = text.split("\\.\\.");
            long min = Long.parseLong(ends[0]);
            long max = Long.parseLong(ends[1]);
            if (min <= max) {
                return new Latency(Duration.ofMillis(min), Duration.ofMillis(max));
            }
        }
        throw new IllegalArgumentException(text);
    }
}
