package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.work.WorkRules;

/**
 * How a job is computed.
 *
 * @param name for those who lend their computers
 * @param limits of a unit
 * @param rules by which results are believed
 * @param cores of this computer that take part; 0 for none, then others decide where two differ
 */
public record JobOptions(String name, Limits limits, WorkRules rules, int cores) {
    /** With all cores of this computer. */
    public static JobOptions of(String name) {
        return new JobOptions(
                name, Limits.DEFAULT, WorkRules.DEFAULT, Runtime.getRuntime().availableProcessors());
    }

    public JobOptions {
        if (cores < 0) {
            throw new IllegalArgumentException("a job has no " + cores + " cores");
        }
    }

    /** With other limits of a unit. */
    public JobOptions limits(Limits value) {
        return new JobOptions(name, value, rules, cores);
    }

    /** With so many cores of this computer. */
    public JobOptions cores(int value) {
        return new JobOptions(name, limits, rules, value);
    }

    /**
     * So many results have to agree, whoever gives them; 1 believes everybody. Without it two have to, or one who was right often.
     *
     * @throws IllegalArgumentException for less than 1 or more than 9
     */
    public JobOptions copies(int value) {
        return new JobOptions(name, limits, WorkRules.always(value), cores);
    }
}
