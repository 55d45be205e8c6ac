package dev.starling.config;

/** The resource limits of a relay. */
public final class RelayLimits extends ImmutableSettings<RelayLimits> {
    /**
     * The limits for a public relay: one-hour reservations for about a thousand peers. A circuit is limited to two
     * minutes and 128 KiB, as in go-libp2p, rust-libp2p and js-libp2p, which is enough for hole punching.
     */
    public static final RelayLimits DEFAULT = new RelayLimits();

    private long reservationSeconds = 3600;
    private int reservations = 1024;
    private int reservationsPerIp = 64;
    private int circuits = 1024;
    private int circuitsPerPeer = 16;
    private CircuitLimit circuit = new CircuitLimit(120, 128 << 10);
    private long bytesPerSecond = 0;

    private RelayLimits() {}

    @Override
    protected void validate() {
        if (reservationSeconds < 60
                || reservations < 0
                || reservationsPerIp < 1
                || circuits < 0
                || circuitsPerPeer < 1
                || bytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "invalid relay limits: reservations must last at least 60 s, the limits per address and"
                            + " per peer must be at least 1, and no limit may be negative: reservationSeconds "
                            + reservationSeconds + ", reservations " + reservations + ", reservationsPerIp "
                            + reservationsPerIp + ", circuits " + circuits + ", circuitsPerPeer " + circuitsPerPeer
                            + ", bytesPerSecond " + bytesPerSecond);
        }
    }

    /** Returns the TTL of a reservation, within which it must be renewed. */
    public long reservationSeconds() {
        return reservationSeconds;
    }

    /** Returns a copy with another value for {@link #reservationSeconds()}. */
    public RelayLimits reservationSeconds(long value) {
        return with(copy -> copy.reservationSeconds = value);
    }

    /** Returns the maximum number of reservations. */
    public int reservations() {
        return reservations;
    }

    /** Returns a copy with another value for {@link #reservations()}. */
    public RelayLimits reservations(int value) {
        return with(copy -> copy.reservations = value);
    }

    /** Returns the maximum number of reservations from one IP address, which a whole office may share. */
    public int reservationsPerIp() {
        return reservationsPerIp;
    }

    /** Returns a copy with another value for {@link #reservationsPerIp()}. */
    public RelayLimits reservationsPerIp(int value) {
        return with(copy -> copy.reservationsPerIp = value);
    }

    /** Returns the maximum number of concurrent circuits. */
    public int circuits() {
        return circuits;
    }

    /** Returns a copy with another value for {@link #circuits()}. */
    public RelayLimits circuits(int value) {
        return with(copy -> copy.circuits = value);
    }

    /** Returns the maximum number of circuits that begin or end at one peer. */
    public int circuitsPerPeer() {
        return circuitsPerPeer;
    }

    /** Returns a copy with another value for {@link #circuitsPerPeer()}. */
    public RelayLimits circuitsPerPeer(int value) {
        return with(copy -> copy.circuitsPerPeer = value);
    }

    /** Returns the duration and data limits of each circuit. */
    public CircuitLimit circuit() {
        return circuit;
    }

    /** Returns a copy with the given limits for each circuit. */
    public RelayLimits circuit(CircuitLimit value) {
        return with(copy -> copy.circuit = value);
    }

    /** Returns the rate limit for the data that one peer sends over all its circuits; 0 for no limit. */
    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Returns a copy with the given rate limit for each peer. */
    public RelayLimits bytesPerSecond(long value) {
        return with(copy -> copy.bytesPerSecond = value);
    }
}
