package dev.starling.lab.experiment;

import dev.starling.internal.core.util.Statistics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Summary statistics over several outcomes of one experiment. */
public final class Summary {
    /**
     * The statistics of one measured value over all runs. Runs in which it is NaN are counted and otherwise excluded.
     *
     * @param missing the number of runs in which the value is NaN
     * @param sd the sample standard deviation, or 0 for a single run
     */
    public record Spread(
            String name,
            int missing,
            double mean,
            double sd,
            double min,
            double p50,
            double p90,
            double p99,
            double max) {}

    private final int runs;
    private final Map<String, Spread> spreads = new LinkedHashMap<>();
    private final Map<String, double[]> rows = new LinkedHashMap<>();

    /** Summarizes one or more outcomes. */
    public Summary(List<Outcome> outcomes) {
        runs = outcomes.size();
        List<Outcome.Value> names = outcomes.getFirst().values();
        for (int i = 0; i < names.size(); i++) {
            int at = i;
            List<double[]> numbers =
                    outcomes.stream().map(o -> o.values().get(at).numbers()).toList();
            String name = names.get(i).name();
            if (names.get(i).row()) {
                rows.put(name, meanRow(numbers));
            } else {
                spreads.put(
                        name,
                        spread(name, numbers.stream().mapToDouble(n -> n[0]).toArray()));
            }
        }
    }

    /** Returns the number of runs. */
    public int runs() {
        return runs;
    }

    /** Returns the statistics of all numbers, in the order in which a run reports them. */
    public List<Spread> spreads() {
        return new ArrayList<>(spreads.values());
    }

    /**
     * Returns the statistics of one number.
     *
     * @throws IllegalArgumentException if no number has this name
     */
    public Spread of(String name) {
        Spread spread = spreads.get(name);
        if (spread == null) {
            throw new IllegalArgumentException(
                    "nothing named " + name + " was measured; the measurements are " + spreads.keySet());
        }
        return spread;
    }

    /** Returns the mean of one number. */
    public double mean(String name) {
        return of(name).mean();
    }

    /** Returns the element-wise means of the rows. A shorter row is extended with its last element. */
    public Map<String, double[]> rows() {
        return rows;
    }

    private static Spread spread(String name, double[] all) {
        double[] sorted =
                Arrays.stream(all).filter(n -> !Double.isNaN(n)).sorted().toArray();
        int n = sorted.length;
        double mean = Statistics.mean(sorted);
        double squares = Arrays.stream(sorted).map(x -> (x - mean) * (x - mean)).sum();
        double sd = n == 0 ? Double.NaN : n == 1 ? 0 : Math.sqrt(squares / (n - 1));
        return new Spread(
                name,
                all.length - n,
                mean,
                sd,
                Statistics.percentile(sorted, 0),
                Statistics.percentile(sorted, 50),
                Statistics.percentile(sorted, 90),
                Statistics.percentile(sorted, 99),
                Statistics.percentile(sorted, 100));
    }

    private static double[] meanRow(List<double[]> rows) {
        int length = rows.stream().mapToInt(row -> row.length).max().orElse(0);
        double[] mean = new double[length];
        for (double[] row : rows) {
            for (int i = 0; i < length && row.length > 0; i++) {
                mean[i] += row[Math.min(i, row.length - 1)] / rows.size();
            }
        }
        return mean;
    }
}
