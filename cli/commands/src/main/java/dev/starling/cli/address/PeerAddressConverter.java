package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.Texts;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a remote peer: a stream multiaddr, or a bare peer id, which becomes {@code /p2p/ID}. */
public final class PeerAddressConverter implements ITypeConverter<Multiaddr> {
    private static final String ID = "/p2p/";
    private static final int ED25519_ID_CHARS = 52;

    public PeerAddressConverter() {}

    @Override
    public Multiaddr convert(String text) {
        String bare = Texts.pasted(text);
        String id = bare.startsWith(ID) ? bare.substring(ID.length()) : bare;
        if (id.isEmpty() || id.contains("/") || id.contains(":") || id.contains(".")) {
            return new StreamAddressConverter().convert(text);
        }
        try {
            return Multiaddr.parse(ID + PeerId.parse(id));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("\"" + id + "\" is neither an address nor a peer id; " + advice(id));
        }
    }

    private static String advice(String id) {
        if (!id.startsWith("12D3Koo")) {
            return "expected e.g. /ip4/192.0.2.7/tcp/4001 or 12D3Koo…";
        }
        return id.length() == ED25519_ID_CHARS
                ? "one of its characters is wrong, so copy it again"
                : "it has " + id.length() + " characters instead of " + ED25519_ID_CHARS + ", so copy it again";
    }

    /** Returns whether the address consists of a peer id only. */
    public static boolean isId(Multiaddr address) {
        return address.withoutPeerId().isEmpty();
    }
}
