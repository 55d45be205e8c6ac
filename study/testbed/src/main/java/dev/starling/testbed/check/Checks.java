package dev.starling.testbed.check;

import dev.starling.internal.core.text.Shares;
import dev.starling.internal.core.text.Times;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.run.Verdict;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Creates checkers by the names that scenario files use. */
public final class Checks {
    private static final Map<String, Function<String, Checker>> BY_NAME =
            Collections.unmodifiableMap(new TreeMap<>(Map.of(
                    "coverage", text -> DeliveryChecks.coverage(Shares.parse(text)),
                    "once-only", text -> yes(text, DeliveryChecks::onceOnly),
                    "delivered-within", text -> DeliveryChecks.within(Times.parse(text)),
                    "causality", text -> yes(text, new CausalityChecker()),
                    "cuts-hold", text -> yes(text, new CutChecker()),
                    "parts", text -> exactly("parts", Ending::parts, text),
                    "peers", text -> exactly("peers", ending -> ending.peers().size(), text),
                    "links", text -> exactly("links", ending -> ending.links().size(), text),
                    "pings-answered",
                            text -> new RangeChecker("pings answered", Checks::answered, Shares.parse(text), 1),
                    "degree-at-most", text -> degreeAtMost(number(text)))));

    private Checks() {}

    /**
     * Returns the checker for {@code name = value}.
     *
     * @throws IllegalArgumentException if the name is unknown or the value is invalid
     */
    public static Checker of(String name, String value) {
        Function<String, Checker> make = BY_NAME.get(name);
        if (make == null) {
            throw new IllegalArgumentException(
                    "there is no check \"" + name + "\"; the checks are " + BY_NAME.keySet());
        }
        try {
            return make.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the check " + name + " = " + value + ": " + e.getMessage(), e);
        }
    }

    /** Returns all names, sorted. */
    public static Set<String> names() {
        return BY_NAME.keySet();
    }

    private static Checker yes(String text, Checker checker) {
        if (!text.equalsIgnoreCase("true")) {
            throw new IllegalArgumentException("the only valid value is true; leave the check out to disable it");
        }
        return checker;
    }

    private static Checker exactly(String what, ToDoubleFunction<Ending> figure, String text) {
        double number = number(text);
        return new RangeChecker(what, figure, number, number);
    }

    private static Checker degreeAtMost(double most) {
        Checker range = new RangeChecker("highest degree", Checks::degree, 0, most);
        return ending -> ending.links().isEmpty() ? Verdict.broken("there are no links") : range.verdict(ending);
    }

    private static double number(String text) {
        if (!text.matches("[0-9]{1,9}(\\.[0-9]{1,9})?")) {
            throw new IllegalArgumentException("the value must be a number, such as 3");
        }
        return Double.parseDouble(text);
    }

    private static double answered(Ending ending) {
        return ending.summary().pingsSent() == 0
                ? 0
                : (double) ending.summary().pingsAnswered() / ending.summary().pingsSent();
    }

    private static double degree(Ending ending) {
        Map<Integer, Integer> degrees = new HashMap<>();
        for (Edge edge : ending.links()) {
            degrees.merge(edge.low(), 1, Integer::sum);
            degrees.merge(edge.high(), 1, Integer::sum);
        }
        return degrees.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    }
}
