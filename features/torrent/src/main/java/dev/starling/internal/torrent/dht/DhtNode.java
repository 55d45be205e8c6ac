package dev.starling.internal.torrent.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A DHT node: its 20-byte id and its address. */
record DhtNode(Bytes id, Endpoint at) {
    static final int ID_BYTES = 20;

    private static final int PACKED_BYTES = 26;
    private static final int PACKED_V6_BYTES = 38;

    /** Returns the size of a node in the compact format. */
    static int packedBytes(boolean v4) {
        return v4 ? PACKED_BYTES : PACKED_V6_BYTES;
    }

    /** Returns a comparator by XOR distance to a target. */
    static Comparator<DhtNode> byDistanceTo(Bytes target) {
        return Comparator.comparing(node -> distance(node.id, target));
    }

    static Bytes distance(Bytes one, Bytes other) {
        byte[] distance = new byte[ID_BYTES];
        for (int i = 0; i < ID_BYTES; i++) {
            distance[i] = (byte) (one.at(i) ^ other.at(i));
        }
        return Bytes.wrap(distance);
    }

    /** Returns the length of the common prefix of two ids, in bits. */
    static int commonPrefixBits(Bytes one, Bytes other) {
        for (int i = 0; i < ID_BYTES; i++) {
            int difference = (one.at(i) ^ other.at(i)) & 0xff;
            if (difference != 0) {
                return 8 * i + Integer.numberOfLeadingZeros(difference) - 24;
            }
        }
        return 8 * ID_BYTES;
    }

    static Bytes pack(List<DhtNode> nodes) {
        ByteBuffer all = ByteBuffer.allocate(nodes.size() * PACKED_V6_BYTES);
        nodes.forEach(node ->
                all.put(node.id.backingArray()).put(node.at.ip().toArray()).putShort((short) node.at.port()));
        return Bytes.of(all.array(), 0, all.position());
    }

    static List<DhtNode> unpack(Bytes packed, boolean v4) {
        List<DhtNode> nodes = new ArrayList<>();
        int length = packedBytes(v4);
        for (int at = 0; at + length <= packed.length(); at += length) {
            IpAddress ip =
                    IpAddress.of(packed.slice(at + ID_BYTES, at + length - 2).toArray());
            int port = ((packed.at(at + length - 2) & 0xff) << 8) | (packed.at(at + length - 1) & 0xff);
            // An IPv4-mapped address does not belong in the IPv6 table.
            if (ip.v4() == v4) {
                nodes.add(new DhtNode(packed.slice(at, at + ID_BYTES), new Endpoint(ip, port)));
            }
        }
        return nodes;
    }
}
