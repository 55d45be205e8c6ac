package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.testbed.MainJob.Row;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Prints the table of a testbed's peers. */
final class PeerTable {
    private static final int TERMINAL_COLUMNS = 80;
    /** The columns of the four numbers and of all gaps. */
    private static final int FIXED_COLUMNS = 32;

    private static final int ID_COLUMNS_MIN = 6;

    private PeerTable() {}

    /** On a terminal, an id that does not fit loses its beginning, which all libp2p ids share. */
    static void print(Console console, List<Row> rows, boolean terminal) {
        int addressWidth = width(rows, "address", Row::address);
        int natWidth = width(rows, "nat", Row::natType);
        int available = Math.max(ID_COLUMNS_MIN, TERMINAL_COLUMNS - FIXED_COLUMNS - addressWidth - natWidth);
        int idWidth = Math.min(width(rows, "id", Row::id), terminal ? available : Integer.MAX_VALUE);
        String form = "%4s  %-" + idWidth + "s  %-" + addressWidth + "s  %-" + natWidth + "s %5s %8s %6s";
        String head = String.format(Locale.ROOT, form, "peer", "id", "address", "nat", "links", "received", "cached");
        console.out().line(console.paint().strong(head));
        for (Row row : rows) {
            int excess = row.id().length() - idWidth;
            String id = excess > 0 ? "…" + row.id().substring(excess + 1) : row.id();
            console.out()
                    .line(String.format(
                            Locale.ROOT,
                            form,
                            row.number(),
                            id,
                            row.address(),
                            row.natType(),
                            row.links(),
                            row.received(),
                            row.cached()));
        }
        console.out().flush();
    }

    private static int width(List<Row> rows, String title, Function<Row, String> cell) {
        return rows.stream().map(cell).mapToInt(String::length).reduce(title.length(), Math::max);
    }
}
