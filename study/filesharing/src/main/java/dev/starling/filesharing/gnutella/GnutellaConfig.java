package dev.starling.filesharing.gnutella;

import java.time.Duration;

/**
 * The parameters of a Gnutella servent.
 *
 * @param role the role of the servent
 * @param ttl the TTL of messages that the servent originates: 7 in protocol 0.4, and at most X-Max-TTL (3 or 4) among
 *     ultrapeers
 * @param hopsMax the maximum sum of TTL and hops; 7 by default
 * @param ttlAcceptedMax the TTL above which a Ping or Query is dropped; 15 by default
 * @param routesMax the capacity of each of the GUID routing tables for pings, queries and servents
 * @param routeAge how long a GUID route is remembered; about ten minutes by default
 * @param neighboursMax the maximum number of links; further links are ignored
 * @param resultsMax the maximum number of results for one query, at most 255
 * @param pingEvery the interval between broadcast Pings in protocol 0.4, or zero to ping only on command
 * @param pongs the parameters of pong caching, which ultrapeers use instead of broadcast Pings
 * @param tables the parameters of the query routing (QRP) tables
 */
public record GnutellaConfig(
        Role role,
        int ttl,
        int hopsMax,
        int ttlAcceptedMax,
        int routesMax,
        Duration routeAge,
        int neighboursMax,
        int resultsMax,
        Duration pingEvery,
        PongCaching pongs,
        RouteTables tables) {
    /** The role of a servent in the network. */
    public enum Role {
        /** A servent of protocol 0.4, in which all peers are equal. */
        SERVENT,
        /** An ultrapeer of protocol 0.6, which relays messages for itself and its leaves. */
        ULTRAPEER,
        /** A leaf of protocol 0.6, which connects to a few ultrapeers and relays nothing. */
        LEAF
    }

    /**
     * The parameters of pong caching.
     *
     * @param kept the number of Pongs cached per neighbour; 10 by default
     * @param answered the number of Pongs sent in response to a Ping; 10 by default
     * @param answerEvery the minimum interval between responses to one neighbour's Pings; 1 s by default
     * @param pingEvery the interval between Pings to the neighbours; 3 s by default
     */
    public record PongCaching(int kept, int answered, Duration answerEvery, Duration pingEvery) {
        /** The values that deployed servents use. */
        public static final PongCaching DEFAULT = new PongCaching(10, 10, Duration.ofSeconds(1), Duration.ofSeconds(3));

        public PongCaching {
            if (kept < 1 || answered < 1 || answerEvery.isNegative() || !pingEvery.isPositive()) {
                throw new IllegalArgumentException(
                        "pong counts and pingEvery must be positive, and answerEvery must not be negative: kept " + kept
                                + ", answered " + answered + ", answerEvery " + answerEvery + ", pingEvery "
                                + pingEvery);
            }
        }
    }

    /**
     * The parameters of the query routing (QRP) tables.
     *
     * @param slots the table size, a power of two; 65,536 is customary
     * @param infinity the value of a slot to which no word hashes; 7 for leaves
     * @param pieceBytes the number of data bytes in one PATCH message, at most 4,096
     */
    public record RouteTables(int slots, int infinity, int pieceBytes) {
        /** The values that deployed servents use. */
        public static final RouteTables DEFAULT = new RouteTables(65_536, 7, 4_096);

        /**
         * The maximum size of the local table and of a neighbour's table. gtk-gnutella grows its tables to this size.
         */
        static final int SLOTS_MAX = 1 << 21;

        public RouteTables {
            if (Integer.bitCount(slots) != 1 || slots < 8 || slots > SLOTS_MAX) {
                throw new IllegalArgumentException(
                        "the size of a route table must be a power of two from 8 to " + SLOTS_MAX + ", not " + slots);
            }
            if (infinity < 2 || infinity > 8 || pieceBytes < 1 || pieceBytes > 4_096) {
                throw new IllegalArgumentException(
                        "a route table's infinity (the value of an empty slot) must be from 2 to 8 and"
                                + " pieceBytes from 1 to 4,096, not " + infinity + " and " + pieceBytes);
            }
        }
    }

    /** The defaults for a servent of protocol 0.4. */
    public static final GnutellaConfig SERVENT = new GnutellaConfig(
            Role.SERVENT,
            7,
            7,
            15,
            20_000,
            Duration.ofMinutes(10),
            1_024,
            64,
            Duration.ZERO,
            PongCaching.DEFAULT,
            RouteTables.DEFAULT);

    /** The defaults for an ultrapeer of protocol 0.6. */
    public static final GnutellaConfig ULTRAPEER = SERVENT.role(Role.ULTRAPEER).ttl(4);

    /** The defaults for a leaf of protocol 0.6. */
    public static final GnutellaConfig LEAF = SERVENT.role(Role.LEAF).ttl(4);

    public GnutellaConfig {
        if (ttl < 1 || ttl > hopsMax || hopsMax > ttlAcceptedMax || ttlAcceptedMax > GnutellaMessage.HOPS_MAX) {
            throw new IllegalArgumentException(
                    "the hop limits must satisfy 1 <= ttl <= hopsMax <= ttlAcceptedMax <= 255, but they are ttl " + ttl
                            + ", hopsMax " + hopsMax + ", ttlAcceptedMax " + ttlAcceptedMax);
        }
        if (routesMax < 1 || neighboursMax < 1 || resultsMax < 1 || resultsMax > 255) {
            throw new IllegalArgumentException("limits must be at least 1, and resultsMax at most 255: routesMax "
                    + routesMax + ", neighboursMax " + neighboursMax + ", resultsMax " + resultsMax);
        }
        if (!routeAge.isPositive() || pingEvery.isNegative()) {
            throw new IllegalArgumentException("routeAge must be positive and pingEvery must not be negative: routeAge "
                    + routeAge + ", pingEvery " + pingEvery);
        }
    }

    /** Returns a copy with the given role. */
    public GnutellaConfig role(Role other) {
        return new GnutellaConfig(
                other,
                ttl,
                hopsMax,
                ttlAcceptedMax,
                routesMax,
                routeAge,
                neighboursMax,
                resultsMax,
                pingEvery,
                pongs,
                tables);
    }

    /** Returns a copy with the given TTL for originated messages. */
    public GnutellaConfig ttl(int links) {
        return new GnutellaConfig(
                role,
                links,
                hopsMax,
                ttlAcceptedMax,
                routesMax,
                routeAge,
                neighboursMax,
                resultsMax,
                pingEvery,
                pongs,
                tables);
    }

    /** Returns a copy with the given maximum number of neighbours. */
    public GnutellaConfig neighboursMax(int links) {
        return new GnutellaConfig(
                role, ttl, hopsMax, ttlAcceptedMax, routesMax, routeAge, links, resultsMax, pingEvery, pongs, tables);
    }

    /** Returns a copy with the given capacity and lifetime for GUID routes. */
    public GnutellaConfig routes(int max, Duration age) {
        return new GnutellaConfig(
                role, ttl, hopsMax, ttlAcceptedMax, max, age, neighboursMax, resultsMax, pingEvery, pongs, tables);
    }

    /** Returns a copy with the given interval between broadcast Pings; zero disables them. */
    public GnutellaConfig pingEvery(Duration interval) {
        return new GnutellaConfig(
                role,
                ttl,
                hopsMax,
                ttlAcceptedMax,
                routesMax,
                routeAge,
                neighboursMax,
                resultsMax,
                interval,
                pongs,
                tables);
    }

    /** Returns a copy with the given pong caching parameters. */
    public GnutellaConfig pongs(PongCaching other) {
        return new GnutellaConfig(
                role,
                ttl,
                hopsMax,
                ttlAcceptedMax,
                routesMax,
                routeAge,
                neighboursMax,
                resultsMax,
                pingEvery,
                other,
                tables);
    }

    /** Returns a copy with the given query routing parameters. */
    public GnutellaConfig tables(RouteTables other) {
        return new GnutellaConfig(
                role,
                ttl,
                hopsMax,
                ttlAcceptedMax,
                routesMax,
                routeAge,
                neighboursMax,
                resultsMax,
                pingEvery,
                pongs,
                other);
    }
}
