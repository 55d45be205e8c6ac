package dev.starling.internal.libp2p.peerstore;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.MINUTE;

import dev.starling.libp2p.PeerBook;

/**
 * The limits of a {@link PeerBook}. Times are in nanoseconds.
 *
 * @param peersMax the maximum number of peers; connected peers are never evicted
 * @param strangersMax the maximum number of peers that we have never reached
 * @param bytesMax the maximum estimated memory use of the store
 * @param peerBytesMax the maximum estimated memory use of one peer; beyond it, the worst addresses and the last
 *     protocols are dropped
 * @param addressesMax the maximum number of addresses per peer; go-libp2p stores 500
 * @param strangerAddressesMax the same limit for a peer that is not connected and was never reached; 64 as in go-libp2p
 * @param protocolsMax the maximum number of protocols per peer; 1,024 as in go-libp2p
 * @param failuresMax the number of consecutive failures after which an unconfirmed address is removed; 3 by default. A
 *     confirmed address is removed after the square of this number
 * @param life the TTLs
 */
public record PeerBookConfig(
        int peersMax,
        int strangersMax,
        long bytesMax,
        int peerBytesMax,
        int addressesMax,
        int strangerAddressesMax,
        int protocolsMax,
        int failuresMax,
        Life life) {
    /** Limits that suit a process with a 128 MB heap. */
    public static final PeerBookConfig DEFAULT =
            new PeerBookConfig(10_000, 5_000, 16L << 20, 64 << 10, 500, 64, 1024, 3, Life.DEFAULT);

    /** Checks the bounds. */
    public PeerBookConfig {
        if (peersMax < 1
                || strangersMax < 0
                || strangersMax > peersMax
                || bytesMax < 1
                || peerBytesMax < PeerEntry.BYTES_MIN
                || addressesMax < 1
                || strangerAddressesMax < 1
                || strangerAddressesMax > addressesMax
                || protocolsMax < 0
                || failuresMax < 1) {
            throw new IllegalArgumentException(
                    "invalid peer store limits: they must allow at least one peer with one address and "
                            + PeerEntry.BYTES_MIN
                            + " bytes, and the limits for unreached peers must not exceed the general ones, but they"
                            + " are peersMax " + peersMax + ", strangersMax " + strangersMax + ", bytesMax " + bytesMax
                            + ", peerBytesMax " + peerBytesMax + ", addressesMax " + addressesMax
                            + ", strangerAddressesMax " + strangerAddressesMax + ", protocolsMax " + protocolsMax
                            + ", failuresMax " + failuresMax);
        }
    }

    /**
     * The TTLs of the peer store.
     *
     * @param confirmedNs the TTL of an address after it last led to the peer; it does not expire while the peer is
     *     connected
     * @param certifiedNs the TTL of an address from a signed peer record
     * @param learnedNs the TTL of an unauthenticated address; 1 h as in go-libp2p and js-libp2p
     * @param failedNs the maximum remaining TTL of an unconfirmed address after a failed dial
     * @param peerNs the TTL of a peer's other data after it was last connected; 30 days by default
     */
    public record Life(long confirmedNs, long certifiedNs, long learnedNs, long failedNs, long peerNs) {
        static final Life DEFAULT = new Life(7 * 24 * HOUR, 24 * HOUR, HOUR, 10 * MINUTE, 30 * 24 * HOUR);

        /** Checks the bounds. */
        public Life {
            if (confirmedNs < 1 || certifiedNs < 1 || learnedNs < 1 || failedNs < 1 || peerNs < 1) {
                throw new IllegalArgumentException(
                        "all TTLs of the peer store must be positive, but they are confirmedNs " + confirmedNs
                                + ", certifiedNs " + certifiedNs + ", learnedNs " + learnedNs + ", failedNs " + failedNs
                                + ", peerNs " + peerNs);
            }
        }
    }

    /** Returns a copy with the given limits on all peers and on peers that were never reached. */
    public PeerBookConfig peers(int all, int unverified) {
        return new PeerBookConfig(
                all,
                unverified,
                bytesMax,
                peerBytesMax,
                addressesMax,
                strangerAddressesMax,
                protocolsMax,
                failuresMax,
                life);
    }

    /** Returns a copy with the given memory limit. */
    public PeerBookConfig bytesMax(long value) {
        return new PeerBookConfig(
                peersMax,
                strangersMax,
                value,
                peerBytesMax,
                addressesMax,
                strangerAddressesMax,
                protocolsMax,
                failuresMax,
                life);
    }
}
