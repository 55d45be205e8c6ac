package dev.starling.bittorrent.swarm;

/**
 * How a swarm is taken part in.
 *
 * @param slots peers that may ask for what they give: 8, as libtorrent 2; one more by luck
 * @param peersMax connections: 80
 * @param dialingMax attempts at once: 400, because most addresses from trackers never answer
 * @param uploadPerSecond bytes that are given away a second; 0 for as many as there are takers for
 * @param privateAddresses whether peers that others tell of may be in private networks, or on this machine
 * @param port where others reach us; 0 for nowhere
 * @param dht whether datagrams of the distributed table are heard at that port, too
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
            throw new IllegalArgumentException("a swarm needs slots, peers and attempts, and a port to 65535, not "
                    + slots + ", " + peersMax + ", " + dialingMax + ", " + port);
        }
    }

    /** The same with another port. */
    public TorrentConfig at(int reachedAt) {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, privateAddresses, reachedAt, dht);
    }

    /** The same with a limit for what is given away. */
    public TorrentConfig uploading(long bytesPerSecond) {
        return new TorrentConfig(slots, peersMax, dialingMax, bytesPerSecond, privateAddresses, port, dht);
    }

    /** The same with private addresses or without. */
    public TorrentConfig nearby(boolean allowed) {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, allowed, port, dht);
    }

    /** The same as a node of the distributed table. */
    public TorrentConfig withDht() {
        return new TorrentConfig(slots, peersMax, dialingMax, uploadPerSecond, privateAddresses, port, true);
    }
}
