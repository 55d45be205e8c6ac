package dev.starling.peer.link;

import dev.starling.core.Endpoint;
import java.util.SortedMap;

/**
 * A machine on its sockets. Commands and tasks may come from any thread, also before {@link #begin()}, which they then wait
 * for.
 *
 * @param <C> the machine's commands
 */
public interface DatagramRun<C> extends AutoCloseable {
    /**
     * Begins to run the machine; once. Returns when it has been told of its first sockets, or at once where the run has been
     * closed in the meantime.
     */
    void begin();

    /**
     * Queues a command for the machine; commands are handled in order.
     *
     * @return false, and counted, when the queue is full; false when the run is over
     */
    boolean command(C command);

    /** Runs a task between two inputs, after what was queued before: the only place where the machine may be looked at. */
    void onLoop(Runnable task);

    /** Where one of the first sockets is bound. */
    Endpoint local(int socket);

    /**
     * Opens a socket in a multicast group on one network; it hears no other. The answer is the machine's: {@code SocketOpened}
     * or {@code SocketFailed}. On the loop only.
     *
     * @param group where others of the group send to; the socket is bound to its port, beside those of other programs
     */
    void join(int socket, LocalNetwork network, Endpoint group);

    /** Closes a socket. On the loop only. */
    void leave(int socket);

    /** Datagrams, bytes and drops by reason. */
    SortedMap<String, Long> counters();

    /** Lets the machine handle the commands that wait, such as a farewell, and closes the sockets. Idempotent. */
    @Override
    void close();
}
