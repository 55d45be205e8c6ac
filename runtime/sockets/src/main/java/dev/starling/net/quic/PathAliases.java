package dev.starling.net.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Recovers the packets that were in flight when a client's address changed. quiche declares a packet lost only when a
 * later one on the same path is acknowledged, which never happens on an abandoned path, so a download would stall. After
 * quiche has validated the new address, that address therefore stands in for the old one for a few round trips: quiche
 * returns to the old path, detects its losses, and then migrates again. Confined to the socket's loop.
 */
final class PathAliases {
    /** With a shorter connection id, packets of the migrated connection would too often be a false match. */
    private static final int ID_BYTES_MIN = 4;

    private final Map<InetSocketAddress, InetSocketAddress> oldByNew = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> newByOld = new HashMap<>();
    /** The connection id of the latest client that has begun a handshake from each old address. */
    private final Map<InetSocketAddress, ByteBuf> successorIds = new HashMap<>();

    void add(InetSocketAddress old, InetSocketAddress current) {
        oldByNew.put(current, old);
        newByOld.put(old, current);
        successorIds.remove(old);
    }

    void removeInbound(InetSocketAddress old, InetSocketAddress current) {
        oldByNew.remove(current, old);
    }

    void removeOutbound(InetSocketAddress old, InetSocketAddress current) {
        if (newByOld.remove(old, current)) {
            successorIds.remove(old);
        }
    }

    boolean isAliased(InetSocketAddress old) {
        return newByOld.containsKey(old);
    }

    boolean isPresentedAs(InetSocketAddress current, InetSocketAddress old) {
        return old.equals(oldByNew.get(current));
    }

    /** Returns a received packet as quiche is to see it. */
    DatagramPacket inbound(DatagramPacket packet) {
        InetSocketAddress old = oldByNew.isEmpty() ? null : oldByNew.get(packet.sender());
        return old == null ? packet : new DatagramPacket(packet.content(), packet.recipient(), old);
    }

    /** Returns a packet from quiche as it is to be sent. */
    DatagramPacket outbound(DatagramPacket packet) {
        InetSocketAddress current = newByOld.isEmpty() ? null : newByOld.get(packet.recipient());
        if (current == null || isForSuccessor(packet)) {
            return packet;
        }
        return packet instanceof SegmentedDatagramPacket several
                ? new SegmentedDatagramPacket(packet.content(), several.segmentSize(), current)
                : new DatagramPacket(packet.content(), current);
    }

    /**
     * Tests whether a packet is for another client to which a NAT has given the old address. A connection migrates only
     * after its handshake (RFC 9000 §9), so a long header or a hole punch belongs to another one.
     */
    private boolean isForSuccessor(DatagramPacket packet) {
        ByteBuf out = packet.content();
        if (PacketHeader.isLong(out)) {
            byte[] id = PacketHeader.longDestinationId(out);
            if (id.length >= ID_BYTES_MIN) {
                successorIds.put(packet.recipient(), Unpooled.wrappedBuffer(id));
            }
            return true;
        }
        ByteBuf id = successorIds.get(packet.recipient());
        return !PacketHeader.isQuic(out)
                || (id != null && ByteBufUtil.equals(out, out.readerIndex() + 1, id, 0, id.readableBytes()));
    }
}
