package dev.starling.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.ProtoWriter;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * What a name stands for, signed by whoever has its key: {@code IpnsEntry {7 public key, 8 signature, 9 data}} with the data in DAG-CBOR.
 *
 * @param value a path, such as {@code /ipfs/CID}
 * @param sequence grows with each change
 * @param until when it holds no longer
 * @param ttlNs for how long it may be believed without asking again
 */
public record IpnsRecord(String value, long sequence, Instant until, long ttlNs) {
    /** The longest record (ipns-record.md, "Record size limit"). */
    public static final int BYTES_MAX = 10 << 10;

    /** The longest value that is published: with all around it, it fits into a record and into others' answers. */
    public static final int VALUE_BYTES_MAX = 4096;

    private static final byte[] SIGNED_FOR = "ipns-signature:".getBytes(StandardCharsets.UTF_8);
    private static final DateTimeFormatter NANOSECONDS = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int END_OF_LIFE = 0;
    private static final int KEY_BYTES_MAX = 4096;

    /** The record as it is published. */
    public Bytes seal(Identity identity) {
        Bytes text = Bytes.utf8(value);
        if (text.isEmpty() || text.length() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a name stands for a path of 1 to " + VALUE_BYTES_MAX + " bytes, not " + text.length());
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
        return Bytes.concat(Bytes.wrap(SIGNED_FOR), data).shared();
    }

    /**
     * Reads a record and checks whose it is. Fields outside of the signed data have to agree with it.
     *
     * @param name the key whose word it has to be
     * @throws IllegalArgumentException when it is not, or no record
     */
    public static IpnsRecord open(PeerId name, Bytes encoded) {
        Entry entry = Entry.read(encoded);
        PublicKey signer = PublicKey.of(entry.key.isEmpty() ? name.inlineKey().orElse(entry.key) : entry.key);
        if (!signer.peerId().equals(name)) {
            throw new IllegalArgumentException("the record is of " + signer.peerId() + ", not of " + name);
        }
        if (entry.data.isEmpty() || !signer.verify(signed(entry.data), entry.signature.shared())) {
            throw new IllegalArgumentException("the record of " + name + " is not signed by it");
        }
        DagCbor.Fields fields = DagCbor.read(entry.data);
        if (!agrees(encoded, fields)) {
            throw new IllegalArgumentException("the record of " + name + " says something else than it has signed");
        }
        return of(fields);
    }

    /** Others refuse a record whose fields of version 1 were changed; kept here, it would stand in the way of the true one. */
    private static boolean agrees(Bytes encoded, DagCbor.Fields signed) {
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
                case 3 -> type = in.number();
                case 4 -> validity = in.bytes(BYTES_MAX);
                case 5 -> sequence = in.number();
                case 6 -> ttlNs = in.number();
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

    /** What a record says that was checked before. */
    static IpnsRecord checked(Bytes encoded) {
        return of(DagCbor.read(Entry.read(encoded).data));
    }

    /** The fields of the message that count. */
    private record Entry(Bytes key, Bytes signature, Bytes data) {
        static Entry read(Bytes encoded) {
            if (encoded.length() > BYTES_MAX) {
                throw new IllegalArgumentException("a record of a name has at most " + BYTES_MAX + " bytes");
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
            throw new IllegalArgumentException("the record holds in a way that nobody knows");
        }
        try {
            return new IpnsRecord(
                    fields.bytes("Value").text(),
                    fields.number("Sequence"),
                    Instant.parse(fields.bytes("Validity").text()),
                    fields.number("TTL"));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("the record says no time until which it holds", e);
        }
    }

    /** Whether it takes the place of another of the same name. */
    boolean isNewerThan(IpnsRecord other) {
        return sequence != other.sequence ? sequence > other.sequence : until.isAfter(other.until);
    }
}
