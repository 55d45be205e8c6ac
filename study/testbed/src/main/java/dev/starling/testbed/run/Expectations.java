package dev.starling.testbed.run;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** Compares a command's result with a scenario's expectations by value, so that 3 equals 3.0 and true equals True. */
final class Expectations {
    private static final String OK = "ok";

    private Expectations() {}

    /**
     * Returns a description of the unmet expectations, or an empty string. Without expectations, the command only has
     * to succeed.
     */
    static String unmet(Answer answer, Map<String, String> expect) {
        if (expect.isEmpty()) {
            return answer.ok() ? "" : "the command was refused, but the scenario expects it to succeed";
        }
        List<String> unmet = new ArrayList<>();
        expect.forEach((name, wanted) -> {
            Object value =
                    name.equals(OK) ? (Object) answer.ok() : answer.fields().get(name);
            if (value == null) {
                TreeSet<String> names = new TreeSet<>(answer.fields().keySet());
                names.add(OK);
                unmet.add("expected " + name + " " + wanted + ", but the result has only the fields " + names);
            } else if (!isSame(Objects.toString(value), wanted)) {
                unmet.add("expected " + name + " " + wanted + ", not " + value);
            }
        });
        return String.join("; ", unmet);
    }

    private static boolean isSame(String value, String wanted) {
        if (value.equals("true") || value.equals("false")) {
            return value.equalsIgnoreCase(wanted);
        }
        return value.equals(wanted)
                || (isNumber(value)
                        && isNumber(wanted)
                        && new BigDecimal(value).compareTo(new BigDecimal(wanted)) == 0);
    }

    private static boolean isNumber(String text) {
        return text.matches("-?[0-9]{1,18}(\\.[0-9]{1,18})?");
    }
}
