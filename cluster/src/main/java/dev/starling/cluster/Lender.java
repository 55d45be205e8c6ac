package dev.starling.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.testbed.lab.Experiment;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * What a member brings.
 *
 * @param version of Starling; numbers are compared between equal ones only
 * @param threads that do runs
 * @param experiments makes an experiment from its words; throws {@link IllegalArgumentException} where these mean nothing
 */
public record Lender(String version, int threads, Function<List<String>, Experiment> experiments) {
    private static final String KEY = "dev.starling.lender";

    void joins(Config config) {
        config.getUserContext().put(KEY, this);
    }

    static Lender of(HazelcastInstance member) {
        return (Lender) Objects.requireNonNull(member.getUserContext().get(KEY));
    }
}
