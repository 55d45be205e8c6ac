package dev.starling.bittorrent.swarm;

/**
 * The settings for taking part in a swarm.
 *
 * @param slots the number of regular upload slots; the default is 8, as in libtorrent 2
 * @param peersMax the connection limit; the default is 80. At the limit, the IP address that holds the most loses one
 *     to a peer at another address
 * @param dialingMax the limit on concurrent dials; the default is 400, because most addresses from trackers never
 *     respond
 * @param uploadPerSecond the upload limit in bytes per second, or 0 for none
 * @param privateAddresses whether to dial private and loopback addresses that trackers or peers supply
 * @param port the listening port to advertise, or 0 for none
 * @param dht whether a DHT node runs on that port
 */
public record TorrentConfig(
        int slots,
        int peersMax,
        int dialingMax,
        long uploadPerSecond,
        boolean privateAddresses,
        int port,
        boolean dht) {
    public static final TorrentConfig DEFAULT = new TorrentConfig(8, 80, 400, 0, false, 0, false);

    public TorrentConfig {
        if (slots < 1 || peersMax < 1 || dialingMax < 1 || uploadPerSecond < 0 || port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the upload slots, the peer limit and the dial limit"
                    + " must be positive, the upload rate not negative, and the port from 0 to 65535: slots " + slots
                    + ", peersMax " + peersMax + ", dialingMax " + dialingMax + ", uploadPerSecond " + uploadPerSecond
                    + ", port " + port);
        }
    }

    /** Returns a copy with another listening port. */
    public TorrentConfig at(int reachedAt) {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, privateAddresses, reachedAt, dht);
    }

    /** Returns a copy with an upload limit in bytes per second. */
    public TorrentConfig uploading(long bytesPerSecond) {
        return new TorrentConfig(slots, peersMax, dialingMax, bytesPerSecond, privateAddresses, port, dht);
    }

    /** Returns a copy that allows or forbids private addresses. */
    public TorrentConfig nearby(boolean allowed) {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, allowed, port, dht);
    }

    /** Returns a copy that advertises a DHT node. */
    public TorrentConfig withDht() {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, privateAddresses, port, true);
    }
}
