package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.PeerException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a stream multiaddr to announce to other peers. Port 0 and wildcard addresses are rejected. */
public final class AnnouncedAddressConverter implements ITypeConverter<Multiaddr> {
    public AnnouncedAddressConverter() {}

    @Override
    public Multiaddr convert(String text) {
        try {
            return new PeerSettings().announce(text).announced().getFirst();
        } catch (PeerException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
