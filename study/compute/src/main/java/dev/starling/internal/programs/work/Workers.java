package dev.starling.internal.programs.work;

/** The information about workers that the application supplies to a submitter. */
public interface Workers {
    /** Returns whether the worker runs on the submitter's own machine, so that its results need no confirmation. */
    boolean isOwn(int worker);

    /**
     * Returns an identifier of the worker's location. Two workers at the same location may have the same operator and
     * do not confirm each other.
     */
    long place(int worker);
}
