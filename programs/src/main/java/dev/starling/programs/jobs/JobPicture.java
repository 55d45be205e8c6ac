package dev.starling.programs.jobs;

import dev.starling.work.JobMachine.Stage;
import java.util.List;
import java.util.Optional;

/**
 * A job as it was a moment ago, for those who look on.
 *
 * @param each how many units a place of {@code stages} stands for; the last one may have fewer
 * @param stages the least far of these units each, what is in dispute first
 * @param held who has what, the longest first; not all where thousands are out
 * @param incidents the latest last
 */
public record JobPicture(JobStatus status, int each, List<Stage> stages, List<Held> held, List<Incident> incidents) {
    public JobPicture {
        stages = List.copyOf(stages);
        held = List.copyOf(held);
        incidents = List.copyOf(incidents);
    }

    /** Whether answers wait to be confirmed while nobody computes. */
    public boolean lacksOpinions() {
        return held.isEmpty() && (stages.contains(Stage.ANSWERED) || stages.contains(Stage.DISPUTED));
    }

    /**
     * A unit that somebody has.
     *
     * @param seconds since when
     */
    public record Held(int unit, String worker, long seconds) {}

    /** What makes an answer doubtful, or a worker. */
    public enum What {
        /** Two say something else. */
        DISPUTED,
        /** A worker was wrong. */
        CAUGHT,
        /** An answer does not count any more. */
        REOPENED,
        GIVEN_UP
    }

    /**
     * Something that went wrong.
     *
     * @param unit that it is about; −1 for none
     * @param worker who it is about; empty for nobody
     */
    public record Incident(What what, int unit, String worker) {}

    /**
     * One unit, looked at closely.
     *
     * @param holders who has it
     * @param answers who has said what it comes to
     * @param problem why there is no result; empty for no reason
     */
    public record Closely(int unit, Stage stage, List<String> holders, List<Said> answers, String problem) {}

    /**
     * An answer.
     *
     * @param accepted whether it is the one that counts; empty while none does
     */
    public record Said(String worker, Optional<Boolean> accepted) {}
}
