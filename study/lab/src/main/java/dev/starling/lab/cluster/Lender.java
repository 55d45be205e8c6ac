package dev.starling.lab.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.lab.experiment.Experiment;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The worker configuration of a cluster member.
 *
 * @param version the Starling version; results are comparable only between equal versions
 * @param threads the number of threads that execute runs
 * @param experiments creates an experiment from its arguments, and throws {@link IllegalArgumentException} if they are
 *     invalid
 */
public record Lender(String version, int threads, Function<List<String>, Experiment> experiments) {
    private static final String KEY = "dev.starling.lender";

    void registerIn(Config config) {
        config.getUserContext().put(KEY, this);
    }

    static Lender of(HazelcastInstance member) {
        return (Lender) Objects.requireNonNull(member.getUserContext().get(KEY));
    }
}
