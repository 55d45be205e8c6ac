package dev.starling.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a run. Its text form is the replay code: {@code SEED,search}, {@code SEED,none} or
 * {@code SEED,FAULT,FAULT…}, optionally followed by {@code ,trace=HASH}. A seed alone means {@code SEED,search}.
 *
 * @param faults the schedule, or null to let {@link FaultSearch} derive it from the seed
 * @param trace the trace of the run that has produced this code, or an empty string
 */
record RunSpec(long seed, @Nullable List<Fault> faults, String trace) {
    private static final String TRACE = "trace=";

    RunSpec(long seed, List<Fault> faults) {
        this(seed, faults, "");
    }

    static RunSpec searching(long seed) {
        return new RunSpec(seed, null, "");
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
            return new RunSpec(seed, null, trace);
        }
        return new RunSpec(
                seed,
                parts.stream()
                        .filter(part -> !part.equals("none"))
                        .map(Fault::parse)
                        .toList(),
                trace);
    }

    /** Parses a stored code. A seed alone is refused, because its faults change with the application and with Starling. */
    static RunSpec parseRegression(String code) {
        if (code.strip().matches("\\d+(\\s*,\\s*" + TRACE + ".*)?")) {
            throw new IllegalArgumentException(
                    "the regression \"" + code + "\" is only a seed, whose faults can change;"
                            + " use the replay code with its faults from the failure's report, or add \",search\" after the seed");
        }
        return parse(code);
    }

    RunSpec withTrace(String value) {
        return new RunSpec(seed, faults, value);
    }

    @Override
    public String toString() {
        StringJoiner code = new StringJoiner(",").add(Long.toString(seed));
        if (faults == null) {
            code.add("search");
        } else if (faults.isEmpty()) {
            code.add("none");
        } else {
            faults.forEach(fault -> code.add(fault.toString()));
        }
        return (trace.isEmpty() ? code : code.add(TRACE + trace)).toString();
    }
}
