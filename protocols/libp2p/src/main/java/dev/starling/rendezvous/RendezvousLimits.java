package dev.starling.rendezvous;

/**
 * The limits of a rendezvous point. Times are in seconds.
 *
 * @param registrations the maximum total number of registrations; rust-libp2p allows 10,000
 * @param registrationsOfPeer the maximum number of registrations per peer; rust-libp2p allows 32. A peer may also send
 *     this many requests in a minute, and eight times as many at once
 * @param nameBytesMax the maximum size of a namespace; 255 in the specification
 * @param secondsMin the minimum TTL, which is also used if a request has no TTL; 2 h
 * @param secondsMax the maximum TTL; 72 h
 * @param answerMax the maximum number of peers in one response
 */
public record RendezvousLimits(
        int registrations, int registrationsOfPeer, int nameBytesMax, long secondsMin, long secondsMax, int answerMax) {
    /** Limits that suit a small heap, with the TTLs of the specification. A full store takes about 6 MB. */
    public static final RendezvousLimits DEFAULT = new RendezvousLimits(10_000, 4096, 255, 7200, 259_200, 100);

    /** Checks the bounds. */
    public RendezvousLimits {
        if (registrations < 1
                || registrationsOfPeer < 1
                || secondsMin < 1
                || secondsMax < secondsMin
                || answerMax < 1) {
            throw new IllegalArgumentException("invalid rendezvous limits: all counts must be at least 1, and the TTLs"
                    + " must satisfy 1 <= secondsMin <= secondsMax, but they are registrations " + registrations
                    + ", registrationsOfPeer " + registrationsOfPeer + ", answerMax " + answerMax + ", secondsMin "
                    + secondsMin + ", secondsMax " + secondsMax);
        }
    }
}
