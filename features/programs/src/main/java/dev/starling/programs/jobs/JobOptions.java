package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.work.WorkRules;

/**
 * The settings of a job. Immutable.
 *
 * @param name the name that volunteers see
 * @param limits the limits of one unit
 * @param rules the rules by which results are accepted
 * @param cores the number of this machine's cores that take part; with 0, volunteers also resolve disputes
 */
public record JobOptions(String name, Limits limits, WorkRules rules, int cores) {
    /** Returns the default options, which use all cores of this machine. */
    public static JobOptions of(String name) {
        return new JobOptions(
                name, Limits.DEFAULT, WorkRules.DEFAULT, Runtime.getRuntime().availableProcessors());
    }

    public JobOptions {
        if (cores < 0) {
            throw new IllegalArgumentException("the number of cores must be at least 0, not " + cores);
        }
    }

    /** Returns a copy with other limits for each unit. */
    public JobOptions limits(Limits value) {
        return new JobOptions(name, value, rules, cores);
    }

    /** Returns a copy that uses this many local cores. */
    public JobOptions cores(int value) {
        return new JobOptions(name, limits, rules, value);
    }

    /**
     * Returns a copy in which this many results must agree, regardless of the workers' records; 1 trusts every worker.
     * By default two must agree, or one from a worker that has often been right.
     *
     * @throws IllegalArgumentException unless the value is 1 to 9
     */
    public JobOptions quorum(int value) {
        return new JobOptions(name, limits, WorkRules.always(value), cores);
    }
}
