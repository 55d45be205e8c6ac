package dev.starling.lab.experiment;

import static java.util.Map.entry;

import java.util.Map;

/** The human-readable names of points. Their labels are JSON field names and part of stored results, so those cannot be reworded. */
final class PointLabels {
    private static final Map<String, String> LABELS = Map.ofEntries(
            entry("a link cut", "one link fails"),
            entry("from nothing", "initial tree"),
            entry("a tenth dead, seen", "10 % fail, detected"),
            entry("a tenth dead, silent", "10 % fail silently"),
            entry("the root dead, seen", "root fails, detected"),
            entry("bfs", "breadth-first tree"),
            entry("stp", "STP"),
            entry("rstp", "RSTP"),
            entry("plumtree", "Plumtree"),
            entry("pathLength", "path length"),
            entry("with", "with replacement"),
            entry("without", "without replacement"),
            entry("healed", "after the repair"),
            entry("sd", "standard deviation"),
            entry("without: members judged", "without suspicion"),
            entry("with: verdicts", "with suspicion"),
            entry("before", "before the failure"),
            entry("after", "after the failure"),
            entry("1 ping a query", "1 ping per query"),
            entry("answers", "responses"),
            entry("random:4", "random graph, mean degree 4"),
            entry("regular:4", "regular graph, degree 4"),
            entry("powerlaw:2.2", "power-law graph, exponent 2.2"),
            entry("biased with pointers", "biased walk, one-hop replication"),
            entry("none", "no pre-trusted peers"),
            entry("50 % an hour", "50 % per hour"),
            entry("20", "20 hostile nodes"),
            entry("in one unit of five", "cheats in every fifth unit"),
            entry("when trusted", "cheats while trusted"),
            entry("always", "always cheats"),
            entry("a fifth", "20 % cheaters"));

    private PointLabels() {}

    static String label(Claim.Point point) {
        return LABELS.getOrDefault(point.label(), point.label())
                .replace("first, ", "first item, ")
                .replace("healed, ", "after the repair, ")
                .replace("dead=", "failed=")
                .replace(" rounds=", ", rounds=")
                .replace(", longer", "")
                .replace(", copies", "")
                .replace(" a volunteer", " per volunteer")
                .replace("=", " = ");
    }
}
