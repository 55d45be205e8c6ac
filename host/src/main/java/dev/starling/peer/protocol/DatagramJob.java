package dev.starling.peer.protocol;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a datagram state machine for {@link DatagramDriver#open}. Instances are immutable.
 *
 * @param <C> the machine's command type
 * @param <E> the machine's event type
 */
public final class DatagramJob<C, E> {
    private final String name;
    private final Machine<DatagramInput<C>, DatagramOutput<E>> machine;
    private final List<Endpoint> sockets;
    private final int datagramBytesMax;
    private final Consumer<? super E> events;
    private final Consumer<? super Throwable> onFailure;
    private final boolean server;
    private final @Nullable Predicate<byte[]> lowPriority;

    /**
     * Specifies a machine that is not a server, and whose datagrams all have the same priority.
     *
     * @param name a human-readable name, used in thread names
     * @param machine the state machine, which is called only on its own event loop
     * @param sockets the addresses of the initial sockets, with port 0 for any free port. A socket's number is its index in
     *     this list, and the machine receives {@code SocketOpened} for each before any other input
     * @param datagramBytesMax the maximum datagram size of the protocol; longer datagrams are dropped and counted
     * @param events receives the machine's events on the machine's event loop; must not block
     * @param onFailure called once, on the machine's event loop, if the machine throws, which stops it and closes its sockets.
     *     In a simulation, the exception fails the run instead
     */
    public DatagramJob(
            String name,
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            List<Endpoint> sockets,
            int datagramBytesMax,
            Consumer<? super E> events,
            Consumer<? super Throwable> onFailure) {
        this.name = name;
        this.machine = machine;
        this.sockets = List.copyOf(sockets);
        this.datagramBytesMax = datagramBytesMax;
        this.events = events;
        this.onFailure = onFailure;
        server = false;
        lowPriority = null;
    }

    private DatagramJob(DatagramJob<C, E> base, boolean server, @Nullable Predicate<byte[]> lowPriority) {
        name = base.name;
        machine = base.machine;
        sockets = base.sockets;
        datagramBytesMax = base.datagramBytesMax;
        events = base.events;
        onFailure = base.onFailure;
        this.server = server;
        this.lowPriority = lowPriority;
    }

    /**
     * Returns a copy for a machine that responds to clients. An initial socket on a wildcard address then sends to each client from the
     * address that the client has used (RFC 1122 §4.1.3.5), because connected sockets and NATs discard a response from any other.
     *
     * <p>The driver does not limit the number of a server's sockets. A server that opens sockets for its clients needs its own limit.
     */
    public DatagramJob<C, E> asServer() {
        return new DatagramJob<>(this, /* server= */ true, lowPriority);
    }

    /**
     * Returns a copy in which some datagrams have a low priority. If more arrive than the machine can handle, the driver may deliver the
     * others first and drop these. The kernel would delay and drop all alike, including keep-alives and congestion signals.
     *
     * @param test receives unvalidated datagrams on the machine's event loop; it must be fast and have no side effects
     */
    public DatagramJob<C, E> lowPriority(Predicate<byte[]> test) {
        return new DatagramJob<>(this, server, Objects.requireNonNull(test, "test"));
    }

    /** Returns the test for datagrams of a low priority, if there is one. */
    public Optional<Predicate<byte[]>> lowPriority() {
        return Optional.ofNullable(lowPriority);
    }

    /** Returns whether this job comes from {@link #asServer}. */
    public boolean isServer() {
        return server;
    }

    /** Returns the human-readable name. */
    public String name() {
        return name;
    }

    /** Returns the state machine. */
    public Machine<DatagramInput<C>, DatagramOutput<E>> machine() {
        return machine;
    }

    /** Returns the addresses of the initial sockets. */
    public List<Endpoint> sockets() {
        return sockets;
    }

    /** Returns the maximum datagram size. */
    public int datagramBytesMax() {
        return datagramBytesMax;
    }

    /** Returns the receiver of the machine's events. */
    public Consumer<? super E> events() {
        return events;
    }

    /** Returns the receiver of the machine's exception. */
    public Consumer<? super Throwable> onFailure() {
        return onFailure;
    }
}
