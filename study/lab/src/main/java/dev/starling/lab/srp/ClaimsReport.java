package dev.starling.lab.srp;

import dev.starling.lab.experiment.Html;
import dev.starling.lab.experiment.Plot;
import java.util.List;

/** The HTML report of {@link SrpClaims}. */
final class ClaimsReport {
    private static final String SETTING = """
            <p>The production code runs in virtual time. There are two bootstrap nodes.
            Half of the peers subscribe, 30 % are behind symmetric NATs, the one-way latency is 20 to 120 ms, and 1 % of the packets are lost.</p>
            <p>The source "Socket Supply" is that company's original description of the protocol, from January 2023. "Starling" marks Starling's own claims.</p>
            """;
    private static final String ABSENCE = """
            <p>In the experiment on offline delivery, a peer publishes with a TTL of 36 h and leaves, and a day later a reader joins for the first time. All other
            peers are online for eight hours, a third never return, and the bootstrap nodes cache nothing. All peers have public addresses, and send one
            heartbeat where real ones send forty.</p>
            """;
    private static final String COLUMNS =
            "<table><tr><th>claim<th>source<th class=n>measured<th class=n>target<th class=n>runs<th>verdict</tr>\n";

    private ClaimsReport() {}

    /**
     * Returns the page.
     *
     * @param command the command line that repeats the runs
     * @param absence whether they include the experiment on offline delivery
     */
    static String html(String command, boolean absence, List<Measurement> figures, List<Plot> plots) {
        StringBuilder body = new StringBuilder(SETTING + (absence ? ABSENCE : ""))
                .append("<p>To repeat the runs: <code>" + Html.escaped(command) + "</code></p>\n" + COLUMNS);
        for (Measurement figure : figures) {
            body.append("<tr><td>" + figure.what() + "<td>" + figure.source().replace(" %", "&nbsp;%"))
                    .append("<td class=n>" + figure.measured() + "<td class=n>" + figure.aim() + "<td class=n>"
                            + figure.runs())
                    .append("<td>" + Html.verdict(figure.holds(), figure.verdict()) + "</tr>\n");
        }
        body.append("</table>\n");
        plots.forEach(plot -> body.append("<p>" + plot.html()));
        return Html.page("Claims about the Stream Relay Protocol, tested in simulation", body);
    }
}
