package dev.starling.internal.libp2p.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multibase;
import dev.starling.encoding.PeerId;

/**
 * Converts between IPNS names and peer ids. A name is a peer id in base 36 ({@code /ipns/k51…}) or in its usual form
 * ({@code /ipns/12D3Koo…}).
 */
public final class IpnsName {
    private static final String PREFIX = "/ipns/";
    private static final Bytes KEY_PREFIX = Bytes.utf8(PREFIX);

    private IpnsName() {}

    /**
     * Parses a name, with or without the {@code /ipns/} prefix.
     *
     * @throws IllegalArgumentException if the text is not a valid name
     */
    public static PeerId parse(String text) {
        return PeerId.parse(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text);
    }

    /** Returns the conventional text form, {@code /ipns/k51…}. */
    public static String text(PeerId name) {
        return PREFIX + name.toCid().text(Multibase.BASE36);
    }

    /** Returns the DHT key under which the name's record is stored. */
    public static Bytes key(PeerId name) {
        return Bytes.concat(KEY_PREFIX, name.bytes());
    }

    /**
     * Returns the name in a DHT key.
     *
     * @throws IllegalArgumentException if the key does not contain a valid name
     */
    static PeerId of(Bytes key) {
        return PeerId.of(key.slice(KEY_PREFIX.length(), key.length()));
    }
}
