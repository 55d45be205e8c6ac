package dev.starling.lab.experiment;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Plots a finding: the measured values with their standard deviations, and the claimed curve with its tolerance. */
final class LabPlot {
    private LabPlot() {}

    static Plot of(Finding finding) {
        Claim claim = finding.claim();
        List<Claim.Point> points = claim.points();
        String quantity = points.getFirst().quantity();
        Plot plot = new Plot(quantity + " versus " + claim.axis(), claim.axis(), quantity);
        double[] x = values(points, Claim.Point::x);
        Claim.Relation relation = points.getFirst().relation();
        String claimed = switch (relation) {
            case EQUAL -> "Claimed";
            case AT_MOST -> "Claimed maximum";
            case AT_LEAST -> "Claimed minimum";
        };
        plot.line(claimed, x, values(points, Claim.Point::claimed));
        if (relation != Claim.Relation.AT_LEAST) {
            plot.limit("Upper tolerance", x, values(points, point -> point.claimed() + point.within()));
        }
        if (relation != Claim.Relation.AT_MOST) {
            plot.limit("Lower tolerance", x, values(points, point -> point.claimed() - point.within()));
        }
        List<Summary.Spread> measured = finding.measured();
        plot.points("Measured", x, values(measured, Summary.Spread::mean), values(measured, Summary.Spread::sd));
        return plot;
    }

    private static <T> double[] values(List<T> items, ToDoubleFunction<T> value) {
        return items.stream().mapToDouble(value).toArray();
    }

    /**
     * Returns whether the points form one curve. They do not if they measure different values, or if they are separate
     * cases that are only numbered from 0.
     */
    static boolean isCurve(Claim claim) {
        List<Claim.Point> points = claim.points();
        return points.size() > 2
                && points.stream().map(Claim.Point::number).distinct().count() == 1
                && points.stream().mapToDouble(Claim.Point::x).distinct().count() == points.size()
                && IntStream.range(0, points.size()).anyMatch(i -> points.get(i).x() != i);
    }
}
