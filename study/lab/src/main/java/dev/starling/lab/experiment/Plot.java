package dev.starling.lab.experiment;

import java.awt.Color;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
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

/** A line chart for an {@link Html} report. */
public final class Plot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 400;
    private static final int MARKER_PIXELS = 11;
    private static final int LEGEND_ENTRIES_IN_A_ROW = 4;
    private static final Color MEASURED = new Color(0xb83a00);
    /** The Okabe-Ito palette, which suits colour-blind readers. Dash patterns distinguish the lines further. */
    private static final int[] COLOURS = {0x0072b2, 0xd55e00, 0x009e73, 0xcc79a7, 0xe69f00, 0x56b4e9, 0x777777};

    static {
        // Nothing is displayed, so avoid connecting to a window system or showing a dock icon.
        System.setProperty("java.awt.headless", "true");
    }

    private final XYChart chart;

    Plot(String title, String xAxis, String yAxis) {
        chart = new XYChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title(title)
                .xAxisTitle(xAxis)
                .yAxisTitle(yAxis)
                .build();
        chart.getStyler()
                .setYAxisDecimalPattern("#,##0.####")
                .setXAxisDecimalPattern("#,##0.####")
                .setErrorBarsColor(MEASURED)
                .setPlotGridLinesColor(new Color(0xe4e4e4))
                .setLegendBorderColor(Color.WHITE)
                .setChartBackgroundColor(Color.WHITE)
                .setMarkerSize(MARKER_PIXELS);
    }

    /** Creates a plot whose vertical axis runs from 0 to 1. */
    public static Plot ofFractions(String title, String xAxis) {
        Plot plot = new Plot(title, xAxis, "fraction");
        plot.chart.getStyler().setYAxisMin(0.0).setYAxisMax(1.0);
        return plot;
    }

    /** Adds a line in the next colour. */
    public void line(String name, double[] x, double[] y) {
        int index = chart.getSeriesMap().size();
        series(name, x, y)
                .setLineStyle(
                        index % 3 == 0
                                ? SeriesLines.SOLID
                                : index % 3 == 1 ? SeriesLines.DASH_DASH : SeriesLines.DASH_DOT)
                .setLineColor(new Color(COLOURS[index % COLOURS.length]));
    }

    /** Adds a dashed grey line. */
    void limit(String name, double[] x, double[] y) {
        series(name, x, y).setLineStyle(SeriesLines.DASH_DASH).setLineColor(Color.GRAY);
    }

    /** Adds points with error bars. */
    void points(String name, double[] x, double[] y, double[] error) {
        chart.addSeries(name, x, y, error)
                .setXYSeriesRenderStyle(XYSeriesRenderStyle.Scatter)
                .setMarker(SeriesMarkers.CIRCLE)
                .setMarkerColor(MEASURED);
    }

    private XYSeries series(String name, double[] x, double[] y) {
        XYSeries line = chart.addSeries(name, x, y);
        line.setMarker(SeriesMarkers.NONE);
        return line;
    }

    /** Returns an image element that contains the plot as SVG. */
    public String html() {
        boolean inARow = chart.getSeriesMap().size() <= LEGEND_ENTRIES_IN_A_ROW;
        chart.getStyler()
                .setLegendPosition(inARow ? LegendPosition.OutsideS : LegendPosition.OutsideE)
                .setLegendLayout(inARow ? LegendLayout.Horizontal : LegendLayout.Vertical);
        ByteArrayOutputStream svg = new ByteArrayOutputStream();
        try {
            VectorGraphicsEncoder.saveVectorGraphic(chart, svg, VectorGraphicsFormat.SVG);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "<img alt=\"" + Html.escaped(chart.getTitle()) + "\" src=\"data:image/svg+xml;base64,"
                + Base64.getEncoder().encodeToString(svg.toByteArray()) + "\">\n";
    }
}
