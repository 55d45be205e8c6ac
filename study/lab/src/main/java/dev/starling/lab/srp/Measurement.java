package dev.starling.lab.srp;

import java.util.Locale;

/**
 * A measurement and its target.
 *
 * @param name the name used in JSON
 * @param source the origin of the claim or target
 * @param runs the number of seeds or rounds measured
 */
public record Measurement(String name, String what, String source, double value, String unit, Target aim, int runs) {
    /** The source of targets from the protocol's original description. */
    static final String DOCUMENT = "Socket Supply";

    /** The source of Starling's own additional targets. */
    static final String OURS = "Starling";

    /** The acceptable range of a measurement. */
    public record Target(double least, double most) {
        /** No target: the measurement is only reported. */
        static final Target NONE = new Target(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);

        static Target atLeast(double value) {
            return new Target(value, Double.POSITIVE_INFINITY);
        }

        static Target atMost(double value) {
            return new Target(Double.NEGATIVE_INFINITY, value);
        }

        /** Returns whether there is a target. */
        public boolean isSet() {
            return !equals(NONE);
        }

        @Override
        public String toString() {
            if (Double.isInfinite(least)) {
                return isSet() ? "≤ " + number(most) : "";
            }
            return Double.isInfinite(most) ? "≥ " + number(least) : number(least) + "…" + number(most);
        }
    }

    /** Returns whether the target is met, or true if there is no target. */
    public boolean holds() {
        return !aim.isSet() || (value >= aim.least() && value <= aim.most());
    }

    /** Returns the value with its unit. */
    public String measured() {
        return (number(value) + " " + unit).strip();
    }

    /** Returns the verdict as human-readable text. */
    public String verdict() {
        return !aim.isSet() ? "" : holds() ? "holds" : "DOES NOT HOLD";
    }

    static String number(double value) {
        int decimals = value == Math.rint(value) || Math.abs(value) >= 200 ? 0 : 2;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
