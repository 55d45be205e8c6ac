package dev.starling.testbed.check;

import dev.starling.testbed.run.Verdict;
import java.util.function.ToDoubleFunction;

/** Checks that a metric of the final state is within bounds. */
record RangeChecker(String what, ToDoubleFunction<Ending> figure, double least, double most) implements Checker {
    @Override
    public Verdict verdict(Ending ending) {
        double value = figure.applyAsDouble(ending);
        String description =
                what + ": " + (value == Math.rint(value) ? String.valueOf((long) value) : String.valueOf(value));
        return value >= least && value <= most
                ? Verdict.held(description)
                : Verdict.broken(description + ", expected "
                        + (least == most ? plain(least) : "between " + plain(least) + " and " + plain(most)));
    }

    private static String plain(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? String.valueOf((long) value)
                : String.valueOf(value);
    }
}
