package dev.starling.programs.jobs;

import java.util.List;

/**
 * A job at one moment.
 *
 * @param done units with an answer
 * @param givenUp units that nobody has one for
 * @param computations answers that came
 * @param disputes units of which two workers said something else
 * @param workers who takes part, or did
 */
public record JobStatus(int units, int done, int givenUp, long computations, int disputes, List<Helper> workers) {
    public JobStatus {
        workers = List.copyOf(workers);
    }

    /**
     * Somebody who computes.
     *
     * @param peer its id, or {@link Job#OWN}
     * @param here whether it is connected
     * @param credit the steps that were accepted
     * @param trusted whether most of what it says needs no second one
     * @param caught whether it was wrong, and gets nothing more
     */
    public record Helper(String peer, boolean here, long credit, boolean trusted, boolean caught) {}
}
