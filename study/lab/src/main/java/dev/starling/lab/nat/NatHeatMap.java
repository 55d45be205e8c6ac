package dev.starling.lab.nat;

import dev.starling.lab.nat.NatMatrix.Cell;
import java.time.Duration;
import java.util.Locale;

/**
 * Renders a {@link NatMatrix} as a heat map: green for direct connections, shaded by time; amber for relayed ones; red
 * for no connection.
 */
public final class NatHeatMap {
    private static final int SIDE = 58;
    private static final int LEFT = 90;
    private static final int TOP = 70;

    private NatHeatMap() {}

    /** Returns a standalone SVG document. */
    public static String svg(NatMatrix matrix) {
        int size = matrix.kinds().size();
        StringBuilder out = new StringBuilder();
        out.append(String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\" font-size=\"12\">\n"
                        + "<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>\n"
                        + "<text x=\"10\" y=\"22\" font-size=\"15\">Time to a direct connection in ms (%s); each row is a caller</text>\n",
                LEFT + size * SIDE + 20,
                TOP + size * SIDE + 20,
                matrix.transport().word()));
        for (int i = 0; i < size; i++) {
            String name = matrix.kinds().get(i).word();
            out.append(text(LEFT + i * SIDE + SIDE / 2, TOP - 8, "middle", name));
            out.append(text(LEFT - 8, TOP + i * SIDE + SIDE / 2 + 4, "end", name));
        }
        for (Cell cell : matrix.cells()) {
            int x = LEFT + matrix.kinds().indexOf(cell.called()) * SIDE;
            int y = TOP + matrix.kinds().indexOf(cell.caller()) * SIDE;
            out.append(String.format(
                    Locale.ROOT,
                    "<g><title>%s</title><rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/></g>\n",
                    tip(cell),
                    x,
                    y,
                    SIDE - 2,
                    SIDE - 2,
                    color(cell)));
            out.append(text(x + SIDE / 2 - 1, y + SIDE / 2 + 4, "middle", label(cell)));
        }
        return out.append("</svg>\n").toString();
    }

    private static String text(int x, int y, String anchor, String text) {
        return String.format(Locale.ROOT, "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>\n", x, y, anchor, text);
    }

    /** Returns a cell's label: the time to a direct connection, or else the kind of result. */
    public static String label(Cell cell) {
        if (cell.direct() > 0) {
            String time = cell.directAfter()
                    .map(Duration::toMillis)
                    .map(String::valueOf)
                    .orElse("");
            return cell.direct() < 1 ? time + "·" + Math.round(100 * cell.direct()) + "%" : time;
        }
        return cell.connected() > 0 ? "relay" : "none";
    }

    private static String tip(Cell cell) {
        return String.format(
                Locale.ROOT,
                "%s to %s: %.0f%% connected, %.0f%% direct, mostly %s",
                cell.caller().word(),
                cell.called().word(),
                100 * cell.connected(),
                100 * cell.direct(),
                cell.way());
    }

    private static String color(Cell cell) {
        if (cell.direct() == 0) {
            return cell.connected() > 0 ? "#f5c26b" : "#e07a6e";
        }
        double seconds = cell.directAfter().orElse(Duration.ZERO).toMillis() / 1000.0;
        // Fade from full green at 0 s to pale green at 3 s.
        int fade = (int) Math.min(110, 110 * seconds / 3);
        return String.format(Locale.ROOT, "#%02x%02x%02x", 96 + fade, 190 + fade / 3, 110 + fade);
    }
}
