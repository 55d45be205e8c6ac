package dev.starling.wormhole;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.wormhole.transit.TransitKeys;
import java.nio.charset.StandardCharsets;

/** The keys that both sides derive from the one that they have agreed on. */
public final class WormholeKeys {
    /** What file transfers call themselves, at a mailbox server and in their keys. */
    public static final String APPLICATION = "lothar.com/wormhole/text-or-file-xfer";

    private static final int KEY_BYTES = 32;

    private final byte[] key;

    /** @param key of {@link dev.starling.identity.Spake2} */
    public WormholeKeys(byte[] key) {
        this.key = key.clone();
    }

    /** A key for a purpose of the application's own. */
    public byte[] derive(String purpose) {
        return Hashes.hkdfSha256(key, ascii(purpose), KEY_BYTES);
    }

    /** The key of one message, by who writes it and what it is called. */
    byte[] phase(String side, String phase) {
        Bytes purpose = Bytes.concat(
                Bytes.wrap(ascii("wormhole:phase:")),
                Bytes.wrap(Hashes.sha256(ascii(side))),
                Bytes.wrap(Hashes.sha256(ascii(phase))));
        return Hashes.hkdfSha256(key, purpose.shared(), KEY_BYTES);
    }

    /** What both people can compare to be sure that nobody stands in between: equal on both sides. */
    public Bytes verifier() {
        return Bytes.wrap(derive("wormhole:verifier"));
    }

    /** The keys of the connections on which files travel. */
    public TransitKeys transit() {
        return new TransitKeys(derive(APPLICATION + "/transit-key"));
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
