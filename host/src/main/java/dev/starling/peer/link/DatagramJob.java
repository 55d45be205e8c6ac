package dev.starling.peer.link;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import java.util.List;
import java.util.function.Consumer;

/**
 * A machine that speaks in datagrams, and what it needs of a world.
 *
 * @param name for people, in the names of threads
 * @param sockets where the first sockets are bound, port 0 for any; the machine knows them by their places in this list,
 *     and is told of each before anything else
 * @param datagramBytesMax the largest datagram of the protocol; longer ones are dropped and counted
 * @param events takes what the machine tells, on its loop; must not block
 * @param broken told once of what the machine threw, which has ended it and closed its sockets
 * @param <C> the machine's commands
 * @param <E> the machine's events
 */
public record DatagramJob<C, E>(
        String name,
        Machine<DatagramInput<C>, DatagramOutput<E>> machine,
        List<Endpoint> sockets,
        int datagramBytesMax,
        Consumer<? super E> events,
        Consumer<? super Throwable> broken) {
    public DatagramJob {
        sockets = List.copyOf(sockets);
    }
}
