package dev.starling.internal.programs.jobs;

import dev.starling.programs.jobs.Job;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;

/** Calls the methods of {@link Job} that are package-private because they return internal types. They block briefly. */
public final class JobInspection {
    private JobInspection() {}

    /**
     * Returns a detailed snapshot for display, or empty if the peer is closed.
     *
     * @param cells the number of cells; several units share a cell if there are more units
     */
    public static Optional<JobSnapshot> snapshot(Job job, int cells) {
        return call(job, "snapshot", cells).map(JobSnapshot.class::cast);
    }

    /** Returns the details of an existing unit, or empty if the peer is closed. */
    public static Optional<JobSnapshot.UnitDetails> unitDetails(Job job, int unit) {
        return call(job, "unitDetails", unit).map(JobSnapshot.UnitDetails.class::cast);
    }

    private static Optional<?> call(Job job, String name, int argument) {
        try {
            return (Optional<?>) MethodHandles.privateLookupIn(Job.class, MethodHandles.lookup())
                    .bind(job, name, MethodType.methodType(Optional.class, int.class))
                    .invoke(argument);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + name, e);
        }
    }
}
