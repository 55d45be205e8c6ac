package dev.starling.internal.libp2p.discovery;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.internal.libp2p.discovery.wire.DnsName;

/**
 * The configuration of multicast DNS. Times are in nanoseconds unless the name gives another unit.
 *
 * @param service the first label of the service name: {@code _p2p}, or in a private network {@code _p2p-} followed by
 *     the network's fingerprint in hexadecimal (discovery/mdns.md, Definitions)
 * @param publicAddresses whether addresses outside the private ranges and the link's subnets are announced and
 *     accepted. It is off by default, because mDNS is meant for the local link (discovery/mdns.md, Issues)
 */
public record MdnsConfig(String service, boolean publicAddresses, Timers timers, Limits limits) {
    /** The values from the specifications. */
    public static final MdnsConfig DEFAULT = new MdnsConfig("_p2p", false, Timers.DEFAULT, Limits.DEFAULT);

    public MdnsConfig {
        if (service.isEmpty() || service.length() > DnsName.LABEL_BYTES_MAX || service.indexOf('.') >= 0) {
            throw new IllegalArgumentException(
                    "the mDNS service must be one label of 1 to 63 characters, such as _p2p, not \"" + service + "\"");
        }
    }

    public MdnsConfig service(String value) {
        return new MdnsConfig(value, publicAddresses, timers, limits);
    }

    public MdnsConfig publicAddresses(boolean value) {
        return new MdnsConfig(service, value, timers, limits);
    }

    public MdnsConfig timers(Timers value) {
        return new MdnsConfig(service, publicAddresses, value, limits);
    }

    public MdnsConfig limits(Limits value) {
        return new MdnsConfig(service, publicAddresses, timers, value);
    }

    /**
     * The delays, intervals and TTLs of multicast DNS.
     *
     * @param delayMin the minimum random delay of responses and first queries, which avoids collisions: 20 ms (RFC 6762
     *     §6, §5.2)
     * @param delayMax the maximum of that delay: 120 ms
     * @param moreKnownMin the minimum time to wait for the rest of a truncated query: 400 ms (§7.2)
     * @param moreKnownMax the maximum of that time: 500 ms
     * @param queryFirst the interval between the first two queries: 1 s (§5.2); it doubles with each query
     * @param queryMost the maximum query interval: 60 s. §5.2 permits an hour, but peers that start without an
     *     announcement should still be found
     * @param spacing the minimum interval between two multicasts of the same record on one link: 1 s (§6); also the
     *     interval between announcements (§8.3)
     * @param ttlS the TTL of our records: 120 s, which §10 recommends for host names and js-libp2p uses
     * @param ttlMostS the maximum TTL of received records; longer TTLs are reduced to it
     */
    public record Timers(
            long delayMin,
            long delayMax,
            long moreKnownMin,
            long moreKnownMax,
            long queryFirst,
            long queryMost,
            long spacing,
            int ttlS,
            int ttlMostS) {
        static final Timers DEFAULT =
                new Timers(20 * MS, 120 * MS, 400 * MS, 500 * MS, 1000 * MS, 60_000 * MS, 1000 * MS, 120, 4500);
    }

    /**
     * The size and rate limits of multicast DNS.
     *
     * @param links the maximum number of attached sockets
     * @param ownAddresses the maximum number of local addresses announced
     * @param packetBytes the maximum size of a sent message without IP and UDP headers; it leaves room for an IPv6
     *     header within Ethernet's 1,500 bytes (§17)
     * @param peers the maximum number of cached peers
     * @param peersPerSource the maximum number of peers from one source address; several may run on one machine
     * @param sourcesPerPeer the maximum number of source addresses for one peer, which may send from each of its links
     * @param addressesPerPeer the maximum number of a peer's addresses that are accepted from each source, and that are
     *     reported
     * @param datagramsPerSecond the rate limit for one source; the burst size is twice as large
     * @param linkDatagramsPerSecond the rate limit for one link; other peers on this machine may use half of it
     * @param sources the maximum number of sources whose rates are tracked
     */
    public record Limits(
            int links,
            int ownAddresses,
            int packetBytes,
            int peers,
            int peersPerSource,
            int sourcesPerPeer,
            int addressesPerPeer,
            int datagramsPerSecond,
            int linkDatagramsPerSecond,
            int sources) {
        static final Limits DEFAULT = new Limits(64, 64, 1400, 1024, 256, 8, 32, 64, 1024, 1024);
    }
}
