package dev.starling.internal.libp2p.kad;

/** An asynchronous step of a query. */
interface QueryStage {
    /** Ends the stage with the results so far, and runs its completion callback. */
    void stop();
}
