package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.work.WorkMessage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A job as those see it who compute for it. */
interface Employer {
    byte[] program();

    Limits limits();

    /** May wait. */
    byte[] input(int unit) throws IOException;

    /**
     * A unit is no longer held here.
     *
     * @param taken whether its result was
     */
    default void over(int unit, boolean taken) {}

    /** A unit came to nothing on this computer. */
    default void failed(int unit, String why) {}

    /** Its program has passed the gate, but cannot be compiled. */
    default void refused(String why) {}

    /** Whether it is connected. */
    boolean isHere();

    /**
     * Never waits.
     *
     * @param outcome that of a result, null for everything else
     */
    void say(WorkMessage message, @Nullable Outcome outcome);
}
