package dev.starling.internal.nat.portmapping;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.IpAddress;

/**
 * The configuration of the port mapper: the router's address, the leases and the timeouts.
 *
 * @param router the address of the default gateway in the local network
 * @param self our own address in that network, from which the requests are sent
 * @param leaseSeconds the requested lease for PCP and NAT-PMP
 * @param upnpLeaseSeconds the requested lease for UPnP, which is shorter because UPnP does not reveal a router restart
 * @param firstWaitNs the initial retransmission timeout of a datagram, which doubles with each attempt (RFC 6886 §3.1:
 *     250 ms)
 * @param tries the number of transmissions of a datagram. The RFC specifies nine; fewer are used because other
 *     protocols wait for their turn
 * @param callWaitNs the timeout of an HTTP request
 * @param lookNs the interval at which the router is checked for a restart or a new external address
 * @param againNs the delay before a failed mapping is retried
 */
public record PortMappingConfig(
        IpAddress router,
        IpAddress self,
        int leaseSeconds,
        int upnpLeaseSeconds,
        long firstWaitNs,
        int tries,
        long callWaitNs,
        long lookNs,
        long againNs) {
    /** The lease that RFC 6886 §3.3 recommends. */
    public static final int LEASE_SECONDS = 7200;

    private static final int UPNP_LEASE_SECONDS = 1200;

    /** Returns the default configuration for the given addresses. */
    public static PortMappingConfig of(IpAddress router, IpAddress self) {
        return new PortMappingConfig(
                router, self, LEASE_SECONDS, UPNP_LEASE_SECONDS, 250 * MS, 4, 5 * SECOND, 120 * SECOND, 300 * SECOND);
    }

    /** Returns a copy with the given lease in seconds, which is raised to at least 8. */
    public PortMappingConfig lease(int seconds) {
        int clamped = Math.max(8, seconds);
        return new PortMappingConfig(
                router,
                self,
                clamped,
                Math.min(clamped, UPNP_LEASE_SECONDS),
                firstWaitNs,
                tries,
                callWaitNs,
                lookNs,
                againNs);
    }
}
