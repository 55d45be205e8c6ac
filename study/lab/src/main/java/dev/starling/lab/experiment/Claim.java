package dev.starling.lab.experiment;

import java.util.List;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A published claim and the runs that test it. All of it is fixed before the runs.
 *
 * @param name the name on the command line
 * @param says the claim as it is commonly stated
 * @param source the origin of the claim
 * @param form a description of the closed form or the published figures
 * @param setting a description of the parameters
 * @param tolerance a description of the allowed deviation; each point has it as a number
 * @param axis the parameter in which the points differ
 * @param points the measurements
 * @param otherwise the verdict if the points exceed the tolerance
 * @param note the explanation of the expected verdict, or null if the claim is expected to hold
 */
public record Claim(
        String name,
        String says,
        String source,
        String form,
        String setting,
        String tolerance,
        String axis,
        List<Point> points,
        Verdict otherwise,
        @Nullable String note) {
    /** The number of tolerances up to which the verdict is {@link Verdict#HOLDS_WITHIN}. */
    private static final double NEARLY = 3;

    /** The result of testing a claim. */
    public enum Verdict {
        /** All points are within the tolerance. */
        HOLDS("holds"),
        /** All points are within three times the tolerance. */
        HOLDS_WITHIN("holds within"),
        /** Some points deviate further. */
        DOES_NOT_HOLD("does not hold"),
        /** The source does not fully specify its experiment, and the obvious interpretation gives different results. */
        NOT_REPRODUCIBLE("not reproducible");

        private final String words;

        Verdict(String words) {
            this.words = words;
        }

        @Override
        public String toString() {
            return words;
        }
    }

    /** The required relation of the measured value to the claimed value. */
    public enum Relation {
        EQUAL,
        AT_MOST,
        AT_LEAST
    }

    /**
     * One measurement of a claim.
     *
     * @param label the name in JSON and in stored results
     * @param x the position on the axis
     * @param experiment the experiment to run
     * @param runs the number of runs, with seeds starting at 1
     * @param number the name of the measured value
     * @param form supplies the claimed value
     * @param room supplies the tolerance
     */
    public record Point(
            String label,
            double x,
            Experiment experiment,
            int runs,
            String number,
            DoubleSupplier form,
            Relation relation,
            DoubleSupplier room) {
        /** Creates a point with a constant claimed value and tolerance. */
        public Point(
                String label,
                double x,
                Experiment experiment,
                int runs,
                String number,
                double claimed,
                Relation relation,
                double within) {
            this(label, x, experiment, runs, number, () -> claimed, relation, () -> within);
        }

        /** Returns the human-readable name of the measured value. */
        public String quantity() {
            return experiment.label(number);
        }

        /** Returns the tolerance. */
        public double within() {
            return room.getAsDouble();
        }

        /** Returns the claimed value. */
        public double claimed() {
            return form.getAsDouble();
        }

        /**
         * Returns the deviation of a measured value in multiples of the tolerance, or 0 if it satisfies the relation.
         */
        double deviation(double measured) {
            double claimed = claimed();
            double beyond = switch (relation) {
                case EQUAL -> Math.abs(measured - claimed);
                case AT_MOST -> Math.max(0, measured - claimed);
                case AT_LEAST -> Math.max(0, claimed - measured);
            };
            return Double.isNaN(beyond) ? Double.POSITIVE_INFINITY : beyond / within();
        }
    }

    /** Returns the verdict for the measured values, one per point. */
    Verdict verdict(List<Summary.Spread> measured) {
        double worst = 0;
        for (int i = 0; i < points.size(); i++) {
            worst = Math.max(worst, points.get(i).deviation(measured.get(i).mean()));
        }
        if (worst <= 1) {
            return Verdict.HOLDS;
        }
        // If a note explains a different expected verdict, a near miss does not count as holding.
        return worst <= NEARLY && note == null ? Verdict.HOLDS_WITHIN : otherwise;
    }

    /**
     * Returns a hash of the claim's name, points and tolerances, which detects outdated stored results. It does not
     * cover the code.
     */
    String fingerprint() {
        StringBuilder all = new StringBuilder(name);
        for (Point point : points) {
            all.append('|')
                    .append(point.label())
                    .append(' ')
                    .append(point.runs())
                    .append(' ')
                    .append(point.number());
            all.append(' ').append(point.claimed()).append(' ').append(point.within());
        }
        return Integer.toHexString(all.toString().hashCode());
    }
}
