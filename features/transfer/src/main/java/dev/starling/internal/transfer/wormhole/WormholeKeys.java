package dev.starling.internal.transfer.wormhole;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.transfer.wormhole.transit.TransitKeys;
import java.nio.charset.StandardCharsets;

/** The keys that both sides derive from the shared secret of their key exchange. */
public final class WormholeKeys {
    /** The application id of file transfers, used at the mailbox server and in key derivation. */
    public static final String APPLICATION = "lothar.com/wormhole/text-or-file-xfer";

    private static final int KEY_BYTES = 32;

    private final byte[] key;

    /**
     * Creates the keys.
     *
     * @param key the result of {@link dev.starling.internal.core.crypto.Spake2}
     */
    public WormholeKeys(byte[] key) {
        this.key = key.clone();
    }

    /** Derives a key for a purpose that the application defines. */
    public byte[] derive(String purpose) {
        return Hashes.hkdfSha256(key, ascii(purpose), KEY_BYTES);
    }

    /** Derives the key of one message from its author's side and its phase. */
    byte[] phase(String side, String phase) {
        Bytes purpose = Bytes.concat(
                Bytes.wrap(ascii("wormhole:phase:")),
                Bytes.wrap(Hashes.sha256(ascii(side))),
                Bytes.wrap(Hashes.sha256(ascii(phase))));
        return Hashes.hkdfSha256(key, purpose.backingArray(), KEY_BYTES);
    }

    /** Returns the verifier, which the two users can compare to rule out a man in the middle. */
    public Bytes verifier() {
        return Bytes.wrap(derive("wormhole:verifier"));
    }

    /** Returns the keys of the transit connection, which carries the file data. */
    public TransitKeys transit() {
        return new TransitKeys(derive(APPLICATION + "/transit-key"));
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
