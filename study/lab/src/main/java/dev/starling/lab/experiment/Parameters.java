package dev.starling.lab.experiment;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values that were given to one {@link Simulation}, and the parameters that it has declared so far. */
public final class Parameters {
    private final String simulation;
    private final Map<String, String> given;
    private final List<Parameter> declared = new ArrayList<>();

    /**
     * Creates the parameters for one instance of a simulation.
     *
     * @param given the values as they were typed, by the names of their options; a flag has the value {@code true}
     */
    public Parameters(String simulation, Map<String, String> given) {
        this.simulation = simulation;
        this.given = Map.copyOf(given);
    }

    /** Begins the declaration of a parameter whose default is written as a user would type it. */
    public <T> Declaration<T> of(String name, Syntax<T> syntax, String byDefault) {
        return new Declaration<>(this, name, syntax, byDefault);
    }

    public Declaration<Integer> integer(String name, int byDefault) {
        return of(name, Syntax.INTEGER, Syntax.text(byDefault));
    }

    public Declaration<Double> number(String name, double byDefault) {
        return of(name, Syntax.NUMBER, Syntax.text(byDefault));
    }

    /** Begins the declaration of a fraction from 0 to 1, which may be typed as a percentage. */
    public Declaration<Double> share(String name, double byDefault) {
        return of(name, Syntax.SHARE, Syntax.text(byDefault)).between(0, 1);
    }

    public Declaration<Long> bytes(String name, String byDefault) {
        return of(name, Syntax.BYTES, byDefault);
    }

    /** Begins the declaration of a duration, whose bounds are in seconds. */
    public Declaration<Duration> duration(String name, String byDefault) {
        return of(name, Syntax.DURATION, byDefault).unit("s");
    }

    public <E extends Enum<E>> Declaration<E> choice(String name, E byDefault) {
        return of(name, Syntax.oneOf(byDefault.getDeclaringClass()), Syntax.text(byDefault));
    }

    public Declaration<Boolean> onOff(String name, boolean byDefault) {
        return of(name, Syntax.SWITCH, Syntax.text(byDefault));
    }

    public Declaration<Boolean> flag(String name) {
        return of(name, Syntax.FLAG, "");
    }

    /** Begins the declaration of an output file. An empty path stands for none. */
    public Declaration<String> file(String name, String byDefault) {
        return of(name, Syntax.FILE, byDefault);
    }

    // The following parameters mean the same in several simulations.

    public int peers(int byDefault) {
        return peers(byDefault, 2, Double.POSITIVE_INFINITY);
    }

    public int peers(int byDefault, int min, double max) {
        return integer("--peers", byDefault).between(min, max).help("Number of simulated peers.");
    }

    public double dead() {
        return share("--dead", 0)
                .below(1)
                .help("Fraction of the peers that are down from the start, without the others knowing.");
    }

    public double loss() {
        return loss(0, 1);
    }

    public double loss(double byDefault, double max) {
        return share("--loss", byDefault).atMost(max).help("Probability that a transmission is lost.");
    }

    public GraphKind graph(String byDefault) {
        return of("--graph", GraphKind.SYNTAX, byDefault).help(GraphKind.HELP);
    }

    public int latencyTicks() {
        return integer("--latency-ticks", 1)
                .atLeast(1)
                .help("Each message takes a random 1 to N ticks, which are the simulator's time steps.");
    }

    public Latency latency() {
        return of("--latency-ms", Latency.SYNTAX, "20..120")
                .help("Range of the one-way latency in milliseconds; each pair of peers gets a random value.");
    }

    public boolean isGiven(String name) {
        return given.containsKey(name);
    }

    @Nullable
    String given(String name) {
        return given.get(name);
    }

    String simulation() {
        return simulation;
    }

    void add(Parameter parameter) {
        declared.add(parameter);
    }

    List<Parameter> declared() {
        return List.copyOf(declared);
    }

    /** Returns the earlier parameter that has this constant among its choices. */
    Parameter offering(Enum<?> choice) {
        return declared.stream()
                .filter(parameter -> choice.getDeclaringClass().isInstance(parameter.value()))
                .findFirst()
                .orElseThrow();
    }
}
