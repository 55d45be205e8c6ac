package dev.starling.config;

/** The settings for taking part in a swarm. */
public final class TorrentConfig extends ImmutableSettings<TorrentConfig> {
    /** The default settings. */
    public static final TorrentConfig DEFAULT = new TorrentConfig();

    private int slots = 8;
    private int peersMax = 80;
    private int dialingMax = 400;
    private long uploadPerSecond = 0;
    private boolean privateAddresses = false;
    private int port = 0;
    private boolean dht = false;

    private TorrentConfig() {}

    @Override
    protected void validate() {
        if (slots < 1 || peersMax < 1 || dialingMax < 1 || uploadPerSecond < 0 || port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the upload slots, the peer limit and the dial limit"
                    + " must be positive, the upload rate not negative, and the port from 0 to 65535: slots " + slots
                    + ", peersMax " + peersMax + ", dialingMax " + dialingMax + ", uploadPerSecond " + uploadPerSecond
                    + ", port " + port);
        }
    }

    /** Returns the number of regular upload slots; the default is 8, as in libtorrent 2. */
    public int slots() {
        return slots;
    }

    /** Returns a copy with another value for {@link #slots()}. */
    public TorrentConfig slots(int value) {
        return with(copy -> copy.slots = value);
    }

    /**
     * Returns the connection limit; the default is 80. At the limit, the IP address that holds the most loses one to a
     * peer at another address.
     */
    public int peersMax() {
        return peersMax;
    }

    /** Returns a copy with another value for {@link #peersMax()}. */
    public TorrentConfig peersMax(int value) {
        return with(copy -> copy.peersMax = value);
    }

    /**
     * Returns the limit on concurrent dials; the default is 400, because most addresses from trackers never respond.
     */
    public int dialingMax() {
        return dialingMax;
    }

    /** Returns a copy with another value for {@link #dialingMax()}. */
    public TorrentConfig dialingMax(int value) {
        return with(copy -> copy.dialingMax = value);
    }

    /** Returns the upload limit in bytes per second, or 0 for none. */
    public long uploadPerSecond() {
        return uploadPerSecond;
    }

    /** Returns a copy with an upload limit in bytes per second. */
    public TorrentConfig uploadPerSecond(long bytesPerSecond) {
        return with(copy -> copy.uploadPerSecond = bytesPerSecond);
    }

    /** Returns whether to dial private and loopback addresses that trackers or peers supply. */
    public boolean privateAddresses() {
        return privateAddresses;
    }

    /** Returns a copy that allows or forbids private addresses. */
    public TorrentConfig privateAddresses(boolean allowed) {
        return with(copy -> copy.privateAddresses = allowed);
    }

    /** Returns the listening port to advertise, or 0 for none. */
    public int port() {
        return port;
    }

    /** Returns a copy with another listening port. */
    public TorrentConfig port(int value) {
        return with(copy -> copy.port = value);
    }

    /** Returns whether a DHT node runs on that port. */
    public boolean dht() {
        return dht;
    }

    /** Returns a copy with another value for {@link #dht()}. */
    public TorrentConfig dht(boolean value) {
        return with(copy -> copy.dht = value);
    }
}
