package dev.starling.config;

import java.util.LinkedHashMap;
import java.util.Map;

/** The limits of each resource scope. The defaults are go-libp2p's for 128 MiB ({@code limit_defaults.go}). */
public final class ResourceLimits extends ImmutableSettings<ResourceLimits> {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final int ANY = Integer.MAX_VALUE;

    /** The limits for a networking memory budget of 128 MiB. */
    public static final ResourceLimits DEFAULT = new ResourceLimits();

    private static final ResourceLimits PER_GIB = DEFAULT
            .system(new Limit(new Count(64, 128, 128), new Count(1024, 2048, 2048), GIB))
            .transients(new Limit(new Count(16, 32, 32), new Count(128, 256, 256), 128 * MIB))
            .peer(new Limit(Count.NONE, new Count(128, 256, 256), 128 * MIB))
            .protocol(new Limit(Count.NONE, new Count(256, 512, 512), 164 * MIB))
            .protocolPerPeer(new Limit(Count.NONE, new Count(4, 8, 16), 0))
            .connection(new Limit(Count.NONE, Count.NONE, 0))
            .stream(new Limit(Count.NONE, Count.NONE, 0));

    private Limit system = new Limit(new Count(64, 128, 128), new Count(1024, 2048, 2048), 128 * MIB);
    private Limit transients = new Limit(new Count(32, 64, 64), new Count(128, 256, 256), 32 * MIB);
    private Limit peer = new Limit(new Count(8, 8, 8), new Count(256, 512, 512), 64 * MIB);
    private Limit protocol = new Limit(Count.UNLIMITED, new Count(512, 2048, 2048), 64 * MIB);
    private Limit protocolPerPeer = new Limit(Count.UNLIMITED, new Count(64, 128, 256), 16 * MIB);
    private Limit connection = new Limit(new Count(1, 1, 1), Count.UNLIMITED, 32 * MIB);
    private Limit stream = new Limit(Count.UNLIMITED, new Count(1, 1, 1), 16 * MIB);
    private Map<String, Limit> protocolPerPeerOverrides =
            Map.of("/ipfs/ping/1.0.0", new Limit(Count.UNLIMITED, new Count(8, 64, 72), MIB));

    private ResourceLimits() {}

    /** Returns the limit for the whole host. */
    public Limit system() {
        return system;
    }

    /** Returns a copy with the given limit for the whole host. */
    public ResourceLimits system(Limit value) {
        return with(copy -> copy.system = value);
    }

    /** Returns the limit for connections without a peer and streams without a protocol. */
    public Limit transients() {
        return transients;
    }

    /** Returns a copy with the given limit for connections without a peer and streams without a protocol. */
    public ResourceLimits transients(Limit value) {
        return with(copy -> copy.transients = value);
    }

    /** Returns the limit for one peer. */
    public Limit peer() {
        return peer;
    }

    /** Returns a copy with the given limit for one peer. */
    public ResourceLimits peer(Limit value) {
        return with(copy -> copy.peer = value);
    }

    /** Returns the limit for all streams of one protocol. */
    public Limit protocol() {
        return protocol;
    }

    /** Returns a copy with the given limit for one protocol. */
    public ResourceLimits protocol(Limit value) {
        return with(copy -> copy.protocol = value);
    }

    /** Returns the limit for the streams of one protocol with one peer. */
    public Limit protocolPerPeer() {
        return protocolPerPeer;
    }

    /** Returns a copy with the given default limit for the streams of one protocol with one peer. */
    public ResourceLimits protocolPerPeer(Limit value) {
        return with(copy -> copy.protocolPerPeer = value);
    }

    /** Returns the limit for one connection including its streams. */
    public Limit connection() {
        return connection;
    }

    /** Returns a copy with the given limit for one connection. */
    public ResourceLimits connection(Limit value) {
        return with(copy -> copy.connection = value);
    }

    /** Returns the limit for one stream. */
    public Limit stream() {
        return stream;
    }

    /** Returns a copy with the given limit for one stream. */
    public ResourceLimits stream(Limit value) {
        return with(copy -> copy.stream = value);
    }

    /**
     * Returns the overrides of {@link #protocolPerPeer()} by protocol id. Ping has one by default. ping.md asks for at
     * most two streams, but closed streams may still be counted here, and js-libp2p sends its own pings in addition to
     * the application's.
     */
    public Map<String, Limit> protocolPerPeerOverrides() {
        return protocolPerPeerOverrides;
    }

    /**
     * A limit on a number of connections or streams, by direction.
     *
     * @param in the maximum number of inbound ones
     * @param out the maximum number of outbound ones
     * @param all the maximum number in both directions together
     */
    public record Count(int in, int out, int all) {
        /** No limit. */
        public static final Count UNLIMITED = new Count(ANY, ANY, ANY);

        static final Count NONE = new Count(0, 0, 0);

        /** Checks the bounds. */
        public Count {
            if (in < 0 || out < 0 || all < 0) {
                throw new IllegalArgumentException(
                        "a resource limit must not be negative: in " + in + ", out " + out + ", all " + all);
            }
        }

        Count plus(Count increase, double times) {
            return new Count(
                    plus(in, increase.in, times), plus(out, increase.out, times), plus(all, increase.all, times));
        }

        private static int plus(int base, int increase, double times) {
            return (int) Math.min(ANY, base + (long) (increase * times));
        }
    }

    /**
     * The limits of one scope.
     *
     * @param connections the limit on connections
     * @param streams the limit on streams
     * @param memoryBytes the limit on memory
     */
    public record Limit(Count connections, Count streams, long memoryBytes) {
        /** Checks the bounds. */
        public Limit {
            if (memoryBytes < 0) {
                throw new IllegalArgumentException("a resource limit must not be negative: memoryBytes " + memoryBytes);
            }
        }

        Limit plus(Limit increase, double times) {
            return new Limit(
                    connections.plus(increase.connections, times), streams.plus(increase.streams, times), (long)
                            (memoryBytes + increase.memoryBytes * times)); // The cast saturates.
        }
    }

    /**
     * Returns the limits for the given networking memory budget: the defaults plus go-libp2p's increase for each GiB
     * above 128 MiB.
     */
    public static ResourceLimits scaled(long memoryBytes) {
        double times = Math.max(0, memoryBytes - 128 * MIB) / (double) GIB;
        return DEFAULT
                .system(DEFAULT.system.plus(PER_GIB.system, times))
                .transients(DEFAULT.transients.plus(PER_GIB.transients, times))
                .peer(DEFAULT.peer.plus(PER_GIB.peer, times))
                .protocol(DEFAULT.protocol.plus(PER_GIB.protocol, times))
                .protocolPerPeer(DEFAULT.protocolPerPeer.plus(PER_GIB.protocolPerPeer, times))
                .connection(DEFAULT.connection.plus(PER_GIB.connection, times))
                .stream(DEFAULT.stream.plus(PER_GIB.stream, times));
    }

    /** Returns a copy with the given limit for the streams of protocol {@code id} with one peer. */
    public ResourceLimits protocolPerPeer(String id, Limit value) {
        Map<String, Limit> changed = new LinkedHashMap<>(protocolPerPeerOverrides);
        changed.put(id, value);
        return with(copy -> copy.protocolPerPeerOverrides = Map.copyOf(changed));
    }

    /** Returns the limit for the streams of protocol {@code id} with one peer. */
    public Limit protocolPerPeer(String id) {
        return protocolPerPeerOverrides.getOrDefault(id, protocolPerPeer);
    }
}
