package dev.starling.peer.link;

import dev.starling.core.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The datagrams of one peer in its world: runs any machine that speaks in them, on sockets that it names. All methods may
 * be called from any thread.
 */
public interface DatagramDriver extends AutoCloseable {
    /**
     * Binds the sockets that the machine begins with. It runs from {@link DatagramRun#begin()} on.
     *
     * @throws dev.starling.peer.PeerException CANNOT_BIND with the address, why and what to do; CLOSED
     */
    <C, E> DatagramRun<C> open(DatagramJob<C, E> job);

    /**
     * Tells of the local networks that this machine is in, soon and then every few seconds, changed or not.
     *
     * @param watcher called on a thread of the world; must not block
     * @return what ends it
     */
    Watch networks(Consumer<? super List<LocalNetwork>> watcher);

    /**
     * The router by which this machine reaches other networks over IPv4, as of now; empty where there is none, or nobody knows.
     * May read a file or ask the system: not on a loop.
     */
    default Optional<IpAddress> router() {
        return Optional.empty();
    }

    /** Datagrams, bytes and drops by reason, of all machines together. */
    SortedMap<String, Long> counters();

    /** Ends all machines, as {@link DatagramRun#close()} does, and all watching. Idempotent. */
    @Override
    void close();

    /** Something that is told until it is closed. */
    @FunctionalInterface
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
