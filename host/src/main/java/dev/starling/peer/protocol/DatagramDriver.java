package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Runs datagram state machines on the UDP sockets of a world, for one peer. All methods may be called from any thread
 * unless they state otherwise.
 */
public interface DatagramDriver extends AutoCloseable {
    /**
     * Binds the initial sockets of a machine. The machine starts when {@link DatagramRun#begin()} is called.
     *
     * @throws dev.starling.peer.PeerException with {@code CANNOT_BIND} if an address cannot be bound, or {@code CLOSED}
     *     if this driver is closed
     */
    <C, E> DatagramRun<C> open(DatagramJob<C, E> job);

    /**
     * Polls the local networks of this machine. The watcher receives the list soon, and then every few seconds whether
     * or not it has changed.
     *
     * @param watcher called on a thread of the world, which need not be an event loop of this peer; must not block
     * @return a handle that stops the polling
     */
    Watch networks(Consumer<? super List<LocalNetwork>> watcher);

    /**
     * Returns the current IPv4 default gateway, or empty if there is no gateway or it cannot be determined. This may
     * read a file or query the system, so do not call it on an event loop.
     */
    default Optional<IpAddress> defaultGateway() {
        return Optional.empty();
    }

    /** Returns the datagram, byte and drop counters, summed over all machines. */
    SortedMap<String, Long> counters();

    /**
     * Stops all machines like {@link DatagramRun#close()}, and stops all network watchers. This method is idempotent.
     */
    @Override
    void close();

    /** The registration of a network watcher, which is called until the registration is closed. */
    @FunctionalInterface
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
