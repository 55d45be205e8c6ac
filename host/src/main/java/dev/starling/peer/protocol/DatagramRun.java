package dev.starling.peer.protocol;

import dev.starling.core.Endpoint;
import java.util.SortedMap;

/**
 * A handle to a datagram state machine that runs on an event loop with its sockets. Commands and tasks may be submitted
 * from any thread. Those submitted before {@link #begin()} are queued until then.
 *
 * @param <C> the machine's command type
 */
public interface DatagramRun<C> extends AutoCloseable {
    /**
     * Starts the machine. Call this once. It returns when the machine has been notified of its initial sockets, or
     * immediately if this handle is already closed.
     */
    void begin();

    /**
     * Queues a command for the machine without blocking. Commands are handled in order.
     *
     * @return false if the queue is full, which is counted, or if the machine has stopped
     */
    boolean command(C command);

    /**
     * Runs a task on the machine's event loop between two inputs, after everything queued earlier. Only such a task may
     * access the machine's state.
     */
    void onLoop(Runnable task);

    /** Returns the address to which one of the initial sockets is bound. */
    Endpoint local(int socket);

    /**
     * Opens a socket that joins a multicast group on one network and receives only from that network. The machine then
     * receives {@code SocketOpened} or {@code SocketFailed}. Call this only on the machine's event loop.
     *
     * @param group the group's address and port; the socket shares that port with other programs
     */
    void join(int socket, LocalNetwork network, Endpoint group);

    /** Closes a socket. Call this only on the machine's event loop. */
    void leave(int socket);

    /** Returns the datagram, byte and drop counters. */
    SortedMap<String, Long> counters();

    /**
     * Lets the machine handle its queued commands, such as a goodbye, and then closes the sockets. This method is
     * idempotent.
     */
    @Override
    void close();
}
