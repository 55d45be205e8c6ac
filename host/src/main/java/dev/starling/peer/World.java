package dev.starling.peer;

import dev.starling.identity.Identity;
import dev.starling.peer.protocol.DatagramDriver;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The runtime in which peers run: either real sockets and the system clock ({@code RealWorld}), or a deterministic
 * simulation with virtual time ({@code SimulatedWorld}). Application code runs unchanged in both if it starts threads
 * only with {@link #spawn} and waits only through Starling's methods, such as {@link #sleep} and {@link Pending#await}.
 *
 * <p>The real world is thread-safe. A simulated world may be used only from the thread that drives it and from the
 * handlers and tasks that it runs.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface World extends AutoCloseable {
    /**
     * Opens a peer with the given identity and binds its listen addresses. Does not wait for connections to bootstrap
     * peers.
     *
     * @param options a callback that configures the peer, called once on the calling thread
     * @throws PeerException with {@code BAD_ADDRESS} if an address is malformed, {@code CANNOT_BIND} if it cannot be
     *     bound, {@code STORAGE} if the stored state cannot be used, {@code UNSUPPORTED} if options conflict, or
     *     {@code CLOSED} if the world is closed
     */
    Peer peer(Identity identity, Consumer<PeerOptions> options);

    /** Opens a peer with a new identity. See {@link #peer(Identity, Consumer)}. */
    default Peer peer(Consumer<PeerOptions> options) {
        return peer(newIdentity(), options);
    }

    /**
     * Returns a new driver for datagram state machines, without a peer. It is meant for custom UDP protocols. The
     * caller should close it; otherwise it is closed with the world.
     */
    DatagramDriver newDatagramDriver();

    /**
     * Generates an identity from the system's secure random source, or deterministically from the seed of a simulation.
     */
    Identity newIdentity();

    /**
     * Returns the real or virtual time since this world was created, by the monotonic clock of the caller's machine. That clock may
     * stop while the machine sleeps.
     */
    Duration elapsed();

    /**
     * Blocks for the given duration. A simulation advances virtual time instead, whether the caller is a handler or the
     * thread that drives it.
     *
     * @throws PeerException with {@code INTERRUPTED} if the thread is interrupted
     */
    void sleep(Duration duration);

    /**
     * Runs {@code body} on a new thread with the given name and returns immediately. A simulation schedules the thread
     * deterministically.
     */
    void spawn(String name, Runnable body);

    /** Returns a new incomplete result, for which threads can wait in this world. */
    <T> Pending<T> pending();

    /** Returns the wall clock, in UTC. In a simulation, it shows virtual time. */
    Clock clock();

    /**
     * Returns a random generator that all threads of this world may share. It is a {@code SecureRandom} in the real world,
     * and derived from the seed in a simulation.
     */
    RandomGenerator random();

    /**
     * Returns a new executor that runs up to this many tasks at a time, like {@code Executors.newScheduledThreadPool}. In a
     * simulation, its delays and its futures use virtual time. Closing the world stops it.
     */
    ScheduledExecutorService newScheduledExecutor(int threads);

    /**
     * Returns a new reentrant lock. In a simulation, it and its conditions block in virtual time, so a handler may wait while
     * it holds the lock.
     */
    Lock newLock();

    /** Returns a new FIFO queue with a positive capacity. In a simulation, it blocks in virtual time. */
    <T> BlockingQueue<T> newQueue(int capacity);

    /**
     * Marks a place in a task at which a fault would hurt, such as between the check of a lease and its use. A simulation test often
     * crashes, freezes or disconnects the machine exactly here. In the real world, and outside a task, this method does nothing.
     *
     * @param name a constant that names the place in reports
     */
    default void faultPoint(String name) {}

    /** Returns {@code "real"} or {@code "simulated"}. */
    String name();

    /** Returns whether this world is a simulation with virtual time. */
    default boolean isSimulated() {
        return name().equals("simulated");
    }

    /**
     * Blocks until this world has been closed. Call this at the end of a server's {@code main}. A world's threads do
     * not prevent the JVM from exiting, so its peers would otherwise stop silently when {@code main} returns.
     *
     * @throws PeerException with {@code INTERRUPTED} if the thread is interrupted
     */
    void awaitClose();

    /**
     * Drains all peers at once as described in {@link Peer#drain}, and then {@linkplain #close closes} this world. No peer closes
     * before all have finished. It does not wait for the tasks of {@link #spawn}.
     *
     * @return what was cut off, for all peers together
     */
    DrainReport drain(Duration timeout);

    /**
     * Closes all peers and then the world. Blocks while published data and data written to streams is delivered, as described in
     * {@link Peer#close}. All peers share one wait for their published data, and none closes before it has ended.
     *
     * <p>Every loop around a wait ends. In the real world, waits return at once as if they had timed out, so that cleanup can run, and a
     * thread that keeps waiting gets a {@link PeerException} with {@code CLOSED}. A simulation unwinds its tasks.
     *
     * @throws PeerException as {@link Peer#close} does, except in a simulation, which leaves no peer that could miss a message
     */
    @Override
    void close();
}
