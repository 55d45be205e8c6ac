package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.text.Texts;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Whom to talk to: a multiaddr of a byte stream, or a peer id alone, which becomes {@code /p2p/ID}. */
public final class PeerAddress implements ITypeConverter<Multiaddr> {
    private static final String ID = "/p2p/";

    public PeerAddress() {}

    @Override
    public Multiaddr convert(String text) {
        String bare = Texts.pasted(text);
        String id = bare.startsWith(ID) ? bare.substring(ID.length()) : bare;
        if (id.isEmpty() || id.contains("/") || id.contains(":") || id.contains(".")) {
            return new StreamAddress().convert(text);
        }
        try {
            return Multiaddr.parse(ID + PeerId.parse(id));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("\"" + id + "\" is neither an address nor a peer id (" + e.getMessage()
                    + "); say e.g. /ip4/192.0.2.7/tcp/4001 or 12D3Koo…");
        }
    }

    /** Whether it only says who the peer is. */
    public static boolean isId(Multiaddr address) {
        return address.withoutPeerId().isEmpty();
    }
}
