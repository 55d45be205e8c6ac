package dev.starling.work;

/** What the world knows of workers. */
public interface Workers {
    /** Whether this is the submitter's own computer, whose results need no second one. */
    boolean isOwn(int worker);

    /** Where a worker is: two at the same place may be one person, and do not confirm each other. */
    long place(int worker);
}
