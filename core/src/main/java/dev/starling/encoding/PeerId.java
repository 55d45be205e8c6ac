package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Excerpt;
import java.util.Optional;

/**
 * The identifier of a libp2p peer (libp2p specs, peer-ids): a multihash of its encoded public key. Keys of at most
 * {@link #INLINE_KEY_BYTES_MAX} bytes, such as Ed25519 keys, are embedded in the id with the identity hash function.
 * Longer keys are represented by their SHA-256 hash. Instances are immutable and thread-safe.
 */
public final class PeerId implements Comparable<PeerId> {
    /** The maximum length in bytes of an encoded public key that is embedded in an id. */
    public static final int INLINE_KEY_BYTES_MAX = 42;

    private final Multihash hash;
    private final Bytes bytes;

    private PeerId(Multihash hash, Bytes bytes) {
        this.hash = hash;
        this.bytes = bytes;
    }

    /**
     * Returns the peer id with the given multihash.
     *
     * @throws IllegalArgumentException unless it is an identity multihash of 1 to 42 bytes or an untruncated SHA-256
     *     multihash
     */
    public static PeerId of(Multihash hash) {
        return of(hash, hash.bytes());
    }

    /**
     * Decodes the binary form of a peer id.
     *
     * @throws IllegalArgumentException if it is not a multihash that {@link #of(Multihash)} accepts
     */
    public static PeerId of(Bytes binary) {
        return of(Multihash.of(binary), binary);
    }

    private static PeerId of(Multihash hash, Bytes bytes) {
        int length = hash.digest().length();
        boolean inline = hash.code() == Multihash.IDENTITY && length >= 1 && length <= INLINE_KEY_BYTES_MAX;
        boolean hashed = hash.code() == Multihash.SHA2_256 && length == 32;
        if (!inline && !hashed) {
            throw new IllegalArgumentException("a peer id is an identity multihash of 1…" + INLINE_KEY_BYTES_MAX
                    + " bytes or a sha2-256 of 32, not " + hash.name() + " of " + length);
        }
        return new PeerId(hash, bytes);
    }

    /**
     * Parses {@code 12D3Koo…}, {@code 16Uiu2…} or {@code Qm…} (the multihash in base58btc), or a CID with the codec
     * libp2p-key in any multibase, such as {@code bafz…}.
     *
     * @throws IllegalArgumentException if {@code text} is not a valid peer id
     */
    public static PeerId parse(String text) {
        if (text.length() > Cid.TEXT_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "not a peer id: it has " + text.length() + " characters; expected e.g. 12D3Koo…");
        }
        try {
            // peer-ids.md, "Decoding": these first characters mean a bare multihash.
            if (text.startsWith("1") || text.startsWith("Qm")) {
                return of(Multihash.ofBase58(text));
            }
            Cid cid = Cid.parse(text);
            if (cid.codec() != Cid.LIBP2P_KEY) {
                throw new IllegalArgumentException("a CID of codec 0x" + Long.toHexString(cid.codec())
                        + ", not libp2p-key (0x" + Long.toHexString(Cid.LIBP2P_KEY) + ")");
            }
            return of(cid.hash());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not a peer id: " + Excerpt.quote(text) + ": " + e.getMessage() + "; expected e.g. 12D3Koo…", e);
        }
    }

    /** Returns the multihash of the peer's public key. */
    public Multihash hash() {
        return hash;
    }

    /** Returns the binary form, which is the encoded multihash. */
    public Bytes bytes() {
        return bytes;
    }

    /** Returns the encoded public key if it is embedded in this id. The bytes are not validated as a key. */
    public Optional<Bytes> inlineKey() {
        return hash.code() == Multihash.IDENTITY ? Optional.of(hash.digest()) : Optional.empty();
    }

    /** Returns this id as a version 1 CID, whose text starts with {@code bafz}. */
    public Cid toCid() {
        return Cid.v1(Cid.LIBP2P_KEY, hash);
    }

    @Override
    public int compareTo(PeerId other) {
        return bytes.compareTo(other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PeerId that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    /** Returns the multihash in base58btc, which is the form that libp2p implementations print. */
    @Override
    public String toString() {
        return hash.base58();
    }
}
