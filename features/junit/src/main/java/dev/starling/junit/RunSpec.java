package dev.starling.junit;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a run. Its text form is the replay code: {@code SEED}, {@code SEED,none} or {@code SEED,FAULT,FAULT…}.
 *
 * @param faults the schedule, or null to generate it from the seed
 */
record RunSpec(long seed, @Nullable List<Fault> faults) {
    static RunSpec parse(String code) {
        List<String> parts =
                Arrays.stream(code.split(",", -1)).map(String::strip).toList();
        if (!parts.getFirst().matches("\\d{1,18}")) {
            throw new IllegalArgumentException("\"" + code
                    + "\" is not a replay code; it must begin with a seed, as in 17 or 17,outage:alice@5000+2000");
        }
        List<Fault> faults = parts.stream()
                .skip(1)
                .filter(part -> !part.equals("none"))
                .map(Fault::parse)
                .toList();
        return new RunSpec(Long.parseLong(parts.getFirst()), parts.size() == 1 ? null : faults);
    }

    @Override
    public String toString() {
        if (faults == null) {
            return Long.toString(seed);
        }
        return seed + ","
                + (faults.isEmpty()
                        ? "none"
                        : faults.stream().map(Fault::toString).collect(Collectors.joining(",")));
    }
}
