package dev.starling.config;

/** The limits of a rendezvous point. Times are in seconds. */
public final class RendezvousLimits extends ImmutableSettings<RendezvousLimits> {
    /** Limits that suit a small heap, with the TTLs of the specification. A full store takes about 6 MB. */
    public static final RendezvousLimits DEFAULT = new RendezvousLimits();

    private int registrations = 10_000;
    private int registrationsPerPeer = 4096;
    private int nameBytesMax = 255;
    private long ttlSecondsMin = 7200;
    private long ttlSecondsMax = 259_200;
    private int responsePeersMax = 100;

    private RendezvousLimits() {}

    @Override
    protected void validate() {
        if (registrations < 1
                || registrationsPerPeer < 1
                || ttlSecondsMin < 1
                || ttlSecondsMax < ttlSecondsMin
                || responsePeersMax < 1) {
            throw new IllegalArgumentException("invalid rendezvous limits: all counts must be at least 1, and the TTLs"
                    + " must satisfy 1 <= ttlSecondsMin <= ttlSecondsMax, but they are registrations " + registrations
                    + ", registrationsPerPeer " + registrationsPerPeer + ", responsePeersMax " + responsePeersMax
                    + ", ttlSecondsMin "
                    + ttlSecondsMin + ", ttlSecondsMax " + ttlSecondsMax);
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
    public int registrationsPerPeer() {
        return registrationsPerPeer;
    }

    /** Returns a copy with another value for {@link #registrationsPerPeer()}. */
    public RendezvousLimits registrationsPerPeer(int value) {
        return with(copy -> copy.registrationsPerPeer = value);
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
    public long ttlSecondsMin() {
        return ttlSecondsMin;
    }

    /** Returns the maximum TTL; 72 h. */
    public long ttlSecondsMax() {
        return ttlSecondsMax;
    }

    /** Returns a copy with other values for {@link #ttlSecondsMin()} and {@link #ttlSecondsMax()}. */
    public RendezvousLimits ttlSeconds(long ttlSecondsMin, long ttlSecondsMax) {
        return with(copy -> {
            copy.ttlSecondsMin = ttlSecondsMin;
            copy.ttlSecondsMax = ttlSecondsMax;
        });
    }

    /** Returns the maximum number of peers in one response. */
    public int responsePeersMax() {
        return responsePeersMax;
    }

    /** Returns a copy with another value for {@link #responsePeersMax()}. */
    public RendezvousLimits responsePeersMax(int value) {
        return with(copy -> copy.responsePeersMax = value);
    }
}
