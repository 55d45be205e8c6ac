package dev.starling.lab.experiment;

import java.awt.Color;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.knowm.xchart.VectorGraphicsEncoder;
import org.knowm.xchart.VectorGraphicsEncoder.VectorGraphicsFormat;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.XYSeries.XYSeriesRenderStyle;
import org.knowm.xchart.style.Styler.LegendLayout;
import org.knowm.xchart.style.Styler.LegendPosition;
import org.knowm.xchart.style.lines.SeriesLines;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Plots a finding: the measured values with their standard deviations, and the claimed curve with its tolerance. */
final class LabPlot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 400;
    private static final int MARKER_PIXELS = 11;
    private static final Color CLAIMED = new Color(0x1864ab);
    private static final Color MEASURED = new Color(0xb83a00);

    static {
        // Nothing is displayed, so avoid connecting to a window system or showing a dock icon.
        System.setProperty("java.awt.headless", "true");
    }

    private LabPlot() {}

    /** Returns the plot as an SVG data URI, so that the report is a single file. */
    static String dataUri(Finding finding) {
        Claim claim = finding.claim();
        XYChart chart = emptyChart(claim);
        Claim.Relation relation = claim.points().getFirst().relation();
        String claimed = switch (relation) {
            case EQUAL -> "Claimed";
            case AT_MOST -> "Claimed maximum";
            case AT_LEAST -> "Claimed minimum";
        };
        addLine(chart, claimed, claim, Claim.Point::claimed)
                .setLineStyle(SeriesLines.SOLID)
                .setLineColor(CLAIMED);
        if (relation != Claim.Relation.AT_LEAST) {
            addLine(chart, "Upper tolerance", claim, point -> point.claimed() + point.within());
        }
        if (relation != Claim.Relation.AT_MOST) {
            addLine(chart, "Lower tolerance", claim, point -> point.claimed() - point.within());
        }
        List<Summary.Spread> measured = finding.measured();
        chart.addSeries(
                        "Measured",
                        values(claim.points(), Claim.Point::x),
                        values(measured, Summary.Spread::mean),
                        values(measured, Summary.Spread::sd))
                .setXYSeriesRenderStyle(XYSeriesRenderStyle.Scatter)
                .setMarker(SeriesMarkers.CIRCLE)
                .setMarkerColor(MEASURED);
        ByteArrayOutputStream svg = new ByteArrayOutputStream();
        try {
            VectorGraphicsEncoder.saveVectorGraphic(chart, svg, VectorGraphicsFormat.SVG);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "data:image/svg+xml;base64," + Base64.getEncoder().encodeToString(svg.toByteArray());
    }

    static String title(Claim claim) {
        return PointLabels.quantity(claim, claim.points().getFirst()) + " versus " + claim.axis();
    }

    private static XYChart emptyChart(Claim claim) {
        XYChart chart = new XYChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title(title(claim))
                .xAxisTitle(claim.axis())
                .yAxisTitle(PointLabels.quantity(claim, claim.points().getFirst()))
                .build();
        chart.getStyler()
                .setYAxisDecimalPattern("#,##0.####")
                .setXAxisDecimalPattern("#,##0.####")
                .setErrorBarsColor(MEASURED)
                .setPlotGridLinesColor(new Color(0xe4e4e4))
                .setLegendPosition(LegendPosition.OutsideS)
                .setLegendLayout(LegendLayout.Horizontal)
                .setLegendBorderColor(Color.WHITE)
                .setChartBackgroundColor(Color.WHITE)
                .setMarkerSize(MARKER_PIXELS);
        return chart;
    }

    /** Adds a dashed grey line. */
    private static XYSeries addLine(XYChart chart, String name, Claim claim, ToDoubleFunction<Claim.Point> y) {
        XYSeries line = chart.addSeries(name, values(claim.points(), Claim.Point::x), values(claim.points(), y));
        line.setMarker(SeriesMarkers.NONE).setLineStyle(SeriesLines.DASH_DASH).setLineColor(Color.GRAY);
        return line;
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
