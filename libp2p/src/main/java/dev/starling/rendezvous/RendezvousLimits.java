package dev.starling.rendezvous;

/**
 * What a point keeps. Times in seconds.
 *
 * @param registrations in all; rust has 10,000
 * @param registrationsOfPeer of one peer; rust has 32
 * @param nameBytesMax of a name; 255 in the specification
 * @param secondsMin the shortest life that may be asked for, and the one of those who ask for none; 2 h
 * @param secondsMax the longest; 72 h
 * @param answerMax peers in one answer
 */
public record RendezvousLimits(
        int registrations, int registrationsOfPeer, int nameBytesMax, long secondsMin, long secondsMax, int answerMax) {
    /** Those of the specification and of rust, some 5 MB when full. */
    public static final RendezvousLimits DEFAULT = new RendezvousLimits(10_000, 32, 255, 7200, 259_200, 100);

    /** Checks the bounds. */
    public RendezvousLimits {
        if (registrations < 1
                || registrationsOfPeer < 1
                || secondsMin < 1
                || secondsMax < secondsMin
                || answerMax < 1) {
            throw new IllegalArgumentException("a point keeps one registration for a while at least");
        }
    }
}
