package dev.starling.config;

/** The limits of a rendezvous point. Times are in seconds. */
public final class RendezvousLimits extends ImmutableSettings<RendezvousLimits> {
    /** Limits that suit a small heap, with the TTLs of the specification. A full store takes about 6 MB. */
    public static final RendezvousLimits DEFAULT = new RendezvousLimits();

    private int registrations = 10_000;
    private int registrationsOfPeer = 4096;
    private int nameBytesMax = 255;
    private long secondsMin = 7200;
    private long secondsMax = 259_200;
    private int answerMax = 100;

    private RendezvousLimits() {}

    @Override
    protected void validate() {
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

    /** Returns the maximum total number of registrations; rust-libp2p allows 10,000. */
    public int registrations() {
        return registrations;
    }

    /** Returns a copy with another value for {@link #registrations()}. */
    public RendezvousLimits registrations(int value) {
        return with(copy -> copy.registrations = value);
    }

    /**
     * Returns the maximum number of registrations per peer; rust-libp2p allows 32. A peer may also send this many
     * requests in a minute, and eight times as many at once.
     */
    public int registrationsOfPeer() {
        return registrationsOfPeer;
    }

    /** Returns a copy with another value for {@link #registrationsOfPeer()}. */
    public RendezvousLimits registrationsOfPeer(int value) {
        return with(copy -> copy.registrationsOfPeer = value);
    }

    /** Returns the maximum size of a namespace; 255 in the specification. */
    public int nameBytesMax() {
        return nameBytesMax;
    }

    /** Returns a copy with another value for {@link #nameBytesMax()}. */
    public RendezvousLimits nameBytesMax(int value) {
        return with(copy -> copy.nameBytesMax = value);
    }

    /** Returns the minimum TTL, which is also used if a request has no TTL; 2 h. */
    public long secondsMin() {
        return secondsMin;
    }

    /** Returns the maximum TTL; 72 h. */
    public long secondsMax() {
        return secondsMax;
    }

    /** Returns a copy with other values for {@link #secondsMin()} and {@link #secondsMax()}. */
    public RendezvousLimits ttlSeconds(long secondsMin, long secondsMax) {
        return with(copy -> {
            copy.secondsMin = secondsMin;
            copy.secondsMax = secondsMax;
        });
    }

    /** Returns the maximum number of peers in one response. */
    public int answerMax() {
        return answerMax;
    }

    /** Returns a copy with another value for {@link #answerMax()}. */
    public RendezvousLimits answerMax(int value) {
        return with(copy -> copy.answerMax = value);
    }
}
