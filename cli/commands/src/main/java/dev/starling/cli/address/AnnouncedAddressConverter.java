package dev.starling.cli.address;

import dev.starling.cli.frame.Parser;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.PeerSettings;

/** Parses a stream multiaddr to announce to other peers. Port 0 and wildcard addresses are rejected. */
public final class AnnouncedAddressConverter implements Parser<Multiaddr> {
    public AnnouncedAddressConverter() {}

    @Override
    public Multiaddr read(String text) {
        return new PeerSettings().announce(text).announced().getFirst();
    }
}
