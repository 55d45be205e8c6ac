package dev.starling.kad;

/**
 * The numbers of a member of a Kademlia network. Times in nanoseconds.
 *
 * @param closest k: how many peers a bucket holds, an answer names and a value is left with; 20 everywhere
 * @param table whom the routing table takes
 * @param search how peers are looked for
 * @param store what is kept for others
 * @param refreshNs how often the neighbourhood is looked at, and parts of the table that nobody has been heard of in; 10 min (kad-dht,
 *     "Bootstrap process")
 * @param republishNs how often own values and providers are left anew; 22 h (kad-dht, "Content provider advertisement")
 */
public record KadConfig(int closest, Table table, Search search, Store store, long refreshNs, long republishNs) {
    private static final long SECOND = 1_000_000_000L;
    private static final long HOUR = 3600 * SECOND;

    /** For the public network. */
    public static final KadConfig DEFAULT =
            new KadConfig(20, Table.DEFAULT, Search.DEFAULT, Store.DEFAULT, 600 * SECOND, 22 * HOUR);

    public KadConfig {
        if (closest < 1 || closest > 64 || refreshNs < 1 || republishNs < 1) {
            throw new IllegalArgumentException("a bucket holds 1 to 64 peers, and is looked at after a while");
        }
    }

    /**
     * Whom the routing table takes.
     *
     * @param spares how many wait for a place in a full bucket
     * @param networkInBucket peers of one /24 (IPv6: /64) in a bucket; 2 as in discv5
     * @param networkInAll the same in the whole table; 10 as in discv5
     * @param failures a peer leaves after so many questions in a row without an answer, at the first where another waits
     */
    public record Table(int spares, int networkInBucket, int networkInAll, int failures) {
        static final Table DEFAULT = new Table(8, 2, 10, 3);

        public Table {
            if (spares < 0 || networkInBucket < 1 || networkInAll < networkInBucket || failures < 1) {
                throw new IllegalArgumentException("a table takes one peer of a network at least");
            }
        }
    }

    /**
     * How peers are looked for.
     *
     * @param atOnce alpha: how many are asked at once; 10 (kad-dht, "alpha")
     * @param paths into how many searches that share no peer a lookup is divided (S/Kademlia)
     * @param patienceNs whoever takes longer is waited for, but no longer holds up others
     * @param timeoutNs when a search ends with what it has
     * @param asksMax how many peers one search asks at most
     * @param regionMax how many peers are looked for where more live around a key than can be; 0 for never
     */
    public record Search(int atOnce, int paths, long patienceNs, long timeoutNs, int asksMax, int regionMax) {
        static final Search DEFAULT = new Search(10, 3, 3 * SECOND / 2, 60 * SECOND, 256, 100);

        public Search {
            if (atOnce < paths || paths < 1 || patienceNs < 1 || timeoutNs < 1 || asksMax < 1 || regionMax < 0) {
                throw new IllegalArgumentException("each path of a search asks one peer at a time at least");
            }
        }
    }

    /**
     * What is kept for others.
     *
     * @param lifeNs how long; 48 h (kad-dht)
     * @param addressesNs how long a provider's addresses are told, too; 24 h, until it has said so anew (IPFS, "Provider Addresses TTL")
     * @param valueBytesMax values and their keys together
     * @param valuesOfSender how many values one peer may leave
     * @param providersMax entries in all: a peer and a key each
     * @param providersOfSender of one peer
     * @param providersOfKey of one key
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
                throw new IllegalArgumentException("what is kept is kept for a while");
            }
        }
    }

    /** The same with another way to look for peers. */
    public KadConfig search(Search value) {
        return new KadConfig(closest, table, value, store, refreshNs, republishNs);
    }

    /** The same with another table. */
    public KadConfig table(Table value) {
        return new KadConfig(closest, value, search, store, refreshNs, republishNs);
    }

    /** The same with other limits of what is kept. */
    public KadConfig store(Store value) {
        return new KadConfig(closest, table, search, value, refreshNs, republishNs);
    }

    /** The same with other intervals. */
    public KadConfig every(long refresh, long republish) {
        return new KadConfig(closest, table, search, store, refresh, republish);
    }
}
