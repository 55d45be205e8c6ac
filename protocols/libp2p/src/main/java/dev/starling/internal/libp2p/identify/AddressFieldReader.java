package dev.starling.internal.libp2p.identify;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.libp2p.IdentifyMessage;
import java.util.List;

/**
 * Decodes the addresses that other peers send. Unsupported addresses are skipped, because they could not be dialed
 * anyway.
 */
public final class AddressFieldReader {
    private AddressFieldReader() {}

    /** Adds the address in the current field, unless the list is full or the address is unsupported. */
    public static void add(ProtoReader in, List<Multiaddr> addresses, int countMax) {
        Bytes binary = in.bytes(IdentifyMessage.MESSAGE_BYTES_MAX);
        if (addresses.size() >= countMax || binary.isEmpty() || binary.length() > Multiaddr.BYTES_MAX) {
            return;
        }
        try {
            addresses.add(Multiaddr.of(binary));
        } catch (IllegalArgumentException unknown) {
            // The address may use a newer or obsolete protocol. The other addresses are still usable.
        }
    }
}
