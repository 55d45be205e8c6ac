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
    /** The graph models. */
    public enum Kind {
        /** All peers have the same degree. */
        REGULAR,
        /** Links are drawn uniformly at random to give a mean degree. */
        RANDOM,
        /** The frequency of a degree, from 2 to √N, is proportional to degree^−exponent. */
        POWERLAW
    }

    public GraphKind {
        if (kind == Kind.REGULAR && parameter != Math.rint(parameter)) {
            throw new IllegalArgumentException(
                    "the DEGREE in --graph regular:DEGREE must be a whole number, such as regular:6, not " + parameter);
        }
    }

    /**
     * Parses {@code regular:D}, {@code random:M} or {@code powerlaw:A}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static GraphKind parse(String text) {
        if (text.matches("(regular|random|powerlaw):[0-9]{1,7}(\\.[0-9]{1,6})?")) {
            int colon = text.indexOf(':');
            return new GraphKind(
                    Kind.valueOf(text.substring(0, colon).toUpperCase(Locale.ROOT)),
                    Double.parseDouble(text.substring(colon + 1)));
        }
        throw new IllegalArgumentException(
                "--graph must be regular:DEGREE, random:MEAN_DEGREE or powerlaw:EXPONENT, such as regular:6, not \""
                        + text + "\"");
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
