package dev.starling.config;

/** The limits of a room. */
public final class RoomConfig extends ImmutableSettings<RoomConfig> {
    /** Limits that suit rooms of human users. */
    public static final RoomConfig DEFAULT = new RoomConfig();

    private int browsersMax = 500;
    private int documentBytesMax = 16 << 20;
    private int clientsMax = 5_000;
    private int clientsPerConnectionMax = 8;
    private int stateBytesMax = 8 << 10;
    private int ephemeralBytesMax = 64;
    private long reportPeriodNs = 2_000_000_000L;

    private RoomConfig() {}

    /** Returns the number of browsers that may be connected at once. */
    public int browsersMax() {
        return browsersMax;
    }

    /** Returns a copy with another value for {@link #browsersMax()}. */
    public RoomConfig browsersMax(int value) {
        return with(copy -> copy.browsersMax = value);
    }

    /** Returns the encoded size to which browsers may grow the document. */
    public int documentBytesMax() {
        return documentBytesMax;
    }

    /** Returns a copy with another value for {@link #documentBytesMax()}. */
    public RoomConfig documentBytesMax(int value) {
        return with(copy -> copy.documentBytesMax = value);
    }

    /** Returns the number of local and remote clients whose state is stored. */
    public int clientsMax() {
        return clientsMax;
    }

    /** Returns a copy with another value for {@link #clientsMax()}. */
    public RoomConfig clientsMax(int value) {
        return with(copy -> copy.clientsMax = value);
    }

    /** Returns the number of clients, such as tabs, that may share one connection. */
    public int clientsPerConnectionMax() {
        return clientsPerConnectionMax;
    }

    /** Returns a copy with another value for {@link #clientsPerConnectionMax()}. */
    public RoomConfig clientsPerConnectionMax(int value) {
        return with(copy -> copy.clientsPerConnectionMax = value);
    }

    /** Returns the length of an awareness state, as JSON. */
    public int stateBytesMax() {
        return stateBytesMax;
    }

    /** Returns a copy with another value for {@link #stateBytesMax()}. */
    public RoomConfig stateBytesMax(int value) {
        return with(copy -> copy.stateBytesMax = value);
    }

    /** Returns the length of an ephemeral update. */
    public int ephemeralBytesMax() {
        return ephemeralBytesMax;
    }

    /** Returns a copy with another value for {@link #ephemeralBytesMax()}. */
    public RoomConfig ephemeralBytesMax(int value) {
        return with(copy -> copy.ephemeralBytesMax = value);
    }

    /**
     * Returns the interval at which a peer reports its clients; after a silence of 2.5 intervals, the peer and its
     * clients count as gone. A peer without browsers whose state has not changed for 30 seconds reports only every 15
     * seconds.
     */
    public long reportPeriodNs() {
        return reportPeriodNs;
    }

    /** Returns a copy with another value for {@link #reportPeriodNs()}. */
    public RoomConfig reportPeriodNs(long value) {
        return with(copy -> copy.reportPeriodNs = value);
    }
}
