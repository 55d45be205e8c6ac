package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The answer to an {@link AccessRequest}.
 *
 * @param status one of this class's constants; a caller treats other values as {@link #DENIED}
 * @param nearby the server's addresses that may be in the caller's local network
 * @param udp whether the service is a UDP port
 */
record AccessResponse(long status, List<Multiaddr> nearby, boolean udp) {
    static final long GRANTED = 1;
    static final long DENIED = 2;
    static final long UNKNOWN_SERVICE = 3;

    byte[] encode() {
        ProtoWriter out = new ProtoWriter().varint(1, status);
        nearby.forEach(address -> out.bytes(2, address.bytes()));
        return (udp ? out.varint(3, 1) : out).toArray();
    }

    /** Decodes a response, or throws {@link IllegalArgumentException}. */
    static AccessResponse decode(byte[] encoded) {
        ProtoReader in = ProtoReader.of(encoded);
        long status = DENIED;
        List<Multiaddr> nearby = new ArrayList<>();
        boolean udp = false;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> status = in.varint();
                case 2 -> nearby.add(Multiaddr.of(in.bytes(Multiaddr.BYTES_MAX)));
                case 3 -> udp = in.varint() != 0;
                default -> in.skip();
            }
        }
        return new AccessResponse(status, List.copyOf(nearby), udp);
    }
}
