package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.Excerpt;

/**
 * A content identifier (multiformats CID), which consists of the hash of some content and the codec of that content. A
 * version 0 CID is a bare SHA-256 multihash of DAG-PB content. It is not equal to the version 1 CID of the same
 * content. Instances are immutable and thread-safe.
 *
 * @param version 0 or 1
 * @param codec the content's code in the multicodec table; always {@link #DAG_PB} in version 0
 * @param hash the content's hash; always a 32-byte SHA-256 digest in version 0
 */
public record Cid(int version, long codec, Multihash hash) {
    /** The multicodec code of raw bytes. */
    public static final long RAW = 0x55;
    /** The multicodec code of a Merkle DAG node in protobuf (DAG-PB). */
    public static final long DAG_PB = 0x70;
    /** The multicodec code of a Merkle DAG node in CBOR (DAG-CBOR). */
    public static final long DAG_CBOR = 0x71;
    /** The multicodec code of a Merkle DAG node in JSON (DAG-JSON). */
    public static final long DAG_JSON = 0x0129;
    /** The multicodec code of plain CBOR, which has no links. */
    public static final long CBOR = 0x51;
    /** The multicodec code of plain JSON, which has no links. */
    public static final long JSON = 0x0200;
    /** The multicodec code of a libp2p public key, used for peer ids in CID form. */
    public static final long LIBP2P_KEY = 0x72;

    /**
     * The maximum number of characters that {@link #parse} accepts, which is enough for the longest multihash in
     * base16.
     */
    public static final int TEXT_CHARS_MAX = 384;

    private static final int V0_BYTES = 34;
    private static final int V0_CHARS = 46;

    /**
     * Creates a CID.
     *
     * @throws IllegalArgumentException if the version is not 0 or 1, the codec is negative, or a version 0 CID is not a
     *     SHA-256 hash of DAG-PB content
     */
    public Cid {
        if (version != 0 && version != 1) {
            throw new IllegalArgumentException("a CID has version 0 or 1, not " + version);
        }
        if (codec < 0) {
            throw new IllegalArgumentException("a CID's codec number must not be negative: " + codec);
        }
        if (version == 0
                && (codec != DAG_PB
                        || hash.code() != Multihash.SHA2_256
                        || hash.digest().length() != 32)) {
            throw new IllegalArgumentException(
                    "a CID of version 0 must be a sha2-256 hash of dag-pb content; use version 1 for other"
                            + " hashes and codecs");
        }
    }

    /**
     * Returns the version 0 CID of DAG-PB content.
     *
     * @throws IllegalArgumentException if {@code hash} is not a 32-byte SHA-256 multihash
     */
    public static Cid v0(Multihash hash) {
        return new Cid(0, DAG_PB, hash);
    }

    /**
     * Returns the version 1 CID with the given codec and hash.
     *
     * @throws IllegalArgumentException if {@code codec} is negative
     */
    public static Cid v1(long codec, Multihash hash) {
        return new Cid(1, codec, hash);
    }

    /**
     * Decodes the binary form of a CID.
     *
     * @throws IllegalArgumentException if it is malformed, has a version other than 0 or 1, or has trailing bytes
     */
    public static Cid of(Bytes binary) {
        if (binary.length() == V0_BYTES && binary.at(0) == Multihash.SHA2_256 && binary.at(1) == 32) {
            return v0(Multihash.of(binary));
        }
        byte[] in = binary.backingArray();
        long version = Varint.decode(in, 0, in.length);
        if (version != 1) {
            throw new IllegalArgumentException("a CID has version 0 or 1; found " + version + " in " + binary);
        }
        int at = Varint.length(version);
        long codec = Varint.decode(in, at, in.length);
        at += Varint.length(codec);
        return v1(codec, Multihash.of(binary.slice(at, binary.length())));
    }

    /**
     * Parses {@code Qm…} (version 0) or multibase text (version 1).
     *
     * @throws IllegalArgumentException if {@code text} is not a valid CID
     */
    public static Cid parse(String text) {
        if (text.length() > TEXT_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "a CID has at most " + TEXT_CHARS_MAX + " characters, not " + text.length());
        }
        if (text.length() == V0_CHARS && text.startsWith("Qm")) {
            return v0(Multihash.ofBase58(text));
        }
        Bytes binary = Multibase.decode(text);
        if (!binary.isEmpty() && binary.at(0) == Multihash.SHA2_256) {
            throw new IllegalArgumentException(
                    "a CID of version 0 must be written as Qm…, without a multibase prefix: " + Excerpt.quote(text));
        }
        return of(binary);
    }

    /** Returns the version 1 CID of the same content. */
    public Cid toV1() {
        return version == 1 ? this : v1(codec, hash);
    }

    /** Returns the binary form. */
    public Bytes bytes() {
        return version == 0
                ? hash.bytes()
                : Bytes.concat(Bytes.wrap(new byte[] {1}), Bytes.wrap(Varint.encode(codec)), hash.bytes());
    }

    /**
     * Returns the text form in the given base.
     *
     * @throws IllegalArgumentException if this is a version 0 CID, which has only a base58btc form
     */
    public String text(Multibase base) {
        if (version == 0) {
            throw new IllegalArgumentException("a CID of version 0 is written in base58btc only; call toV1() first");
        }
        return base.encode(bytes());
    }

    /** Returns the usual text form: base58btc for version 0, and base32 for version 1. */
    @Override
    public String toString() {
        return version == 0 ? hash.base58() : text(Multibase.BASE32);
    }
}
