package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The compact peer format: six bytes per IPv4 address and eighteen per IPv6 address (BEP 23, BEP 7). */
public final class PackedPeers {
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final int PORT_BYTES = 2;

    private PackedPeers() {}

    /** Encodes the peers of one address family. */
    public static Bytes pack(Collection<Endpoint> peers, boolean v4) {
        ByteBuffer all = ByteBuffer.allocate(peers.size() * (IPV6_BYTES + PORT_BYTES));
        for (Endpoint peer : peers) {
            if (peer.ip().v4() == v4) {
                all.put(peer.ip().toArray()).putShort((short) peer.port());
            }
        }
        return Bytes.of(all.array(), 0, all.position());
    }

    /** Decodes up to {@code max} peers, ignoring an incomplete entry at the end. */
    public static List<Endpoint> unpack(Bytes packed, boolean v4, int max) {
        List<Endpoint> peers = new ArrayList<>();
        ByteBuffer all = ByteBuffer.wrap(packed.backingArray());
        byte[] ip = new byte[v4 ? IPV4_BYTES : IPV6_BYTES];
        while (all.remaining() >= ip.length + PORT_BYTES && peers.size() < max) {
            all.get(ip);
            peers.add(new Endpoint(IpAddress.of(ip), all.getShort() & 0xffff));
        }
        return peers;
    }
}
