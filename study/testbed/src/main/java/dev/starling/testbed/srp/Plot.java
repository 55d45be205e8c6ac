package dev.starling.testbed.srp;

import java.util.List;
import java.util.Locale;

/**
 * A line chart of fractions.
 *
 * @param xMax the end of the x axis, which starts at 0; the y axis runs from 0 to 100 %
 */
public record Plot(String title, String xAxis, double xMax, List<Curve> curves) {
    private static final int LEFT = 56;
    private static final int TOP = 12;
    private static final int WIDTH = 560;
    private static final int HEIGHT = 240;
    private static final int MARKS = 4;
    private static final int LEGEND_ROW = 20;
    /** The Okabe-Ito palette, which suits colour-blind readers. Dash patterns distinguish the curves further. */
    private static final List<String> COLOURS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#777777");

    /**
     * A point of a curve.
     *
     * @param share a fraction from 0 to 1
     */
    public record Point(double x, double share) {}

    /** One line. */
    public record Curve(String name, List<Point> points) {}

    /** Returns an inline SVG element. Its texts are not escaped, because they all come from this program. */
    String svg() {
        int legendAt = TOP + HEIGHT + 64;
        StringBuilder svg = new StringBuilder(String.format(
                Locale.ROOT,
                "<svg role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %d %d\" font-size=\"13\" fill=\"currentColor\">",
                title,
                LEFT + WIDTH + 24,
                legendAt + LEGEND_ROW * curves.size()));
        for (int i = 0; i <= MARKS; i++) {
            int y = TOP + HEIGHT - HEIGHT * i / MARKS;
            svg.append(String.format(Locale.ROOT, "<path d=\"M%d %dh%d\" stroke=\"#8884\"/>", LEFT, y, WIDTH));
            svg.append(text(LEFT - 8, y + 4, "end", 100 * i / MARKS + " %"));
            svg.append(
                    text(LEFT + WIDTH * i / MARKS, TOP + HEIGHT + 20, "middle", Measurement.number(xMax * i / MARKS)));
        }
        svg.append(text(LEFT + WIDTH / 2, TOP + HEIGHT + 40, "middle", xAxis));
        for (int i = 0; i < curves.size(); i++) {
            String stroke = String.format(
                    Locale.ROOT,
                    "fill=\"none\" stroke=\"%s\" stroke-width=\"2\" stroke-dasharray=\"%s\"",
                    COLOURS.get(i % COLOURS.size()),
                    i % 3 == 0 ? "none" : i % 3 == 1 ? "8 3" : "2 3");
            svg.append("<polyline ").append(stroke).append(" points=\"");
            for (Point point : curves.get(i).points()) {
                svg.append(String.format(
                        Locale.ROOT,
                        "%.1f,%.1f ",
                        LEFT + WIDTH * point.x() / xMax,
                        TOP + HEIGHT * (1 - point.share())));
            }
            svg.append(String.format(
                    Locale.ROOT, "\"/><path d=\"M%d %dh32\" %s/>", LEFT, legendAt + LEGEND_ROW * i - 4, stroke));
            svg.append(text(
                    LEFT + 40, legendAt + LEGEND_ROW * i, "start", curves.get(i).name()));
        }
        return svg.append("</svg>").toString();
    }

    private static String text(int x, int y, String anchor, String words) {
        return String.format(Locale.ROOT, "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>", x, y, anchor, words);
    }
}
