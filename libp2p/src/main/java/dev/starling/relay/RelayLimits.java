package dev.starling.relay;

/**
 * What a relay gives away.
 *
 * @param reservationSeconds how long a reservation holds before it has to be renewed
 * @param reservations how many at once
 * @param reservationsOfIp how many of them from one address, behind which a whole office may sit
 * @param circuits how many connections are carried at once
 * @param circuitsOfPeer how many of them begin or end at one peer
 * @param circuit how much is carried for one connection
 * @param bytesPerSecond how much of what one peer sends is carried in a second, over all its connections; 0 for no limit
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
     * For a public relay: an hour at a time for a thousand peers; two minutes and 128 KiB for a connection, as go, rust and js have
     * it, which is enough to agree on a direct one.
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
            throw new IllegalArgumentException("a reservation holds 60 seconds or more, and limits are 1 or more: "
                    + reservationSeconds + " s, " + reservations + ", " + reservationsOfIp + ", " + circuits + ", "
                    + circuitsOfPeer + ", " + bytesPerSecond + " B/s");
        }
    }

    /** The same with another limit for each connection. */
    public RelayLimits circuit(CircuitLimit value) {
        return new RelayLimits(
                reservationSeconds, reservations, reservationsOfIp, circuits, circuitsOfPeer, value, bytesPerSecond);
    }

    /** The same with another rate for each peer. */
    public RelayLimits bytesPerSecond(long value) {
        return new RelayLimits(
                reservationSeconds, reservations, reservationsOfIp, circuits, circuitsOfPeer, circuit, value);
    }
}
