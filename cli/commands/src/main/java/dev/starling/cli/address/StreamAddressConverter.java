package dev.starling.cli.address;

import dev.starling.cli.frame.Parser;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.Addresses;

/** Parses the multiaddr of a stream transport. */
public final class StreamAddressConverter implements Parser<Multiaddr> {
    public StreamAddressConverter() {}

    @Override
    public Multiaddr read(String text) {
        return Addresses.parseLibp2p(text);
    }
}
