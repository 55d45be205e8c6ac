package dev.starling.kad;

/** A part of a quest that takes a while. */
interface Stage {
    /** Ends it with what there is; who waits for it is told. */
    void stop();
}
