package dev.starling.internal.libp2p.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * An IPNS record: the path that a name points to, signed with the name's key. The encoding is {@code IpnsEntry {7
 * public key, 8 signature, 9 data}}, with the data in DAG-CBOR.
 *
 * @param value a path, such as {@code /ipfs/CID}
 * @param sequence a number that increases with each change
 * @param until the expiry time
 * @param ttlNs the time for which the record may be cached
 */
public record IpnsRecord(String value, long sequence, Instant until, long ttlNs) {
    /** The maximum size of a record (ipns-record.md, "Record size limit"). */
    public static final int BYTES_MAX = 10 << 10;

    /**
     * The maximum size of a published value. It leaves room for the other fields of the record and of a DHT response.
     */
    public static final int VALUE_BYTES_MAX = 4096;

    private static final byte[] SIGNATURE_PREFIX = "ipns-signature:".getBytes(StandardCharsets.UTF_8);
    private static final DateTimeFormatter NANOSECONDS = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int END_OF_LIFE = 0;
    private static final int KEY_BYTES_MAX = 4096;

    /** Signs the record and returns its encoding. */
    public Bytes seal(Identity identity) {
        Bytes text = Bytes.utf8(value);
        if (text.isEmpty() || text.length() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the path in an IPNS record must have 1 to " + VALUE_BYTES_MAX + " bytes, not " + text.length());
        }
        Bytes data = new DagCbor.Writer(5)
                .with("TTL", ttlNs)
                .with("Value", text)
                .with("Sequence", sequence)
                .with("Validity", Bytes.utf8(NANOSECONDS.format(until)))
                .with("ValidityType", END_OF_LIFE)
                .end();
        byte[] signature = identity.sign(signed(data));
        return new ProtoWriter().bytes(8, signature).bytes(9, data).toBytes();
    }

    private static byte[] signed(Bytes data) {
        return Bytes.concat(Bytes.wrap(SIGNATURE_PREFIX), data).backingArray();
    }

    /**
     * Decodes a record and verifies its signature. Fields outside the signed data must match that data.
     *
     * @param name the name whose key must have signed the record
     * @throws IllegalArgumentException if the record is malformed or was not signed with that key
     */
    public static IpnsRecord open(PeerId name, Bytes encoded) {
        Entry entry = Entry.read(encoded);
        PublicKey signer = PublicKey.of(entry.key.isEmpty() ? name.inlineKey().orElse(entry.key) : entry.key);
        if (!signer.peerId().equals(name)) {
            throw new IllegalArgumentException("the IPNS record belongs to " + signer.peerId() + ", not to " + name);
        }
        if (entry.data.isEmpty() || !signer.verify(signed(entry.data), entry.signature.backingArray())) {
            throw new IllegalArgumentException("the IPNS record of " + name + " has a missing or invalid signature");
        }
        DagCbor.Fields fields = DagCbor.read(entry.data);
        if (!v1FieldsMatch(encoded, fields)) {
            throw new IllegalArgumentException(
                    "the IPNS record of " + name + " has version 1 fields that differ from its signed data");
        }
        return of(fields);
    }

    /**
     * Returns whether the version 1 fields match the signed data. Other implementations reject a record in which they
     * were altered, and storing it here would block the genuine record.
     */
    private static boolean v1FieldsMatch(Bytes encoded, DagCbor.Fields signed) {
        Bytes value = Bytes.EMPTY;
        Bytes signature = Bytes.EMPTY;
        Bytes validity = Bytes.EMPTY;
        long type = 0;
        long sequence = 0;
        long ttlNs = 0;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> value = in.bytes(BYTES_MAX);
                case 2 -> signature = in.bytes(BYTES_MAX);
                case 3 -> type = in.varint();
                case 4 -> validity = in.bytes(BYTES_MAX);
                case 5 -> sequence = in.varint();
                case 6 -> ttlNs = in.varint();
                default -> in.skip();
            }
        }
        return (value.isEmpty() && signature.isEmpty())
                || (value.equals(signed.bytes("Value"))
                        && validity.equals(signed.bytes("Validity"))
                        && type == signed.number("ValidityType")
                        && sequence == signed.number("Sequence")
                        && ttlNs == signed.number("TTL"));
    }

    /** Decodes a record that has already been verified. */
    static IpnsRecord decodeVerified(Bytes encoded) {
        return of(DagCbor.read(Entry.read(encoded).data));
    }

    /** The fields of IpnsEntry that version 2 uses. */
    private record Entry(Bytes key, Bytes signature, Bytes data) {
        static Entry read(Bytes encoded) {
            if (encoded.length() > BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the IPNS record has " + encoded.length() + " bytes; the limit is " + BYTES_MAX);
            }
            Bytes key = Bytes.EMPTY;
            Bytes signature = Bytes.EMPTY;
            Bytes data = Bytes.EMPTY;
            ProtoReader in = ProtoReader.of(encoded);
            while (in.next()) {
                switch (in.field()) {
                    case 7 -> key = in.bytes(KEY_BYTES_MAX);
                    case 8 -> signature = in.bytes(KEY_BYTES_MAX);
                    case 9 -> data = in.bytes(BYTES_MAX);
                    default -> in.skip();
                }
            }
            return new Entry(key, signature, data);
        }
    }

    private static IpnsRecord of(DagCbor.Fields fields) {
        if (fields.number("ValidityType") != END_OF_LIFE) {
            throw new IllegalArgumentException(
                    "the IPNS record has the unknown validity type " + fields.number("ValidityType"));
        }
        try {
            return new IpnsRecord(
                    fields.bytes("Value").text(),
                    fields.number("Sequence"),
                    Instant.parse(fields.bytes("Validity").text()),
                    fields.number("TTL"));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("the IPNS record has an invalid expiry time", e);
        }
    }

    /** Returns whether this record supersedes another record of the same name. */
    boolean isNewerThan(IpnsRecord other) {
        return sequence != other.sequence ? sequence > other.sequence : until.isAfter(other.until);
    }
}
