package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import java.util.List;

/** Runs a {@link KademliaChurnExperiment}, a {@link KademliaHopsExperiment} or an {@link EclipseExperiment}. */
public final class KademliaExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure Kademlia lookups: under churn, in hops, or under an eclipse attack.",
            """
            churn prints found (the fraction of successful peer lookups), closest, provided, the lookup times, and the \
            messages per node and second; routing tables start as if the network had run for 20 minutes. hops prints the \
            path length and the rounds per lookup, for up to millions of nodes. eclipse prints success: the fraction of \
            lookups that find a provider although hostile nodes near the key hide it.
            """,
            List.of(
                    "--peers 10000 --churn 0.5 --seed 1",
                    "--measure hops --peers 1000000",
                    "--measure eclipse --hostile 20 --undefended"),
            """
            after = Records found, published after the attack
            asked = Median nodes queried
            before = Records found, published before the attack
            closest = Share of the closest nodes found
            found = Share of peers found
            foundMs = Median peer lookup, ms
            hops = Median hops
            hopsExpected = Predicted hops
            hopsMean = Average hops
            messages = Messages per node and second
            provideMs = Median publication, ms
            provided = Share of providers found
            providerMs = Median provider lookup, ms
            rounds = Median request rounds
            roundsMean = Average request rounds
            success = Share of successful lookups
            """);

    private enum Measure {
        CHURN,
        HOPS,
        ECLIPSE
    }

    private final int peers = parameters.peers(1000);
    private final Measure measure = parameters
            .choice("--measure", Measure.CHURN)
            .help("What to measure: churn (lookups while nodes leave and join), hops (the length of lookups)"
                    + " or eclipse (lookups while hostile nodes surround the key).");
    private final int searches = parameters
            .integer("--searches", 500)
            .atLeast(1)
            .help("Number of lookups per run. Under churn, there are N lookups of peers and N of content.");
    private final double churn = parameters
            .number("--churn", 0.5)
            .only(Measure.CHURN)
            .between(0, 10)
            .help("Fraction of the nodes that are replaced per hour.");
    private final int minutes =
            parameters.integer("--minutes", 60).only(Measure.CHURN).atLeast(1).help("Simulated duration in minutes.");
    private final int paths = parameters
            .integer("--paths", 3)
            .only(Measure.HOPS)
            .between(1, KademliaHopsExperiment.REQUESTS_AT_ONCE)
            .help("Number of paths that each lookup follows in parallel; no node is on two of them.");
    private final int hostile = parameters
            .integer("--hostile", 20)
            .only(Measure.ECLIPSE)
            .atLeast(0)
            .help("Number of hostile nodes that take ids close to a key in order to hide its records.");
    private final boolean undefended = parameters
            .flag("--undefended")
            .only(Measure.ECLIPSE)
            .help("Turn off the defence, by which a lookup asks more nodes if suspiciously many are close to the key.");

    public KademliaExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        return switch (measure) {
            case CHURN -> new KademliaChurnExperiment(peers, churn, minutes, searches).run(seed);
            case HOPS -> new KademliaHopsExperiment(peers, paths, searches).run(seed);
            case ECLIPSE -> new EclipseExperiment(peers, hostile, !undefended, searches).run(seed);
        };
    }
}
