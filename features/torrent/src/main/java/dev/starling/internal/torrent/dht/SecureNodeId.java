package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.BoundedMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * Derives node ids from IP addresses, so that a node cannot choose an id next to an info-hash (BEP 42). An instance
 * also determines the local external address by vote.
 */
final class SecureNodeId {
    private static final int VOTES_MAX = 20;
    /** The minimum number of agreeing votes, which must also be a majority of the recent ones. */
    private static final int AGREEING = 5;

    private static final long MASK = 0x030f3fffL;
    private static final long MASK_V6 = 0x0103070f1f3f7fffL;
    private static final int CHOICE_MAX = 7;

    private final Map<IpAddress, IpAddress> seen = BoundedMap.fifo(VOTES_MAX);

    /** Returns a random valid id for an address. Its first 21 bits depend on the address and on its last byte. */
    static Bytes of(IpAddress ip, RandomGenerator random) {
        byte[] id = new byte[DhtNode.ID_BYTES];
        random.nextBytes(id);
        int hash = hash(ip, id[DhtNode.ID_BYTES - 1]);
        id[0] = (byte) (hash >>> 24);
        id[1] = (byte) (hash >>> 16);
        id[2] = (byte) (((hash >>> 8) & 0xf8) | (id[2] & CHOICE_MAX));
        return Bytes.wrap(id);
    }

    /** Tests whether an id is valid for an address. Any id is valid for a local address. */
    static boolean fits(Bytes id, IpAddress ip) {
        int hash = hash(ip, id.at(DhtNode.ID_BYTES - 1));
        int begins = ((id.at(0) & 0xff) << 24) | ((id.at(1) & 0xff) << 16) | ((id.at(2) & 0xff) << 8);
        return ip.isPrivate() || ip.isLoopback() || (hash ^ begins) >>> 11 == 0;
    }

    private static int hash(IpAddress ip, byte chosen) {
        long choice = chosen & CHOICE_MAX;
        long masked = ip.v4() ? (ip.low() & MASK) | (choice << 29) : (ip.high() & MASK_V6) | (choice << 61);
        CRC32C crc = new CRC32C();
        for (int shift = ip.v4() ? 24 : 56; shift >= 0; shift -= 8) {
            crc.update((int) (masked >>> shift) & 0xff);
        }
        return (int) crc.getValue();
    }

    /** Records an observed address, and returns it if enough nodes agree. */
    Optional<IpAddress> seen(IpAddress by, IpAddress at) {
        seen.remove(by);
        seen.put(by, at);
        long agreeing = seen.values().stream().filter(at::equals).count();
        return agreeing >= AGREEING && 2 * agreeing > seen.size() ? Optional.of(at) : Optional.empty();
    }
}
