package dev.starling.filesharing.gnutella.walk;

/** A message of a search. */
public sealed interface WalkMessage {
    /** Returns the id of the search. */
    long search();

    /**
     * One step of a walker.
     *
     * @param origin the peer that started the search
     * @param steps the number of steps taken, including this one
     */
    record Step(long search, int origin, long key, int walker, int steps) implements WalkMessage {}

    /** Asks the origin whether a walker should continue. */
    record Check(long search, int walker) implements WalkMessage {}

    /** The origin's response to a {@link Check}. */
    record Checked(long search, int walker, boolean wanted) implements WalkMessage {}

    /**
     * A copy of a flooded query.
     *
     * @param ring distinguishes the floods of one search
     * @param ttl the number of links that the copy may still cross, including the current one
     * @param hops the number of links that the copy has crossed on arrival
     */
    record Spread(long search, int origin, long key, int ring, int ttl, int hops) implements WalkMessage {}

    /**
     * Reports a hit to the origin.
     *
     * @param holder the peer that holds the key
     * @param steps the number of links that the query crossed
     */
    record Here(long search, int holder, int steps) implements WalkMessage {}
}
