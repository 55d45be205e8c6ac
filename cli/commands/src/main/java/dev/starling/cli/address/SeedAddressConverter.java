package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.text.Texts;
import picocli.CommandLine.ITypeConverter;

/** Parses the address of a seed, whose port may be left out. */
public final class SeedAddressConverter implements ITypeConverter<Multiaddr> {
    public static final int DEFAULT_PORT = 9001;

    public SeedAddressConverter() {}

    @Override
    public Multiaddr convert(String text) {
        String bare = Texts.pasted(text);
        String host = bare.matches("(\\p{XDigit}*:){2,}[\\p{XDigit}.]*") ? "[" + bare + "]" : bare;
        // A single word needs a port, because it is more often a contact or a name for this machine than a host.
        boolean onlyHost = host.matches("\\[[^/]+]|localhost|[\\p{L}\\p{N}_-]+\\.[\\p{L}\\p{N}_.-]+");
        return new StreamAddressConverter().convert(onlyHost ? host + ":" + DEFAULT_PORT : text);
    }
}
