package dev.starling.lab.experiment;

import static java.util.Map.entry;

import java.util.Map;

/**
 * The human-readable names of points and of measured values. Their identifiers are JSON field names and part of stored
 * results, so those cannot be reworded.
 */
final class PointLabels {
    /** The key is the name of a value, or the names of a claim and a value where the meaning differs. */
    private static final Map<String, String> QUANTITIES = Map.ofEntries(
            entry("biasedSaves", "Saving in messages over a plain random walk (factor)"),
            entry("buildMs", "Time to build the tree (ms)"),
            entry("clustering", "Clustering coefficient"),
            entry("computations", "Computations per unit"),
            entry("connected", "Fraction of runs with a connected overlay"),
            entry("contributorSeconds", "Download time (s)"),
            entry("convergenceMs", "Time to repair the tree (ms)"),
            entry("degree", "Mean degree"),
            entry("detectionPeriods", "Periods until the first suspicion"),
            entry("difference", "s − e^(−m)"),
            entry("everybody", "Fraction of runs that reach all peers"),
            entry("excessHops", "Hops beyond the shortest path"),
            entry("falselyJudged", "Live members declared dead"),
            entry("falsePositives", "False positives"),
            entry("falsePositivesHealthy", "False positives about healthy members"),
            entry("floodReach", "Fraction of live peers reached"),
            entry("floodReachHealed", "Fraction of live peers reached"),
            entry("found", "Fraction of successful lookups"),
            entry("handicap", "Download rate of contributors relative to free riders"),
            entry("hopsMean", "Hops per lookup"),
            entry("inDegreeSd", "Standard deviation of the in-degree"),
            entry("largest", "Fraction of peers in the largest component"),
            entry("messages", "Messages per flood"),
            entry("pathLength", "Mean path length"),
            entry("perAnswer", "Fraction of the cheater's results that are wrong and accepted"),
            entry("perLiar", "Wrong results accepted per cheater"),
            entry("pingPongRate", "PING and PONG bytes per second and link"),
            entry("pingPongShare", "Fraction of bytes in PING and PONG"),
            entry("polluterTrust", "Polluters' fraction of all trust"),
            entry("precision", "Fraction of sources identified"),
            entry("ratio", "Rounds relative to no loss"),
            entry("dead-double ratio", "Messages per live peer relative to no failures"),
            entry("reach", "Fraction of live peers reached"),
            entry("flood-bound reach", "Peers reached"),
            entry("ritter-reach reach", "Peers reached"),
            entry("reachShare", "Fraction of live peers reached"),
            entry("redundancy", "Redundancy"),
            entry("redundancyFirst", "Redundancy"),
            entry("redundancyHealed", "Redundancy"),
            entry("residue", "Residue s"),
            entry("residueAfterOne", "Residue s' after the round"),
            entry("riderRate", "Relative download rate of free riders"),
            entry("ringSaves", "Saving in messages over a flood (factor)"),
            entry("roundsToAll", "Rounds until all peers have the item"),
            entry("success", "Fraction of successful searches"),
            entry("successAfter", "Fraction of successful searches"),
            entry("symmetry", "Fraction of symmetric links"),
            entry("tAve", "Mean delay t_ave (rounds)"),
            entry("time", "Duration relative to the ideal"),
            entry("tLast", "Highest delay t_last (rounds)"),
            entry("topAnswers", "Fraction of responses from the top 1 %"),
            entry("topFiles", "Fraction of files held by the top 1 %"),
            entry("traffic", "Messages per peer m"),
            entry("waitMs", "Response time (ms)"),
            entry("walkSaves", "Saving in messages over a flood (factor)"),
            entry("walkVisits", "Peers visited per search"),
            entry("wrong", "Fraction of units with a wrong result"));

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

    static String quantity(Claim claim, Claim.Point point) {
        String general = QUANTITIES.getOrDefault(point.number(), point.number());
        return QUANTITIES.getOrDefault(claim.name() + " " + point.number(), general);
    }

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
