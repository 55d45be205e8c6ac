package dev.starling.doors;

import dev.starling.core.IpAddress;

/**
 * Whom to ask, and how patiently.
 *
 * @param router the default gateway's address in the local network
 * @param self our own address there, which the questions come from
 * @param leaseSeconds what is asked for
 * @param upnpLeaseSeconds for UPnP, which does not tell when it has forgotten: its mappings are renewed more often
 * @param firstWaitNs for the answer to a datagram; each repetition waits twice as long (RFC 6886 §3.1: 250 ms)
 * @param tries how often a datagram is sent: nine in the RFC, fewer here as further ways wait
 * @param callWaitNs for the answer to a call
 * @param lookNs how often the router is asked whether it is still the same
 * @param againNs when it is asked anew after a failure
 */
public record DoorConfig(
        IpAddress router,
        IpAddress self,
        int leaseSeconds,
        int upnpLeaseSeconds,
        long firstWaitNs,
        int tries,
        long callWaitNs,
        long lookNs,
        long againNs) {
    /** What RFC 6886 §3.3 recommends. */
    public static final int LEASE_SECONDS = 7200;

    private static final int UPNP_LEASE_SECONDS = 1200;
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;

    /** The usual numbers. */
    public static DoorConfig of(IpAddress router, IpAddress self) {
        return new DoorConfig(
                router,
                self,
                LEASE_SECONDS,
                UPNP_LEASE_SECONDS,
                250 * MILLISECOND,
                4,
                5 * SECOND,
                120 * SECOND,
                300 * SECOND);
    }

    /** The same with other leases, at least 8 s. */
    public DoorConfig lease(int seconds) {
        int most = Math.max(8, seconds);
        return new DoorConfig(
                router,
                self,
                most,
                Math.min(most, UPNP_LEASE_SECONDS),
                firstWaitNs,
                tries,
                callWaitNs,
                lookNs,
                againNs);
    }
}
