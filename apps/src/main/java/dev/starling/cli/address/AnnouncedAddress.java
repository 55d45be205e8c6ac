package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A multiaddr of a byte stream at which somebody can be reached: not with any port, nor at any address. */
public final class AnnouncedAddress implements ITypeConverter<Multiaddr> {
    public AnnouncedAddress() {}

    @Override
    public Multiaddr convert(String text) {
        try {
            return new PeerOptions().announce(text).announced().getFirst();
        } catch (PeerException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
