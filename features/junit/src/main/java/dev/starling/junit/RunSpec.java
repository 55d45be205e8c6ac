package dev.starling.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a run. Its text form is the replay code: {@code SEED}, {@code SEED,search}, {@code SEED,none} or
 * {@code SEED,FAULT,FAULT…}, optionally followed by {@code ,trace=HASH}.
 *
 * @param faults the schedule, or null to derive it from the seed
 * @param search whether {@link FaultSearch} derives it, and not {@link BareSeedSchedule}
 * @param trace the trace of the run that has produced this code, or an empty string
 */
record RunSpec(long seed, @Nullable List<Fault> faults, boolean search, String trace) {
    private static final String TRACE = "trace=";

    RunSpec(long seed, List<Fault> faults) {
        this(seed, faults, false, "");
    }

    static RunSpec searching(long seed) {
        return new RunSpec(seed, null, true, "");
    }

    static RunSpec parse(String code) {
        List<String> parts = new ArrayList<>(List.of(code.split(",", -1)));
        parts.replaceAll(String::strip);
        if (!parts.getFirst().matches("\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "\"" + code
                            + "\" is not a replay code; it must begin with a seed, as in 17,search or 17,outage:alice@5000+2000");
        }
        String trace = parts.getLast().startsWith(TRACE) ? parts.removeLast().substring(TRACE.length()) : "";
        if (!trace.matches("([0-9a-f]{8})?")) {
            throw new IllegalArgumentException("the trace \"" + trace
                    + "\" must have eight hexadecimal digits; copy the whole replay code, or remove its trace");
        }
        long seed = Long.parseLong(parts.removeFirst());
        if (parts.isEmpty() || parts.equals(List.of("search"))) {
            return new RunSpec(seed, null, !parts.isEmpty(), trace);
        }
        return new RunSpec(
                seed,
                parts.stream()
                        .filter(part -> !part.equals("none"))
                        .map(Fault::parse)
                        .toList(),
                false,
                trace);
    }

    RunSpec withTrace(String value) {
        return new RunSpec(seed, faults, search, value);
    }

    @Override
    public String toString() {
        StringJoiner code = new StringJoiner(",").add(Long.toString(seed));
        if (search) {
            code.add("search");
        } else if (faults != null && faults.isEmpty()) {
            code.add("none");
        } else if (faults != null) {
            faults.forEach(fault -> code.add(fault.toString()));
        }
        return (trace.isEmpty() ? code : code.add(TRACE + trace)).toString();
    }
}
