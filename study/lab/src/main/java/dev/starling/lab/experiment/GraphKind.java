package dev.starling.lab.experiment;

import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Graphs;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A family of random graphs.
 *
 * @param kind the graph model
 * @param parameter the degree, the mean degree, or the exponent
 */
public record GraphKind(Kind kind, double parameter) {
    public static final Syntax<GraphKind> SYNTAX = Syntax.of(
            "KIND", "regular:DEGREE, random:MEAN_DEGREE or powerlaw:EXPONENT, such as regular:6", GraphKind::parse);
    public static final String HELP = "Topology: regular:D (D links per peer), random:D (D links on average),"
            + " or powerlaw:EXPONENT (a few peers have many links; exponent 1 to 10).";

    /** The graph models. */
    public enum Kind {
        /** All peers have the same degree. */
        REGULAR,
        /** Links are drawn uniformly at random to give a mean degree. */
        RANDOM,
        /** The frequency of a degree, from 2 to √N, is proportional to degree^−exponent. */
        POWERLAW
    }

    private static GraphKind parse(String text) {
        if (!text.matches("regular:[0-9]{1,7}(\\.0+)?|(random|powerlaw):[0-9]{1,7}(\\.[0-9]{1,6})?")) {
            throw new IllegalArgumentException(text);
        }
        String[] parts = text.split(":");
        return new GraphKind(Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), Double.parseDouble(parts[1]));
    }

    /** Draws a random graph of this family. */
    public Graph draw(int peers, SplittableRandom random) {
        return switch (kind) {
            case REGULAR -> Graphs.regular(peers, (int) parameter, random);
            case RANDOM -> Graphs.random(peers, parameter, random);
            case POWERLAW -> Graphs.powerLaw(peers, parameter, random);
        };
    }
}
