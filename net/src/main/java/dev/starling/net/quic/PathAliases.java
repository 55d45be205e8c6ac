package dev.starling.net.quic;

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
    private final Map<InetSocketAddress, InetSocketAddress> oldByNew = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> newByOld = new HashMap<>();

    void add(InetSocketAddress old, InetSocketAddress current) {
        oldByNew.put(current, old);
        newByOld.put(old, current);
    }

    void removeInbound(InetSocketAddress old, InetSocketAddress current) {
        oldByNew.remove(current, old);
    }

    void removeOutbound(InetSocketAddress old, InetSocketAddress current) {
        newByOld.remove(old, current);
    }

    boolean isAliased(InetSocketAddress old) {
        return newByOld.containsKey(old);
    }

    /** Returns a received packet as quiche is to see it. */
    DatagramPacket inbound(DatagramPacket packet) {
        InetSocketAddress old = oldByNew.isEmpty() ? null : oldByNew.get(packet.sender());
        return old == null ? packet : new DatagramPacket(packet.content(), packet.recipient(), old);
    }

    /** Returns a packet from quiche as it is to be sent. */
    DatagramPacket outbound(DatagramPacket packet) {
        InetSocketAddress current = newByOld.isEmpty() ? null : newByOld.get(packet.recipient());
        if (current == null) {
            return packet;
        }
        return packet instanceof SegmentedDatagramPacket several
                ? new SegmentedDatagramPacket(packet.content(), several.segmentSize(), current)
                : new DatagramPacket(packet.content(), current);
    }
}
