package dev.starling.ipfs;

import java.time.Duration;

/**
 * The result of {@link Ipfs#resolveNameWithTtl}.
 *
 * @param path the path, which begins with a CID
 * @param ttl the time for which the result may be cached: the shortest remaining TTL of the DNSLink records that were followed, at most a
 *     minute if an IPNS name was followed, and never more than a day
 */
public record ResolvedName(IpfsPath path, Duration ttl) {}
