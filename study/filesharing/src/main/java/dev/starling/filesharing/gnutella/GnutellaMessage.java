package dev.starling.filesharing.gnutella;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multibase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A Gnutella message, also called a descriptor. Every message has a 23-byte header with the GUID, payload type, TTL,
 * hops and payload length.
 *
 * <p>{@code ttl} is the number of links that the message may still cross, including the current one; {@code hops} is
 * the number that it crossed before. Addresses are IPv4. Text is held as bytes, because protocol 0.4 specifies no
 * encoding; current servents use UTF-8.
 */
public sealed interface GnutellaMessage {
    /** The largest TTL or hop count, each of which is one byte. */
    int HOPS_MAX = 255;

    /** Returns the GUID, which identifies the message and links responses to it. */
    Guid guid();

    /** Returns the number of links that the message may still cross. */
    int ttl();

    /** Returns the number of links that the message has crossed. */
    int hops();

    /** Returns a copy with the given TTL and hop count, for forwarding. */
    GnutellaMessage over(int newTtl, int newHops);

    /**
     * A Ping, which discovers servents.
     *
     * @param extensions empty, or one GGEP block
     */
    record Ping(Guid guid, int ttl, int hops, Bytes extensions) implements GnutellaMessage {
        @Override
        public Ping over(int newTtl, int newHops) {
            return new Ping(guid, newTtl, newHops, extensions);
        }
    }

    /**
     * A Pong, which describes the responding servent or another servent known to it.
     *
     * @param files the number of shared files
     * @param kilobytes the total size of the shared files
     * @param extensions empty, or one GGEP block
     */
    record Pong(Guid guid, int ttl, int hops, Endpoint address, long files, long kilobytes, Bytes extensions)
            implements GnutellaMessage {
        @Override
        public Pong over(int newTtl, int newHops) {
            return new Pong(guid, newTtl, newHops, address, files, kilobytes, extensions);
        }
    }

    /**
     * A Bye, which announces that the connection is about to be closed.
     *
     * @param code a status code as in SMTP and HTTP: 2xx for a normal close, 4xx for the receiver's fault, 5xx for the
     *     sender's
     * @param text a human-readable reason, without NUL
     */
    record Bye(Guid guid, int ttl, int hops, int code, Bytes text) implements GnutellaMessage {
        @Override
        public Bye over(int newTtl, int newHops) {
            return new Bye(guid, newTtl, newHops, code, text);
        }
    }

    /**
     * A Query, which searches for files.
     *
     * @param flags the first two payload bytes, big-endian. If the top bit is set they are flags; otherwise they are,
     *     byte-swapped, the minimum speed of responding servents in kbit/s
     * @param text the search words, without NUL
     * @param extensions the bytes after the terminating NUL
     */
    record Query(Guid guid, int ttl, int hops, int flags, Bytes text, Bytes extensions) implements GnutellaMessage {
        /** The flags of a modern query without any options. */
        public static final int FLAGS = 0x8000;

        @Override
        public Query over(int newTtl, int newHops) {
            return new Query(guid, newTtl, newHops, flags, text, extensions);
        }
    }

    /**
     * A QueryHit, which lists the files that match a Query.
     *
     * @param address the address at which the files are served
     * @param speedKbps the speed in kbit/s, as configured by the user
     * @param results at most 255 results
     * @param vendor the bytes after the results: empty in protocol 0.4, otherwise the vendor code, flags and private
     *     data
     * @param servent the id of the responding servent, for use in a {@link Push}
     */
    record QueryHit(
            Guid guid,
            int ttl,
            int hops,
            Endpoint address,
            long speedKbps,
            List<Result> results,
            Bytes vendor,
            Guid servent)
            implements GnutellaMessage {
        @Override
        public QueryHit over(int newTtl, int newHops) {
            return new QueryHit(guid, newTtl, newHops, address, speedKbps, results, vendor, servent);
        }

        /**
         * Returns whether the responding servent reports that it cannot accept connections. The vendor code is followed
         * by a length and two flag bytes, which hold the push flag and whether that flag is meaningful.
         */
        public boolean firewalled() {
            return vendor.length() > 6 && vendor.at(4) >= 2 && (vendor.at(5) & vendor.at(6) & 1) != 0;
        }
    }

    /**
     * A file that matches a query.
     *
     * @param index the file's index at the servent that shares it
     * @param size the size in bytes, below 2^32
     * @param name the file name, without NUL
     * @param extensions the bytes between the two NULs after the name
     */
    record Result(long index, long size, Bytes name, Bytes extensions) {
        private static final String SHA_1 = "urn:sha1:";
        private static final int SHA_1_CHARS = 32;

        /** Returns the SHA-1 digest of the whole file, if the extensions contain one. */
        public Optional<Bytes> sha1() {
            String text = new String(extensions.backingArray(), StandardCharsets.ISO_8859_1);
            int at = text.indexOf(SHA_1);
            if (at < 0 || text.length() < at + SHA_1.length() + SHA_1_CHARS) {
                return Optional.empty();
            }
            String digits = text.substring(at + SHA_1.length(), at + SHA_1.length() + SHA_1_CHARS);
            try {
                return Optional.of(Multibase.BASE32_UPPER.decodeDigits(digits.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException noDigest) {
                return Optional.empty();
            }
        }

        /** Returns the {@code urn:sha1:} URN for a SHA-1 digest. */
        public static String urn(Bytes sha1) {
            return SHA_1 + Multibase.BASE32_UPPER.encodeDigits(sha1);
        }
    }

    /**
     * A Push, which asks a firewalled servent to open a connection and upload a file.
     *
     * @param servent the id of the firewalled servent
     * @param index the index of the file
     * @param address the address to connect to
     * @param extensions empty, or one GGEP block
     */
    record Push(Guid guid, int ttl, int hops, Guid servent, long index, Endpoint address, Bytes extensions)
            implements GnutellaMessage {
        @Override
        public Push over(int newTtl, int newHops) {
            return new Push(guid, newTtl, newHops, servent, index, address, extensions);
        }
    }

    /**
     * A QRP RESET, which replaces the sender's query routing table with an empty one.
     *
     * @param slots the table size, a power of two
     * @param infinity the value of a slot to which no word hashes
     */
    record RouteReset(Guid guid, int ttl, int hops, long slots, int infinity) implements GnutellaMessage {
        @Override
        public RouteReset over(int newTtl, int newHops) {
            return new RouteReset(guid, newTtl, newHops, slots, infinity);
        }
    }

    /**
     * A QRP PATCH, which carries one part of an update to the sender's query routing table.
     *
     * @param sequence the number of this part, starting at 1
     * @param count the total number of parts
     * @param compressor 0 for none, or 1 for zlib over all parts
     * @param bits the number of bits per slot: 8, 4 or 1
     */
    record RoutePatch(Guid guid, int ttl, int hops, int sequence, int count, int compressor, int bits, Bytes data)
            implements GnutellaMessage {
        @Override
        public RoutePatch over(int newTtl, int newHops) {
            return new RoutePatch(guid, newTtl, newHops, sequence, count, compressor, bits, data);
        }
    }

    /** A message of any other type, such as a vendor message (0x31, 0x32) or a future extension. */
    record Other(Guid guid, int ttl, int hops, int type, Bytes payload) implements GnutellaMessage {
        @Override
        public Other over(int newTtl, int newHops) {
            return new Other(guid, newTtl, newHops, type, payload);
        }
    }
}
