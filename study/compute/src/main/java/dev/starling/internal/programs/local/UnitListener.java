package dev.starling.internal.programs.local;

import dev.starling.compute.Outcome;

/** Receives the progress of a job's units, which it knows by the names of their inputs. Any thread may call it. */
public interface UnitListener {
    void done(String unit);

    /** Called when a result is discarded, so that the unit is pending again. */
    void undone(String unit);

    void failed(String unit, Outcome outcome);

    void failed(String unit, String reason);

    /** Called when no worker could complete the unit. */
    void givenUp(String unit, String reason);

    void note(String message);
}
