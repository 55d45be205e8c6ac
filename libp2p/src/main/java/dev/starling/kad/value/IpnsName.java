package dev.starling.kad.value;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multibase;
import dev.starling.encoding.PeerId;

/** Names are peer ids: {@code /ipns/k51…} in base 36, or as the id is written everywhere, {@code /ipns/12D3Koo…}. */
public final class IpnsName {
    private static final String PREFIX = "/ipns/";
    private static final Bytes KEY_PREFIX = Bytes.utf8(PREFIX);

    private IpnsName() {}

    /**
     * Reads a name, with or without {@code /ipns/} before it.
     *
     * @throws IllegalArgumentException when it is none
     */
    public static PeerId parse(String text) {
        return PeerId.parse(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text);
    }

    /** The customary text: {@code /ipns/k51…}. */
    public static String text(PeerId name) {
        return PREFIX + name.toCid().text(Multibase.BASE36);
    }

    /** Under which its record is kept in the network. */
    public static Bytes key(PeerId name) {
        return Bytes.concat(KEY_PREFIX, name.bytes());
    }

    /** @throws IllegalArgumentException when the key is none of a name */
    static PeerId of(Bytes key) {
        return PeerId.of(key.slice(KEY_PREFIX.length(), key.length()));
    }
}
