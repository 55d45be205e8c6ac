package dev.starling.core;

/**
 * An output of the state machine of a datagram protocol.
 *
 * @param <E> the machine's event type, usually a sealed interface
 */
public sealed interface DatagramOutput<E> {
    /**
     * Sends one datagram. Sending never blocks, and the datagram may be lost. The driver counts the datagrams that it
     * drops.
     *
     * @param socket the number of the local socket to send from
     * @param data the whole payload; the machine must not use the array afterwards
     */
    record Send<E>(int socket, Endpoint to, byte[] data) implements DatagramOutput<E> {}

    /**
     * Opens an additional socket on the peer's IP address. The driver responds with a
     * {@link DatagramInput.SocketOpened} or a {@link DatagramInput.SocketFailed} that has the same socket number.
     *
     * @param port the port to bind, or 0 for any free port
     */
    record OpenSocket<E>(int socket, int port) implements DatagramOutput<E> {
        /** Opens a socket on any free port. */
        public OpenSocket(int socket) {
            this(socket, 0);
        }
    }

    /** Closes a socket. Datagrams that still arrive at it are lost. */
    record CloseSocket<E>(int socket) implements DatagramOutput<E> {}

    /** Delivers an event to the application or the driver. */
    record Notify<E>(E event) implements DatagramOutput<E> {}
}
