package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.body.BodyType;
import dev.starling.internal.srp.body.SrpBodies;
import dev.starling.internal.srp.cache.PacketFields;
import dev.starling.internal.srp.sketch.SyncNote;
import org.jspecify.annotations.Nullable;

/**
 * The encoder and decoder of SRP version 6 datagrams (docs/protocol/srp.md §1). A datagram has four magic bytes, a
 * fixed header of big-endian integers, and eleven fields with 16-bit lengths. Bodies are opaque here; {@link SrpBodies}
 * parses those that are JSON.
 */
public final class SrpCodec {
    /** The length of the magic, type, version, clock, hops, index and ttl fields. */
    static final int HEADER_BYTES = 23;

    private static final int MAGIC = 0x03050b11;
    private static final byte OPENER = 1;
    private static final long U32_MAX = 0xffff_ffffL;

    /** The clock value that the reference implementation writes as 0, so that the counter stays within 31 bits (§1). */
    private static final long CLOCK_WRAP = 2_000_000_000L;

    private static final int ID_MAX = 32;
    private static final int SIG_MAX = 64;

    private SrpCodec() {}

    /** Returns whether the type byte of a datagram is PUBLISH or STREAM, without checking anything else. */
    static boolean isMessage(byte[] datagram) {
        int type = datagram.length > Integer.BYTES ? datagram[Integer.BYTES] : 0;
        return type == SrpType.PUBLISH.code() || type == SrpType.STREAM.code();
    }

    /** Returns whether a datagram is a SYNC with a summary (§8), and not with a note. */
    public static boolean isSummary(byte[] datagram) {
        return datagram.length > Integer.BYTES
                && datagram[Integer.BYTES] == SrpType.SYNC.code()
                && decode(datagram) instanceof Decoded.Ok ok
                && !ok.packet().usr3().equals(SyncNote.MARK);
    }

    /** The result of {@link #decode}. */
    public sealed interface Decoded {
        /**
         * A valid packet.
         *
         * @param consumed the length of the packet in bytes; any further bytes are ignored
         */
        record Ok(SrpPacket packet, int consumed) implements Decoded {}

        /**
         * A datagram that is not a valid packet.
         *
         * @param detail a human-readable description of the offending and the expected value
         */
        record Refused(SrpRejection reason, String detail) implements Decoded {}
    }

    /**
     * Decodes a datagram. Like the reference implementation, it accepts any version and trailing bytes; unlike it, it
     * rejects a truncated signature. It never throws and does not retain {@code data}.
     */
    public static Decoded decode(byte[] data) {
        if (data.length == 1 && data[0] == OPENER) {
            return new Decoded.Refused(SrpRejection.PORT_OPENER, "the byte 01 only opens a port");
        }
        for (int i = 0; i < 4 && i < data.length; i++) {
            if (data[i] != (byte) (MAGIC >> (24 - 8 * i))) {
                return new Decoded.Refused(
                        SrpRejection.BAD_MAGIC,
                        "begins with " + Bytes.of(data, 0, Math.min(4, data.length)) + ", not 03050b11");
            }
        }
        SrpType type = data.length > 4 ? SrpType.of(data[4] & 0xff) : null;
        if (data.length > 4 && type == null) {
            return new Decoded.Refused(SrpRejection.BAD_TYPE, "type " + (data[4] & 0xff) + " is not one of 1…8");
        }
        if (type == null || data.length < HEADER_BYTES) {
            return new Decoded.Refused(
                    SrpRejection.TRUNCATED, "ends inside the " + HEADER_BYTES + "-byte header, after " + data.length);
        }
        return new Reader(data).packet(type);
    }

    /**
     * Encodes a packet. As the protocol requires, a clock of 2 000 000 000 is written as 0 (§1).
     *
     * @throws IllegalArgumentException if a field exceeds its maximum length or a number does not fit its width
     */
    public static byte[] encode(SrpPacket packet) {
        return encode(packet, packet.clock() == CLOCK_WRAP ? 0 : packet.clock());
    }

    /** Parses the JSON body of a packet, or refuses a packet whose type has no such body. It never throws. */
    public static SrpBodies.Parsed body(SrpPacket packet) {
        BodyType type = switch (packet.type()) {
            case PING -> BodyType.PING;
            case PONG -> BodyType.PONG;
            case INTRO -> BodyType.INTRO;
            case JOIN -> BodyType.JOIN;
            case QUERY -> BodyType.QUERY;
            case PUBLISH, STREAM, SYNC -> null;
        };
        return type == null
                ? new SrpBodies.Parsed.Refused("a " + packet.type() + " has no JSON body")
                : SrpBodies.parse(type, packet.message());
    }

    /**
     * Converts a counter to a {@code clock} value. A counter outside the valid range, such as an untrusted or stored
     * one, wraps to 0 (§1).
     */
    static long clock(long counter) {
        return counter >= 0 && counter < CLOCK_WRAP ? counter : 0;
    }

    /** Encodes a packet without wrapping its clock, to reproduce a captured datagram exactly. */
    public static byte[] encodeVerbatim(SrpPacket packet) {
        return encode(packet, packet.clock());
    }

    private static byte[] encode(SrpPacket p, long clock) {
        checkRange("version", p.version(), 0xffff);
        checkRange("clock", clock, U32_MAX);
        checkRange("hops", p.hops(), U32_MAX);
        checkRange("ttl", p.ttlMs(), U32_MAX);
        byte[] out = new byte[encodedBytes(p)];
        putInt(out, 0, MAGIC);
        out[4] = (byte) p.type().code();
        putShort(out, 5, p.version());
        putInt(out, 7, (int) clock);
        putInt(out, 11, (int) p.hops());
        putInt(out, 15, p.index());
        putInt(out, 19, (int) p.ttlMs());
        int at = putField(out, HEADER_BYTES, "clusterId", p.clusterId(), ID_MAX);
        at = putField(out, at, "subclusterId", p.subclusterId(), ID_MAX);
        at = putField(out, at, "previousId", p.previousId(), ID_MAX);
        at = putField(out, at, "packetId", p.packetId(), ID_MAX);
        at = putField(out, at, "nextId", p.nextId(), ID_MAX);
        at = putField(out, at, "usr1", p.usr1(), ID_MAX);
        at = putField(out, at, "usr2", p.usr2(), ID_MAX);
        at = putField(out, at, "usr3", p.usr3(), ID_MAX);
        at = putField(out, at, "usr4", p.usr4(), ID_MAX);
        at = putField(out, at, "message", p.message(), SrpPacket.MESSAGE_MAX);
        putField(out, at, "sig", p.sig(), SIG_MAX);
        return out;
    }

    /** Returns the encoded size of a packet, which is 45 bytes plus its fields (§1). */
    static int encodedBytes(SrpPacket p) {
        return HEADER_BYTES
                + 11 * 2
                + p.clusterId().length()
                + p.subclusterId().length()
                + p.previousId().length()
                + p.packetId().length()
                + p.nextId().length()
                + p.usr1().length()
                + p.usr2().length()
                + p.usr3().length()
                + p.usr4().length()
                + p.message().length()
                + p.sig().length();
    }

    private static void checkRange(String name, long value, long max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(name + " must be in 0…" + max + ", not " + value);
        }
    }

    private static int putField(byte[] out, int at, String name, Bytes value, int max) {
        int length = value.length();
        if (length > max) {
            throw new IllegalArgumentException(name + " must have at most " + max + " bytes, not " + length);
        }
        putShort(out, at, length);
        System.arraycopy(value.backingArray(), 0, out, at + 2, length);
        return at + 2 + length;
    }

    private static void putShort(byte[] out, int at, int value) {
        out[at] = (byte) (value >> 8);
        out[at + 1] = (byte) value;
    }

    private static void putInt(byte[] out, int at, int value) {
        putShort(out, at, value >> 16);
        putShort(out, at + 2, value);
    }

    /** Reads a datagram whose magic and type are valid in one pass, and stops at the first error. */
    private static final class Reader {
        private final byte[] data;
        private int at = HEADER_BYTES;
        private Decoded.@Nullable Refused error;

        Reader(byte[] data) {
            this.data = data;
        }

        Decoded packet(SrpType type) {
            // Java evaluates arguments from left to right, which is the order of the fields on the wire.
            SrpPacket packet = new SrpPacket(
                    type,
                    u16(5),
                    i32(7) & U32_MAX,
                    i32(11) & U32_MAX,
                    i32(15),
                    i32(19) & U32_MAX,
                    field("clusterId", ID_MAX),
                    field("subclusterId", ID_MAX),
                    field("previousId", ID_MAX),
                    field("packetId", ID_MAX),
                    field("nextId", ID_MAX),
                    field("usr1", ID_MAX),
                    field("usr2", ID_MAX),
                    field("usr3", ID_MAX),
                    field("usr4", ID_MAX),
                    field("message", SrpPacket.MESSAGE_MAX),
                    field("sig", SIG_MAX));
            return error != null ? error : new Decoded.Ok(packet, at);
        }

        private Bytes field(String name, int max) {
            if (error != null) {
                return SrpPacket.UNSET;
            }
            if (data.length - at < 2) {
                return fail(SrpRejection.TRUNCATED, "ends before the length of " + name);
            }
            int length = u16(at);
            if (length > max) {
                return fail(SrpRejection.FIELD_TOO_LONG, name + " has " + length + " bytes, at most " + max);
            }
            int from = at + 2;
            if (data.length - from < length) {
                return fail(
                        SrpRejection.TRUNCATED,
                        name + " should have " + length + " bytes, but " + (data.length - from) + " are left");
            }
            at = from + length;
            return length == 1 && data[from] == 0 ? SrpPacket.UNSET : Bytes.of(data, from, length);
        }

        private Bytes fail(SrpRejection reason, String detail) {
            error = new Decoded.Refused(reason, detail);
            return SrpPacket.UNSET;
        }

        private int u16(int offset) {
            return (data[offset] & 0xff) << 8 | (data[offset + 1] & 0xff);
        }

        private int i32(int offset) {
            return u16(offset) << 16 | u16(offset + 2);
        }
    }

    /** Gives the cache access to the fields of an {@link SrpPacket}. */
    static final class SrpPacketFields implements PacketFields<SrpPacket> {
        static final SrpPacketFields INSTANCE = new SrpPacketFields();

        private SrpPacketFields() {}

        @Override
        public Bytes packetId(SrpPacket packet) {
            return packet.packetId();
        }

        @Override
        public Bytes previousId(SrpPacket packet) {
            return packet.previousId();
        }

        @Override
        public Bytes clusterId(SrpPacket packet) {
            return packet.clusterId();
        }

        @Override
        public Bytes subclusterId(SrpPacket packet) {
            return packet.subclusterId();
        }

        @Override
        public int index(SrpPacket packet) {
            return packet.index();
        }

        @Override
        public long ttlMs(SrpPacket packet) {
            return packet.ttlMs();
        }

        @Override
        public SrpPacket withTtlMs(SrpPacket packet, long ttlMs) {
            return packet.with().ttlMs(ttlMs).build();
        }

        @Override
        public int bytes(SrpPacket packet) {
            return SrpCodec.encodedBytes(packet);
        }

        @Override
        public boolean isPublish(SrpPacket packet) {
            return packet.type() == SrpType.PUBLISH;
        }
    }
}
