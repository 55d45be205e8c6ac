package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The answer to an {@link AccessRequest}.
 *
 * @param status one of this class's constants; a caller treats other values as {@link #DENIED}
 * @param nearby the server's addresses that may be in the caller's local network
 */
record AccessResponse(long status, List<Multiaddr> nearby) {
    static final long GRANTED = 1;
    static final long DENIED = 2;
    static final long UNKNOWN_SERVICE = 3;

    byte[] encode() {
        ProtoWriter out = new ProtoWriter().varint(1, status);
        nearby.forEach(address -> out.bytes(2, address.bytes()));
        return out.toArray();
    }

    /** Decodes a response, or throws {@link IllegalArgumentException}. */
    static AccessResponse decode(byte[] encoded) {
        ProtoReader in = ProtoReader.of(encoded);
        long status = DENIED;
        List<Multiaddr> nearby = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> status = in.varint();
                case 2 -> nearby.add(Multiaddr.of(in.bytes(Multiaddr.BYTES_MAX)));
                default -> in.skip();
            }
        }
        return new AccessResponse(status, List.copyOf(nearby));
    }
}
