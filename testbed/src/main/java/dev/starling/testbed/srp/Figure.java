package dev.starling.testbed.srp;

import java.util.Locale;

/**
 * Something that was measured, beside its aim.
 *
 * @param name in JSON
 * @param source who claims it, or sets the aim
 * @param runs over how many seeds or rounds
 */
public record Figure(String name, String what, String source, double value, String unit, Aim aim, int runs) {
    /** The protocol's web document. */
    static final String DOCUMENT = "the document";

    /** Our own aims beyond it. */
    static final String OURS = "Starling";

    /** The least and the most that would do. */
    public record Aim(double least, double most) {
        /** Of what is only told. */
        static final Aim NONE = new Aim(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);

        static Aim atLeast(double value) {
            return new Aim(value, Double.POSITIVE_INFINITY);
        }

        static Aim atMost(double value) {
            return new Aim(Double.NEGATIVE_INFINITY, value);
        }

        /** Whether there is one. */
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

    /** Whether the aim is met; so it is where there is none. */
    public boolean holds() {
        return !aim.isSet() || (value >= aim.least() && value <= aim.most());
    }

    /** The value and its unit. */
    public String measured() {
        return (number(value) + " " + unit).strip();
    }

    /** For people. */
    public String verdict() {
        return !aim.isSet() ? "" : holds() ? "holds" : "DOES NOT HOLD";
    }

    static String number(double value) {
        int decimals = value == Math.rint(value) || Math.abs(value) >= 200 ? 0 : 2;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
