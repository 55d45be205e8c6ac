package dev.starling.core;

/**
 * An input to the state machine of a datagram protocol, such as SRP, STUN, mDNS or the Mainline DHT.
 *
 * @param <C> the machine's command type, usually a sealed interface
 */
public sealed interface DatagramInput<C> {
    /**
     * A datagram has arrived.
     *
     * @param socket the number of the local socket, as in {@link DatagramOutput.OpenSocket}; sockets 0 and 1 are open
     *     from the start if the protocol uses two
     * @param from the observed source address
     * @param data the whole payload; ownership of the array passes to the machine
     */
    record Received<C>(int socket, Endpoint from, byte[] data) implements DatagramInput<C> {}

    /**
     * A socket has been opened, either at startup or at the machine's request.
     *
     * @param local the bound address, which is the wildcard address unless a specific one was requested
     */
    record SocketOpened<C>(int socket, Endpoint local) implements DatagramInput<C> {}

    /** A socket that the machine requested could not be opened, or has failed since it was opened. */
    record SocketFailed<C>(int socket, String reason) implements DatagramInput<C> {}

    /** The deadline returned by {@link Machine#deadlineNs()} has been reached. */
    record Tick<C>() implements DatagramInput<C> {}

    /** A command from the application or the driver. */
    record Command<C>(C command) implements DatagramInput<C> {}
}
