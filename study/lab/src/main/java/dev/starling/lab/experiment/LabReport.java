package dev.starling.lab.experiment;

import static dev.starling.lab.experiment.Html.escaped;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats findings as Markdown and HTML, grouped by subject. */
public final class LabReport {
    /** The header of the Markdown table of claims. */
    public static final String HEAD =
            "| name | claim | source | closed form or figures | setting | tolerance | verdict |\n"
                    + "|---|---|---|---|---|---|---|";

    private static final String INTRODUCTION = """
            <p>Each claim was tested on Starling's protocol code in virtual time, with a tolerance that was fixed in advance. A claim
            <b>holds</b> if the mean of the runs is within the tolerance at every point, and <b>does not hold</b> if it is clearly outside.
            It is <b>not reproducible</b> if its source does not specify the experiment fully and the simulation gives another result.
            <p>Most citations and their figures have not been checked against the publications. The manual's page on the laboratory names those that have.
            In the plots, the error bars show one standard deviation (SD) of the runs.</p>
            """;

    private static final String POINT_COLUMNS =
            "<tr><th>Case<th>Quantity<th class=n>Claimed<th class=n>Measured mean<th class=n>SD"
                    + "<th class=n>Minimum<th class=n>Maximum<th class=n>Runs</tr>\n";

    private LabReport() {}

    /** Returns a finding's row in the table of claims. */
    public static String row(Finding finding) {
        Claim claim = finding.claim();
        return "| "
                + String.join(
                        " | ",
                        claim.name(),
                        claim.says(),
                        claim.source(),
                        claim.form(),
                        claim.setting(),
                        claim.tolerance(),
                        verdict(finding))
                + " |";
    }

    /** Returns the verdict as text, including the largest deviation for {@link Claim.Verdict#HOLDS_WITHIN}. */
    public static String verdict(Finding finding) {
        return finding.verdict() == Claim.Verdict.HOLDS_WITHIN
                ? String.format(Locale.ROOT, "%s %.1f times the tolerance", finding.verdict(), finding.worst())
                : finding.verdict().toString();
    }

    /** Returns the human-readable name of a point. */
    public static String label(Claim.Point point) {
        return PointLabels.label(point);
    }

    private static Map<Catalogue.Subject, List<Finding>> bySubject(List<Finding> findings) {
        return findings.stream()
                .collect(Collectors.groupingBy(
                        finding -> Catalogue.subjectOf(finding.claim().name()),
                        LinkedHashMap::new,
                        Collectors.toList()));
    }

    /** Returns a heading, the symbols and a table of claims for each subject. */
    static String markdown(List<Finding> findings) {
        StringBuilder text = new StringBuilder();
        bySubject(findings).forEach((subject, ofSubject) -> {
            text.append("### " + subject.title() + "\n\n");
            subject.symbols().forEach(symbol -> text.append("- **" + symbol.name() + "**: " + symbol.meaning() + "\n"));
            text.append("\n" + HEAD + "\n");
            ofSubject.forEach(finding -> text.append(row(finding) + "\n"));
            text.append('\n');
        });
        return text.toString().stripTrailing() + "\n";
    }

    /** Returns the report as one self-contained HTML page. */
    static String html(List<Finding> findings) {
        Map<Catalogue.Subject, List<Finding>> subjects = bySubject(findings);
        StringBuilder page = new StringBuilder(INTRODUCTION + "<h2>Summary</h2>\n<table class=summary>\n");
        subjects.forEach((subject, ofSubject) -> {
            page.append("<tr><th colspan=2>" + escaped(subject.title()) + "</tr>\n");
            for (Finding finding : ofSubject) {
                page.append("<tr><td><a href=\"#" + escaped(finding.claim().name()) + "\">"
                        + escaped(finding.claim().says()) + "</a><td>" + coloured(finding) + "</tr>\n");
            }
        });
        page.append("</table>\n");
        subjects.forEach((subject, ofSubject) -> {
            page.append("<h2>" + escaped(subject.title()) + "</h2>\n");
            if (!subject.symbols().isEmpty()) {
                page.append("<dl class=symbols>\n");
                subject.symbols().forEach(symbol -> page.append(definition(symbol.name(), symbol.meaning())));
                page.append("</dl>\n");
            }
            ofSubject.forEach(finding -> section(page, finding));
        });
        return Html.page("Claims about peer-to-peer networks, tested in simulation", page);
    }

    private static String definition(String term, String text) {
        return "<dt>" + escaped(term) + "<dd>" + escaped(text) + "\n";
    }

    private static void section(StringBuilder page, Finding finding) {
        Claim claim = finding.claim();
        page.append("<h3 id=\"" + escaped(claim.name()) + "\">" + escaped(claim.says()) + "</h3>\n")
                .append("<dl>\n<dt>Verdict<dd>" + coloured(finding) + "\n")
                .append(claim.note() == null ? "" : definition("Explanation", claim.note()))
                .append(definition("Source", claim.source()))
                .append(definition("Prediction", claim.form()))
                .append(definition("Setting", claim.setting()))
                .append(definition("Tolerance", claim.tolerance()))
                .append("<dt>Command<dd><code>starling lab run " + escaped(claim.name()) + "</code>\n</dl>\n");
        if (LabPlot.isCurve(claim)) {
            page.append(LabPlot.of(finding).html());
        }
        page.append("<div class=scroll tabindex=0><table>" + POINT_COLUMNS);
        for (int i = 0; i < finding.measured().size(); i++) {
            Claim.Point point = claim.points().get(i);
            Summary.Spread spread = finding.measured().get(i);
            String relation = switch (point.relation()) {
                case EQUAL -> "";
                case AT_MOST -> "≤ ";
                case AT_LEAST -> "≥ ";
            };
            page.append("<tr><td>" + escaped(label(point)) + "<td>" + escaped(point.quantity()))
                    .append("<td class=n>" + relation + number(point.claimed()));
            for (double n : new double[] {spread.mean(), spread.sd(), spread.min(), spread.max()}) {
                page.append("<td class=n>" + number(n));
            }
            page.append("<td class=n>" + point.runs() + "</tr>\n");
        }
        page.append("</table></div>\n" + commands(claim));
    }

    /** Lists the parameters of a claim's experiments, as the commands that repeat them. */
    private static String commands(Claim claim) {
        StringBuilder items = new StringBuilder();
        for (Sweep sweep : Laboratory.sweeps(claim)) {
            if (sweep.experiment() instanceof Simulation simulation) {
                items.append("<li><code>" + escaped(simulation.command(sweep.firstSeed(), sweep.runs())) + "</code>\n");
            }
        }
        return items.isEmpty() ? "" : "<details><summary>Parameters</summary><ul>\n" + items + "</ul></details>\n";
    }

    private static String coloured(Finding finding) {
        boolean holds = finding.verdict() == Claim.Verdict.HOLDS || finding.verdict() == Claim.Verdict.HOLDS_WITHIN;
        return Html.verdict(holds, verdict(finding));
    }

    private static String number(double number) {
        if (number == Math.rint(number) && Math.abs(number) < 1e15) {
            return String.valueOf((long) number);
        }
        // Use four significant digits, and avoid exponents so that the column stays uniform.
        return String.format(
                Locale.ROOT, Math.abs(number) >= 1000 && Math.abs(number) < 1e15 ? "%.0f" : "%.4g", number);
    }
}
