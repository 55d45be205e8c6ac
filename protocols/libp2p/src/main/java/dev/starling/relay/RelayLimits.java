package dev.starling.relay;

/**
 * The resource limits of a relay.
 *
 * @param reservationSeconds the TTL of a reservation, within which it must be renewed
 * @param reservations the maximum number of reservations
 * @param reservationsOfIp the maximum number of reservations from one IP address, which a whole office may share
 * @param circuits the maximum number of concurrent circuits
 * @param circuitsOfPeer the maximum number of circuits that begin or end at one peer
 * @param circuit the duration and data limits of each circuit
 * @param bytesPerSecond the rate limit for the data that one peer sends over all its circuits; 0 for no limit
 */
public record RelayLimits(
        long reservationSeconds,
        int reservations,
        int reservationsOfIp,
        int circuits,
        int circuitsOfPeer,
        CircuitLimit circuit,
        long bytesPerSecond) {
    /**
     * The limits for a public relay: one-hour reservations for about a thousand peers. A circuit is limited to two
     * minutes and 128 KiB, as in go-libp2p, rust-libp2p and js-libp2p, which is enough for hole punching.
     */
    public static final RelayLimits DEFAULT =
            new RelayLimits(3600, 1024, 64, 1024, 16, new CircuitLimit(120, 128 << 10), 0);

    public RelayLimits {
        if (reservationSeconds < 60
                || reservations < 0
                || reservationsOfIp < 1
                || circuits < 0
                || circuitsOfPeer < 1
                || bytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "invalid relay limits: reservations must last at least 60 s, the limits per address and"
                            + " per peer must be at least 1, and no limit may be negative: reservationSeconds "
                            + reservationSeconds + ", reservations " + reservations + ", reservationsOfIp "
                            + reservationsOfIp + ", circuits " + circuits + ", circuitsOfPeer " + circuitsOfPeer
                            + ", bytesPerSecond " + bytesPerSecond);
        }
    }

    /** Returns a copy with the given limits for each circuit. */
    public RelayLimits circuit(CircuitLimit value) {
        return new RelayLimits(
                reservationSeconds, reservations, reservationsOfIp, circuits, circuitsOfPeer, value, bytesPerSecond);
    }

    /** Returns a copy with the given rate limit for each peer. */
    public RelayLimits bytesPerSecond(long value) {
        return new RelayLimits(
                reservationSeconds, reservations, reservationsOfIp, circuits, circuitsOfPeer, circuit, value);
    }
}
