package dev.starling.peer.protocol;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import java.util.List;
import java.util.function.Consumer;

/**
 * The specification of a datagram state machine for {@link DatagramDriver#open}.
 *
 * @param name a human-readable name, used in thread names
 * @param machine the state machine, which is called only on its own event loop
 * @param sockets the addresses of the initial sockets, with port 0 for any free port. A socket's number is its index in
 *     this list, and the machine receives {@code SocketOpened} for each before any other input
 * @param datagramBytesMax the maximum datagram size of the protocol; longer datagrams are dropped and counted
 * @param events receives the machine's events on the machine's event loop; must not block
 * @param onFailure called once, on the machine's event loop, if the machine throws, which stops it and closes its sockets.
 *     In a simulation, the exception fails the run instead
 * @param <C> the machine's command type
 * @param <E> the machine's event type
 */
public record DatagramJob<C, E>(
        String name,
        Machine<DatagramInput<C>, DatagramOutput<E>> machine,
        List<Endpoint> sockets,
        int datagramBytesMax,
        Consumer<? super E> events,
        Consumer<? super Throwable> onFailure) {
    public DatagramJob {
        sockets = List.copyOf(sockets);
    }
}
