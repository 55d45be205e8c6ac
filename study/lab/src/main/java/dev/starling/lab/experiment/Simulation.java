package dev.starling.lab.experiment;

import java.util.ArrayList;
import java.util.List;

/**
 * A subcommand of {@code starling simulate}, with values for its parameters. A subclass declares each parameter once, as a field:
 *
 * <pre>{@code
 * private final int fanout = parameters.integer("--fanout", 1).atLeast(1).help("Number of peers to contact.");
 * }</pre>
 *
 * <p>The declaration returns the given value or the default, and throws an {@link IllegalArgumentException} with a message for the user if
 * the value is invalid. The command line, the help, the reports and the requests to other machines all derive from the {@linkplain
 * #parameters() list of declarations}. The help creates an instance with the defaults, so a constructor must be cheap.
 *
 * <p>A subclass also implements {@link Experiment} or {@link Survey}.
 */
public abstract class Simulation {
    /**
     * The texts that describe a simulation.
     *
     * @param summary one sentence for the list of simulations
     * @param description the help's paragraphs, one per line
     * @param examples the options of each example
     * @param labels a line {@code NAME = LABEL} for each value of an outcome
     */
    public record About(String summary, String description, List<String> examples, String labels) {}

    protected final Parameters parameters;
    private final About about;

    protected Simulation(Parameters parameters, About about) {
        this.parameters = parameters;
        this.about = about;
    }

    public final About about() {
        return about;
    }

    /** Returns the parameters in the order of their declarations. */
    public final List<Parameter> parameters() {
        return parameters.declared();
    }

    /** Returns the number of runs for a user who chooses none. */
    public int defaultRuns() {
        return 10;
    }

    /** Returns the human-readable name of a measured value, or the name itself if it has no label. */
    public final String label(String name) {
        String start = name + " = ";
        return about.labels()
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .findFirst()
                .orElse(name);
    }

    /** Returns the arguments of {@code starling simulate} that recreate this simulation: its name, and the parameters in effect. */
    public final List<String> words() {
        List<String> words = new ArrayList<>(List.of(parameters.simulation()));
        parameters().forEach(parameter -> words.addAll(parameter.words()));
        return words;
    }

    /** Returns the command line that repeats some runs. */
    public final String command(long firstSeed, int runs) {
        return "starling simulate " + this + " --seed " + firstSeed + " --runs " + runs;
    }

    /** Rejects a combination of values that no single declaration can express. */
    protected static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof Simulation that && words().equals(that.words());
    }

    @Override
    public final int hashCode() {
        return words().hashCode();
    }

    @Override
    public final String toString() {
        return String.join(" ", words());
    }
}
