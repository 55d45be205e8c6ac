package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;
import dev.starling.peer.PeerException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the multiaddr of a stream transport. */
public final class StreamAddressConverter implements ITypeConverter<Multiaddr> {
    public StreamAddressConverter() {}

    @Override
    public Multiaddr convert(String text) {
        try {
            return Addresses.parseLibp2p(text);
        } catch (PeerException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
