package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.SECOND;

/** The configuration of a DHT node. Times are in nanoseconds. */
public final class KadConfig extends ImmutableSettings<KadConfig> {
    /** The configuration for the public network. */
    public static final KadConfig DEFAULT = new KadConfig();

    private int closest = 20;
    private Table table = Table.DEFAULT;
    private Search search = Search.DEFAULT;
    private Store store = Store.DEFAULT;
    private long refreshNs = 600 * SECOND;
    private long republishNs = 22 * HOUR;

    private KadConfig() {}

    @Override
    protected void validate() {
        if (closest < 1 || closest > 64 || refreshNs < 1 || republishNs < 1) {
            throw new IllegalArgumentException(
                    "invalid DHT configuration: the bucket size must be 1 to 64, and the refresh"
                            + " and republish intervals must be positive, but they are closest " + closest
                            + ", refreshNs " + refreshNs + ", republishNs " + republishNs);
        }
    }

    /**
     * Returns the replication parameter k: the size of a bucket, the number of peers in a response, and the number of
     * peers that store a record. All implementations use 20.
     */
    public int closest() {
        return closest;
    }

    /** Returns a copy with another value for {@link #closest()}. */
    public KadConfig closest(int value) {
        return with(copy -> copy.closest = value);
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
    public Search search() {
        return search;
    }

    /** Returns a copy with the given lookup parameters. */
    public KadConfig search(Search value) {
        return with(copy -> copy.search = value);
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

        private int spares = 8;
        private int networkInBucket = 2;
        private int networkInAll = 10;
        private int failures = 3;

        private Table() {}

        @Override
        protected void validate() {
            if (spares < 0 || networkInBucket < 1 || networkInAll < networkInBucket || failures < 1) {
                throw new IllegalArgumentException(
                        "invalid routing table parameters: they must satisfy spares >= 0, 1 <="
                                + " networkInBucket <= networkInAll and failures >= 1, but they are spares " + spares
                                + ", networkInBucket " + networkInBucket + ", networkInAll " + networkInAll
                                + ", failures " + failures);
            }
        }

        /** Returns the size of each bucket's replacement cache. */
        public int spares() {
            return spares;
        }

        /** Returns a copy with another value for {@link #spares()}. */
        public Table spares(int value) {
            return with(copy -> copy.spares = value);
        }

        /** Returns the maximum number of peers from one /24 (IPv6: /64) in a bucket; 2 as in discv5. */
        public int networkInBucket() {
            return networkInBucket;
        }

        /** Returns the same limit for the whole table; 10 as in discv5. */
        public int networkInAll() {
            return networkInAll;
        }

        /** Returns a copy with other values for {@link #networkInBucket()} and {@link #networkInAll()}. */
        public Table peersPerNetwork(int networkInBucket, int networkInAll) {
            return with(copy -> {
                copy.networkInBucket = networkInBucket;
                copy.networkInAll = networkInAll;
            });
        }

        /**
         * Returns the number of consecutive failed requests after which a peer is evicted. One failure suffices if a
         * replacement is available.
         */
        public int failures() {
            return failures;
        }

        /** Returns a copy with another value for {@link #failures()}. */
        public Table failures(int value) {
            return with(copy -> copy.failures = value);
        }
    }

    /** The lookup parameters. */
    public static final class Search extends ImmutableSettings<Search> {
        private static final Search DEFAULT = new Search();

        private int atOnce = 10;
        private int paths = 3;
        private long patienceNs = 3 * SECOND / 2;
        private long timeoutNs = 60 * SECOND;
        private int queriesMax = 256;
        private int regionMax = 100;

        private Search() {}

        @Override
        protected void validate() {
            if (atOnce < paths || paths < 1 || patienceNs < 1 || timeoutNs < 1 || queriesMax < 1 || regionMax < 0) {
                throw new IllegalArgumentException(
                        "invalid lookup parameters: they must satisfy 1 <= paths <= atOnce, queriesMax >= 1 and"
                                + " regionMax >= 0, and both times must be positive, but they are paths " + paths
                                + ", atOnce " + atOnce + ", queriesMax " + queriesMax + ", regionMax " + regionMax
                                + ", patienceNs " + patienceNs + ", timeoutNs " + timeoutNs);
            }
        }

        /** Returns the concurrency parameter alpha; 10 (kad-dht, "alpha"). */
        public int atOnce() {
            return atOnce;
        }

        /** Returns the number of disjoint paths of a lookup (S/Kademlia). */
        public int paths() {
            return paths;
        }

        /** Returns a copy with other values for {@link #atOnce()} and {@link #paths()}. */
        public Search concurrency(int atOnce, int paths) {
            return with(copy -> {
                copy.atOnce = atOnce;
                copy.paths = paths;
            });
        }

        /**
         * Returns the time after which a request counts as slow. Its response is still accepted, but it no longer
         * occupies a concurrency slot.
         */
        public long patienceNs() {
            return patienceNs;
        }

        /** Returns a copy with another value for {@link #patienceNs()}. */
        public Search patienceNs(long value) {
            return with(copy -> copy.patienceNs = value);
        }

        /** Returns the time after which a lookup ends with the results that it has. */
        public long timeoutNs() {
            return timeoutNs;
        }

        /** Returns a copy with another value for {@link #timeoutNs()}. */
        public Search timeoutNs(long value) {
            return with(copy -> copy.timeoutNs = value);
        }

        /** Returns the maximum number of peers queried in one lookup. */
        public int queriesMax() {
            return queriesMax;
        }

        /** Returns a copy with another value for {@link #queriesMax()}. */
        public Search queriesMax(int value) {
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
        public Search regionMax(int value) {
            return with(copy -> copy.regionMax = value);
        }
    }

    /** The limits for records that are stored for other peers. */
    public static final class Store extends ImmutableSettings<Store> {
        private static final Store DEFAULT = new Store();

        private long lifeNs = 48 * HOUR;
        private long addressesNs = 24 * HOUR;
        private int valueBytesMax = 16 << 20;
        private int valuesOfSender = 256;
        private int providersMax = 100_000;
        private int providersOfSender = 10_000;
        private int providersOfKey = 100;

        private Store() {}

        @Override
        protected void validate() {
            if (lifeNs < 1
                    || addressesNs < 1
                    || valueBytesMax < 0
                    || valuesOfSender < 0
                    || providersMax < 0
                    || providersOfSender < 0
                    || providersOfKey < 1) {
                throw new IllegalArgumentException(
                        "invalid DHT storage limits: the TTLs and providersOfKey must be positive,"
                                + " and the other limits must not be negative, but they are lifeNs " + lifeNs
                                + ", addressesNs " + addressesNs + ", providersOfKey " + providersOfKey
                                + ", valueBytesMax " + valueBytesMax + ", valuesOfSender " + valuesOfSender
                                + ", providersMax " + providersMax + ", providersOfSender " + providersOfSender);
            }
        }

        /** Returns the TTL of a record; 48 h (kad-dht). */
        public long lifeNs() {
            return lifeNs;
        }

        /** Returns a copy with another value for {@link #lifeNs()}. */
        public Store lifeNs(long value) {
            return with(copy -> copy.lifeNs = value);
        }

        /**
         * Returns the time after a provider's last announcement for which responses include its addresses; 24 h (IPFS,
         * "Provider Addresses TTL").
         */
        public long addressesNs() {
            return addressesNs;
        }

        /** Returns a copy with another value for {@link #addressesNs()}. */
        public Store addressesNs(long value) {
            return with(copy -> copy.addressesNs = value);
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
        public int valuesOfSender() {
            return valuesOfSender;
        }

        /** Returns a copy with another value for {@link #valuesOfSender()}. */
        public Store valuesOfSender(int value) {
            return with(copy -> copy.valuesOfSender = value);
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
        public int providersOfSender() {
            return providersOfSender;
        }

        /** Returns a copy with another value for {@link #providersOfSender()}. */
        public Store providersOfSender(int value) {
            return with(copy -> copy.providersOfSender = value);
        }

        /** Returns the maximum number of provider records for one key. */
        public int providersOfKey() {
            return providersOfKey;
        }

        /** Returns a copy with another value for {@link #providersOfKey()}. */
        public Store providersOfKey(int value) {
            return with(copy -> copy.providersOfKey = value);
        }
    }

    /** Returns a copy with the given refresh and republish intervals, in nanoseconds. */
    public KadConfig every(long refresh, long republish) {
        return with(copy -> {
            copy.refreshNs = refresh;
            copy.republishNs = republish;
        });
    }
}
