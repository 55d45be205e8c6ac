package dev.starling.net.tunnel;

import dev.starling.core.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The local sockets of UDP tunnels, and the threads that wait for them. A simulation test replaces {@link SystemUdpSockets}. */
interface UdpSockets {
    /**
     * A client's socket, and the local address to which it sends, if the port knows that.
     *
     * @param scopeId the interface of a link-local client, or 0. The equality of socket addresses ignores it
     */
    record Flow(
            InetSocketAddress client, int scopeId, @Nullable IpAddress destination) {
        Flow(InetSocketAddress client, @Nullable IpAddress destination) {
            this(client, client.getAddress() instanceof Inet6Address ip ? ip.getScopeId() : 0, destination);
        }
    }

    /** The local port of a forwarder. */
    interface Port extends Closeable {
        TunnelAddress address();

        /** Waits for datagrams, without a limit if the timeout is 0, and passes on those that have arrived. */
        void receive(long timeoutMs, BiConsumer<Flow, ByteBuffer> sink) throws IOException;

        /** Makes the current or the next {@link #receive} return. May be called from any thread. */
        void wakeup();

        /** Sends a datagram without blocking, and returns false if it was dropped. */
        boolean send(ByteBuffer payload, Flow to);

        boolean isOpen();
    }

    /** The sockets to a target, for which one thread waits. */
    interface Poller<T> extends Closeable {
        TargetSocket<T> connect(SocketAddress target) throws IOException;

        /**
         * Waits, without a limit if the timeout is 0, and returns the attachments of the readable sockets.
         *
         * @throws ClosedSelectorException if this poller is closed
         */
        List<T> select(long timeoutMs) throws IOException;

        /** Makes the current or the next {@link #select} return. */
        void wakeup();

        boolean isOpen();
    }

    /** A non-blocking socket that exchanges datagrams with one address. */
    interface TargetSocket<T> extends Closeable {
        /** Makes the poller watch this socket. */
        void register(T attachment) throws IOException;

        SocketAddress localAddress();

        /** Sends a datagram, and returns false if it was dropped. */
        boolean send(ByteBuffer payload) throws IOException;

        /** Reads a datagram into the buffer, and returns false if there is none from the target or the socket is closed. */
        boolean receive(ByteBuffer buffer) throws IOException;
    }

    Port bind(TunnelAddress local) throws IOException;

    <T> Poller<T> openPoller() throws IOException;

    /** Starts a thread that may wait for a port or a poller. */
    void startReader(String name, Runnable reader);
}
