package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.config.ImmutableSettings;

/** The settings of a job. */
public final class JobOptions extends ImmutableSettings<JobOptions> {
    private static final JobOptions DEFAULT = new JobOptions();

    private String name = "";
    private Limits limits = Limits.DEFAULT;
    private WorkRules rules = WorkRules.DEFAULT;
    private int cores = Runtime.getRuntime().availableProcessors();

    private JobOptions() {}

    @Override
    protected void validate() {
        if (cores < 0) {
            throw new IllegalArgumentException("the number of cores must be at least 0, not " + cores);
        }
    }

    /** Returns the name that volunteers see. */
    public String name() {
        return name;
    }

    /** Returns a copy with another value for {@link #name()}. */
    public JobOptions name(String value) {
        return with(copy -> copy.name = value);
    }

    /** Returns the limits of one unit. */
    public Limits limits() {
        return limits;
    }

    /** Returns a copy with other limits for each unit. */
    public JobOptions limits(Limits value) {
        return with(copy -> copy.limits = value);
    }

    /** Returns the rules by which results are accepted. */
    public WorkRules rules() {
        return rules;
    }

    /** Returns a copy with another value for {@link #rules()}. */
    public JobOptions rules(WorkRules value) {
        return with(copy -> copy.rules = value);
    }

    /** Returns the number of this machine's cores that take part; with 0, volunteers also resolve disputes. */
    public int cores() {
        return cores;
    }

    /** Returns a copy that uses this many local cores. */
    public JobOptions cores(int value) {
        return with(copy -> copy.cores = value);
    }

    /** Returns the default options, which use all cores of this machine. */
    public static JobOptions of(String name) {
        return DEFAULT.name(name);
    }

    /**
     * Returns a copy in which this many results must agree, regardless of the workers' records; 1 trusts every worker.
     * By default two must agree, or one from a worker that has often been right.
     *
     * @throws IllegalArgumentException unless the value is 1 to 9
     */
    public JobOptions quorum(int value) {
        return with(copy -> copy.rules = WorkRules.always(value));
    }
}
