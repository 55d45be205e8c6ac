package dev.starling.kad;

import static dev.starling.util.Nanos.HOUR;
import static dev.starling.util.Nanos.SECOND;

/**
 * The configuration of a DHT node. Times are in nanoseconds.
 *
 * @param closest the replication parameter k: the size of a bucket, the number of peers in a response, and the number
 *     of peers that store a record. All implementations use 20
 * @param table the admission rules of the routing table
 * @param search the lookup parameters
 * @param store the limits for records that are stored for other peers
 * @param refreshNs the interval at which the node's neighbourhood and its stale buckets are refreshed; 10 min (kad-dht,
 *     "Bootstrap process")
 * @param republishNs the interval at which the node's own values and provider records are republished; 22 h (kad-dht,
 *     "Content provider advertisement")
 */
public record KadConfig(int closest, Table table, Search search, Store store, long refreshNs, long republishNs) {
    /** The configuration for the public network. */
    public static final KadConfig DEFAULT =
            new KadConfig(20, Table.DEFAULT, Search.DEFAULT, Store.DEFAULT, 600 * SECOND, 22 * HOUR);

    public KadConfig {
        if (closest < 1 || closest > 64 || refreshNs < 1 || republishNs < 1) {
            throw new IllegalArgumentException(
                    "invalid DHT configuration: the bucket size must be 1 to 64, and the refresh"
                            + " and republish intervals must be positive, but they are closest " + closest
                            + ", refreshNs " + refreshNs + ", republishNs " + republishNs);
        }
    }

    /**
     * The admission rules of the routing table.
     *
     * @param spares the size of each bucket's replacement cache
     * @param networkInBucket the maximum number of peers from one /24 (IPv6: /64) in a bucket; 2 as in discv5
     * @param networkInAll the same limit for the whole table; 10 as in discv5
     * @param failures the number of consecutive failed requests after which a peer is evicted. One failure suffices if
     *     a replacement is available
     */
    public record Table(int spares, int networkInBucket, int networkInAll, int failures) {
        static final Table DEFAULT = new Table(8, 2, 10, 3);

        public Table {
            if (spares < 0 || networkInBucket < 1 || networkInAll < networkInBucket || failures < 1) {
                throw new IllegalArgumentException(
                        "invalid routing table parameters: they must satisfy spares >= 0, 1 <="
                                + " networkInBucket <= networkInAll and failures >= 1, but they are spares " + spares
                                + ", networkInBucket " + networkInBucket + ", networkInAll " + networkInAll
                                + ", failures " + failures);
            }
        }
    }

    /**
     * The lookup parameters.
     *
     * @param atOnce the concurrency parameter alpha; 10 (kad-dht, "alpha")
     * @param paths the number of disjoint paths of a lookup (S/Kademlia)
     * @param patienceNs the time after which a request counts as slow. Its response is still accepted, but it no longer
     *     occupies a concurrency slot
     * @param timeoutNs the time after which a lookup ends with the results that it has
     * @param asksMax the maximum number of peers queried in one lookup
     * @param regionMax the maximum number of additional peers contacted when implausibly many are close to a key; 0
     *     disables this Sybil defence
     */
    public record Search(int atOnce, int paths, long patienceNs, long timeoutNs, int asksMax, int regionMax) {
        static final Search DEFAULT = new Search(10, 3, 3 * SECOND / 2, 60 * SECOND, 256, 100);

        public Search {
            if (atOnce < paths || paths < 1 || patienceNs < 1 || timeoutNs < 1 || asksMax < 1 || regionMax < 0) {
                throw new IllegalArgumentException(
                        "invalid lookup parameters: they must satisfy 1 <= paths <= atOnce, asksMax >= 1 and"
                                + " regionMax >= 0, and both times must be positive, but they are paths " + paths
                                + ", atOnce " + atOnce + ", asksMax " + asksMax + ", regionMax " + regionMax
                                + ", patienceNs " + patienceNs + ", timeoutNs " + timeoutNs);
            }
        }
    }

    /**
     * The limits for records that are stored for other peers.
     *
     * @param lifeNs the TTL of a record; 48 h (kad-dht)
     * @param addressesNs the time after a provider's last announcement for which responses include its addresses; 24 h
     *     (IPFS, "Provider Addresses TTL")
     * @param valueBytesMax the maximum total size of values and their keys
     * @param valuesOfSender the maximum number of values from one peer
     * @param providersMax the maximum total number of provider records, each of which pairs a peer with a key
     * @param providersOfSender the maximum number of provider records from one peer
     * @param providersOfKey the maximum number of provider records for one key
     */
    public record Store(
            long lifeNs,
            long addressesNs,
            int valueBytesMax,
            int valuesOfSender,
            int providersMax,
            int providersOfSender,
            int providersOfKey) {
        static final Store DEFAULT = new Store(48 * HOUR, 24 * HOUR, 16 << 20, 256, 100_000, 10_000, 100);

        public Store {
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
    }

    /** Returns a copy with the given lookup parameters. */
    public KadConfig search(Search value) {
        return new KadConfig(closest, table, value, store, refreshNs, republishNs);
    }

    /** Returns a copy with the given routing table rules. */
    public KadConfig table(Table value) {
        return new KadConfig(closest, value, search, store, refreshNs, republishNs);
    }

    /** Returns a copy with the given storage limits. */
    public KadConfig store(Store value) {
        return new KadConfig(closest, table, search, value, refreshNs, republishNs);
    }

    /** Returns a copy with the given refresh and republish intervals, in nanoseconds. */
    public KadConfig every(long refresh, long republish) {
        return new KadConfig(closest, table, search, store, refresh, republish);
    }
}
