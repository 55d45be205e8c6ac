package dev.starling.internal.host.listen;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bound UDP port of a world. It is confined to the loop that has opened it, unless a method states otherwise. */
public interface UdpPort {
    /** Receives the events of a port, on its loop. */
    interface Receiver {
        /**
         * Delivers a datagram. The receiver may overwrite the array, which is valid only during this call.
         *
         * @param to the local address at which it has arrived, or null if the port does not know it
         */
        void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length);

        /**
         * Returns whether clients dial this port, which must then know the local address of their datagrams. A response has to come from
         * that address (RFC 1122 §4.1.3.5), because connected sockets and NATs discard any other.
         */
        default boolean isListening() {
            return false;
        }

        /** Follows the last datagram that is available for now. */
        default void burstEnded() {}

        /** Reports that the system has refused a send. */
        default void sendFailed() {}

        /** Reports a failed read. Some systems report an ICMP message for an earlier send in this way. */
        default void readFailed() {
            sendFailed();
        }

        /** Reports that the system has closed the socket. */
        default void failed() {}
    }

    /** Returns the bound address. May be called from any thread. */
    Endpoint local();

    /** Returns the addresses at which the port receives. May be called from any thread. */
    List<IpAddress> addresses();

    /** Returns the source address of the packets to a destination. May be called from any thread. */
    IpAddress sourceFor(Endpoint to);

    /**
     * Returns whether this port is suitable for sending to a destination, and remembers that destination's zone.
     *
     * @param zone the interface of a link-local address, or the empty string
     * @throws PeerException with {@code BAD_ADDRESS} if the zone does not exist
     */
    boolean routeTo(Endpoint to, String zone);

    /** Returns whether a datagram that exceeds the path's MTU is dropped, which MTU discovery requires. */
    boolean forbidsFragmentation();

    /** Returns whether the system has granted smaller socket buffers than a fast connection needs. */
    default boolean hasCappedBuffers() {
        return false;
    }

    /**
     * Copies and sends consecutive datagrams of {@code segmentBytes}, of which the last may be shorter.
     *
     * @param from an address at which the port has received, or null to let the system choose
     */
    void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes);

    void close();
}
