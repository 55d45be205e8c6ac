package dev.starling.internal.libp2p.discovery;

/**
 * The limits of one resolution. They prevent the owner of a name from causing endless recursion or an excessive number
 * of lookups.
 *
 * @param depthMost the maximum recursion depth for names that refer to other names; js-libp2p stops at 32
 * @param lookupsMost the maximum total number of DNS lookups
 * @param parallel the maximum number of concurrent lookups
 * @param valuesPerAnswer the maximum number of records read from one response
 * @param addressesMost the maximum total number of addresses examined
 * @param resultsMost the maximum number of addresses returned
 * @param timeoutNs the timeout of the whole resolution
 */
public record DnsaddrConfig(
        int depthMost,
        int lookupsMost,
        int parallel,
        int valuesPerAnswer,
        int addressesMost,
        int resultsMost,
        long timeoutNs) {
    /** Limits that suffice for the public bootstrap lists, which need about 20 lookups and yield about 40 addresses. */
    public static final DnsaddrConfig DEFAULT = new DnsaddrConfig(32, 100, 8, 64, 512, 128, 15_000_000_000L);
}
