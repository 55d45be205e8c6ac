package dev.starling.internal.libp2p.dcutr;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The DCUtR message {@code HolePunch {1 type (100 CONNECT, 300 SYNC), 2 addresses…}}.
 *
 * @param sync true for SYNC, the signal to dial; false for CONNECT
 * @param addresses the sender's observed addresses
 */
record HolePunchMessage(boolean sync, List<Multiaddr> addresses) {
    /** The maximum message size that other implementations accept, in bytes. */
    static final int BYTES_MAX = 4096;

    private static final int ADDRESSES_MAX = 16;
    private static final int CONNECT = 100;
    private static final int SYNC = 300;

    HolePunchMessage {
        addresses = List.copyOf(addresses);
    }

    Bytes encoded() {
        ProtoWriter out = new ProtoWriter().varint(1, sync ? SYNC : CONNECT);
        addresses.stream().limit(ADDRESSES_MAX).forEach(address -> out.bytes(2, address.bytes()));
        return out.toBytes();
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the bytes are not a valid HolePunch message
     */
    static HolePunchMessage of(Bytes encoded) {
        long type = 0;
        List<Multiaddr> addresses = new ArrayList<>();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> type = in.varint();
                case 2 -> add(in.bytes(BYTES_MAX), addresses);
                default -> in.skip();
            }
        }
        if (type != CONNECT && type != SYNC) {
            throw new IllegalArgumentException("unknown HolePunch message type " + type);
        }
        return new HolePunchMessage(type == SYNC, addresses);
    }

    /** Decodes and adds an address. An unsupported one is skipped, because it could not be dialed. */
    private static void add(Bytes binary, List<Multiaddr> addresses) {
        if (addresses.size() < ADDRESSES_MAX && !binary.isEmpty() && binary.length() <= Multiaddr.BYTES_MAX) {
            try {
                addresses.add(Multiaddr.of(binary));
            } catch (IllegalArgumentException unknown) {
                // The other addresses are still usable.
            }
        }
    }
}
