package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.SECOND;

/** The configuration of a DHT node. Times are in nanoseconds. */
public final class KadConfig extends ImmutableSettings<KadConfig> {
    /** The configuration for the public network. */
    public static final KadConfig DEFAULT = new KadConfig();

    private int bucketSize = 20;
    private Table table = Table.DEFAULT;
    private Lookup lookup = Lookup.DEFAULT;
    private Store store = Store.DEFAULT;
    private long refreshNs = 600 * SECOND;
    private long republishNs = 22 * HOUR;

    private KadConfig() {}

    @Override
    protected void validate() {
        if (bucketSize < 1 || bucketSize > 64 || refreshNs < 1 || republishNs < 1) {
            throw new IllegalArgumentException(
                    "invalid DHT configuration: the bucket size must be 1 to 64, and the refresh"
                            + " and republish intervals must be positive, but they are bucketSize " + bucketSize
                            + ", refreshNs " + refreshNs + ", republishNs " + republishNs);
        }
    }

    /**
     * Returns the replication parameter k: the size of a bucket, the number of peers in a response, and the number of
     * peers that store a record. All implementations use 20.
     */
    public int bucketSize() {
        return bucketSize;
    }

    /** Returns a copy with another value for {@link #bucketSize()}. */
    public KadConfig bucketSize(int value) {
        return with(copy -> copy.bucketSize = value);
    }

    /** Returns the admission rules of the routing table. */
    public Table table() {
        return table;
    }

    /** Returns a copy with the given routing table rules. */
    public KadConfig table(Table value) {
        return with(copy -> copy.table = value);
    }

    /** Returns the lookup parameters. */
    public Lookup lookup() {
        return lookup;
    }

    /** Returns a copy with the given lookup parameters. */
    public KadConfig lookup(Lookup value) {
        return with(copy -> copy.lookup = value);
    }

    /** Returns the limits for records that are stored for other peers. */
    public Store store() {
        return store;
    }

    /** Returns a copy with the given storage limits. */
    public KadConfig store(Store value) {
        return with(copy -> copy.store = value);
    }

    /**
     * Returns the interval at which the node's neighbourhood and its stale buckets are refreshed; 10 min (kad-dht,
     * "Bootstrap process").
     */
    public long refreshNs() {
        return refreshNs;
    }

    /**
     * Returns the interval at which the node's own values and provider records are republished; 22 h (kad-dht, "Content
     * provider advertisement").
     */
    public long republishNs() {
        return republishNs;
    }

    /** The admission rules of the routing table. */
    public static final class Table extends ImmutableSettings<Table> {
        private static final Table DEFAULT = new Table();

        private int replacementsMax = 8;
        private int bucketPeersPerNetwork = 2;
        private int tablePeersPerNetwork = 10;
        private int failuresMax = 3;

        private Table() {}

        @Override
        protected void validate() {
            if (replacementsMax < 0
                    || bucketPeersPerNetwork < 1
                    || tablePeersPerNetwork < bucketPeersPerNetwork
                    || failuresMax < 1) {
                throw new IllegalArgumentException(
                        "invalid routing table parameters: they must satisfy replacementsMax >= 0, 1 <="
                                + " bucketPeersPerNetwork <= tablePeersPerNetwork and failuresMax >= 1, but they are replacementsMax "
                                + replacementsMax
                                + ", bucketPeersPerNetwork " + bucketPeersPerNetwork + ", tablePeersPerNetwork "
                                + tablePeersPerNetwork
                                + ", failuresMax " + failuresMax);
            }
        }

        /** Returns the size of each bucket's replacement cache. */
        public int replacementsMax() {
            return replacementsMax;
        }

        /** Returns a copy with another value for {@link #replacementsMax()}. */
        public Table replacementsMax(int value) {
            return with(copy -> copy.replacementsMax = value);
        }

        /** Returns the maximum number of peers from one /24 (IPv6: /64) in a bucket; 2 as in discv5. */
        public int bucketPeersPerNetwork() {
            return bucketPeersPerNetwork;
        }

        /** Returns the same limit for the whole table; 10 as in discv5. */
        public int tablePeersPerNetwork() {
            return tablePeersPerNetwork;
        }

        /** Returns a copy with other values for {@link #bucketPeersPerNetwork()} and {@link #tablePeersPerNetwork()}. */
        public Table peersPerNetwork(int bucketPeersPerNetwork, int tablePeersPerNetwork) {
            return with(copy -> {
                copy.bucketPeersPerNetwork = bucketPeersPerNetwork;
                copy.tablePeersPerNetwork = tablePeersPerNetwork;
            });
        }

        /**
         * Returns the number of consecutive failed requests after which a peer is evicted. One failure suffices if a
         * replacement is available.
         */
        public int failuresMax() {
            return failuresMax;
        }

        /** Returns a copy with another value for {@link #failuresMax()}. */
        public Table failuresMax(int value) {
            return with(copy -> copy.failuresMax = value);
        }
    }

    /** The lookup parameters. */
    public static final class Lookup extends ImmutableSettings<Lookup> {
        private static final Lookup DEFAULT = new Lookup();

        private int alpha = 10;
        private int disjointPaths = 3;
        private long slowRequestNs = 3 * SECOND / 2;
        private long timeoutNs = 60 * SECOND;
        private int queriesMax = 256;
        private int regionMax = 100;

        private Lookup() {}

        @Override
        protected void validate() {
            if (alpha < disjointPaths
                    || disjointPaths < 1
                    || slowRequestNs < 1
                    || timeoutNs < 1
                    || queriesMax < 1
                    || regionMax < 0) {
                throw new IllegalArgumentException(
                        "invalid lookup parameters: they must satisfy 1 <= disjointPaths <= alpha, queriesMax >= 1 and"
                                + " regionMax >= 0, and both times must be positive, but they are disjointPaths "
                                + disjointPaths
                                + ", alpha " + alpha + ", queriesMax " + queriesMax + ", regionMax " + regionMax
                                + ", slowRequestNs " + slowRequestNs + ", timeoutNs " + timeoutNs);
            }
        }

        /** Returns the concurrency parameter alpha; 10 (kad-dht, "alpha"). */
        public int alpha() {
            return alpha;
        }

        /** Returns the number of disjoint paths of a lookup (S/Kademlia). */
        public int disjointPaths() {
            return disjointPaths;
        }

        /** Returns a copy with other values for {@link #alpha()} and {@link #disjointPaths()}. */
        public Lookup concurrency(int alpha, int disjointPaths) {
            return with(copy -> {
                copy.alpha = alpha;
                copy.disjointPaths = disjointPaths;
            });
        }

        /**
         * Returns the time after which a request counts as slow. Its response is still accepted, but it no longer
         * occupies a concurrency slot.
         */
        public long slowRequestNs() {
            return slowRequestNs;
        }

        /** Returns a copy with another value for {@link #slowRequestNs()}. */
        public Lookup slowRequestNs(long value) {
            return with(copy -> copy.slowRequestNs = value);
        }

        /** Returns the time after which a lookup ends with the results that it has. */
        public long timeoutNs() {
            return timeoutNs;
        }

        /** Returns a copy with another value for {@link #timeoutNs()}. */
        public Lookup timeoutNs(long value) {
            return with(copy -> copy.timeoutNs = value);
        }

        /** Returns the maximum number of peers queried in one lookup. */
        public int queriesMax() {
            return queriesMax;
        }

        /** Returns a copy with another value for {@link #queriesMax()}. */
        public Lookup queriesMax(int value) {
            return with(copy -> copy.queriesMax = value);
        }

        /**
         * Returns the maximum number of additional peers contacted when implausibly many are close to a key; 0 disables
         * this Sybil defence.
         */
        public int regionMax() {
            return regionMax;
        }

        /** Returns a copy with another value for {@link #regionMax()}. */
        public Lookup regionMax(int value) {
            return with(copy -> copy.regionMax = value);
        }
    }

    /** The limits for records that are stored for other peers. */
    public static final class Store extends ImmutableSettings<Store> {
        private static final Store DEFAULT = new Store();

        private long recordTtlNs = 48 * HOUR;
        private long addressTtlNs = 24 * HOUR;
        private int valueBytesMax = 16 << 20;
        private int valuesPerSender = 256;
        private int providersMax = 100_000;
        private int providersPerSender = 10_000;
        private int providersPerKey = 100;

        private Store() {}

        @Override
        protected void validate() {
            if (recordTtlNs < 1
                    || addressTtlNs < 1
                    || valueBytesMax < 0
                    || valuesPerSender < 0
                    || providersMax < 0
                    || providersPerSender < 0
                    || providersPerKey < 1) {
                throw new IllegalArgumentException(
                        "invalid DHT storage limits: the TTLs and providersPerKey must be positive,"
                                + " and the other limits must not be negative, but they are recordTtlNs " + recordTtlNs
                                + ", addressTtlNs " + addressTtlNs + ", providersPerKey " + providersPerKey
                                + ", valueBytesMax " + valueBytesMax + ", valuesPerSender " + valuesPerSender
                                + ", providersMax " + providersMax + ", providersPerSender " + providersPerSender);
            }
        }

        /** Returns the TTL of a record; 48 h (kad-dht). */
        public long recordTtlNs() {
            return recordTtlNs;
        }

        /** Returns a copy with another value for {@link #recordTtlNs()}. */
        public Store recordTtlNs(long value) {
            return with(copy -> copy.recordTtlNs = value);
        }

        /**
         * Returns the time after a provider's last announcement for which responses include its addresses; 24 h (IPFS,
         * "Provider Addresses TTL").
         */
        public long addressTtlNs() {
            return addressTtlNs;
        }

        /** Returns a copy with another value for {@link #addressTtlNs()}. */
        public Store addressTtlNs(long value) {
            return with(copy -> copy.addressTtlNs = value);
        }

        /** Returns the maximum total size of values and their keys. */
        public int valueBytesMax() {
            return valueBytesMax;
        }

        /** Returns a copy with another value for {@link #valueBytesMax()}. */
        public Store valueBytesMax(int value) {
            return with(copy -> copy.valueBytesMax = value);
        }

        /** Returns the maximum number of values from one peer. */
        public int valuesPerSender() {
            return valuesPerSender;
        }

        /** Returns a copy with another value for {@link #valuesPerSender()}. */
        public Store valuesPerSender(int value) {
            return with(copy -> copy.valuesPerSender = value);
        }

        /** Returns the maximum total number of provider records, each of which pairs a peer with a key. */
        public int providersMax() {
            return providersMax;
        }

        /** Returns a copy with another value for {@link #providersMax()}. */
        public Store providersMax(int value) {
            return with(copy -> copy.providersMax = value);
        }

        /** Returns the maximum number of provider records from one peer. */
        public int providersPerSender() {
            return providersPerSender;
        }

        /** Returns a copy with another value for {@link #providersPerSender()}. */
        public Store providersPerSender(int value) {
            return with(copy -> copy.providersPerSender = value);
        }

        /** Returns the maximum number of provider records for one key. */
        public int providersPerKey() {
            return providersPerKey;
        }

        /** Returns a copy with another value for {@link #providersPerKey()}. */
        public Store providersPerKey(int value) {
            return with(copy -> copy.providersPerKey = value);
        }
    }

    /** Returns a copy with the given refresh and republish intervals, in nanoseconds. */
    public KadConfig intervalsNs(long refresh, long republish) {
        return with(copy -> {
            copy.refreshNs = refresh;
            copy.republishNs = republish;
        });
    }
}
