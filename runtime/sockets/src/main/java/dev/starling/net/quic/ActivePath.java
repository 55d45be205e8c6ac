package dev.starling.net.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Reads the statistics of the path on which a connection sends. quiche adds a path for each new address of the client. */
final class ActivePath {
    private final QuicChannel channel;
    private int index;
    private long receivedPackets;

    ActivePath(QuicChannel channel) {
        this.channel = channel;
    }

    /** Tests whether an address that Netty reports for a path is the given one. Netty may swap the bytes of the port. */
    static boolean isSame(InetSocketAddress reported, InetSocketAddress actual) {
        int port = reported.getPort();
        return actual.getAddress().equals(reported.getAddress())
                && (actual.getPort() == port || actual.getPort() == Character.reverseBytes((char) port));
    }

    boolean leadsTo(InetSocketAddress address) {
        QuicConnectionPathStats now = stats();
        return now != null && isSame(now.peerAddress(), address);
    }

    /** Returns whether a packet has arrived since the last call. */
    boolean takeReception() {
        QuicConnectionPathStats now = stats();
        long before = receivedPackets;
        receivedPackets = now == null ? before : now.recv();
        return receivedPackets != before;
    }

    /** Returns null if the connection has closed or has no usable path. */
    @Nullable
    QuicConnectionPathStats stats() {
        for (int tried = 0; tried < QuicCodecs.PATHS_MAX && channel.isActive(); tried++) {
            QuicConnectionPathStats path = channel.collectPathStats(index).getNow();
            if (path != null && path.active()) {
                return path;
            }
            index = (index + 1) % QuicCodecs.PATHS_MAX;
        }
        return null;
    }
}
