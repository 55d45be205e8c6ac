package dev.starling.peer;

import dev.starling.identity.Identity;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkDriver;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Where peers live: real sockets and wall clock, or the deterministic simulation. Application code that waits only
 * through this package's types ({@link #sleep}, {@link Pending#await}) runs in either.
 */
public interface World extends AutoCloseable {
    /**
     * Opens a peer with a given identity.
     *
     * @param options sets what differs from the defaults
     * @throws PeerException when an address cannot be bound or the state cannot be used
     */
    Peer peer(Identity identity, Consumer<PeerOptions> options);

    /** Opens a peer with a new identity. */
    default Peer peer(Consumer<PeerOptions> options) {
        return peer(newIdentity(), options);
    }

    /**
     * The byte streams of one more host, without a peer above them: for protocols that bring their own handshakes, such as
     * Gnutella's. The caller closes them, and the world at its end.
     */
    LinkDriver links();

    /**
     * The datagrams of one more host, without a peer above them: runs any machine that speaks in them, such as one of your own
     * protocol. The caller closes them, and the world at its end.
     */
    default DatagramDriver datagrams() {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "the " + name() + " world has no datagrams");
    }

    /** A new identity: from the system's secure random source, or from the simulation's seed. */
    Identity newIdentity();

    /** Time since the world began. */
    Duration elapsed();

    /**
     * Waits. In the simulated world virtual time passes, from a handler as well as from the code that drives it.
     *
     * @throws PeerException with {@code INTERRUPTED} when the thread is interrupted before
     */
    void sleep(Duration duration);

    /** Runs application code beside the caller's; in the simulated world it takes its turn deterministically. */
    void spawn(String name, Runnable body);

    /** An unresolved result that the caller completes; waiting for it works in this world. */
    <T> Pending<T> pending();

    /** {@code "real"} or {@code "simulated"}. */
    String name();

    /**
     * Waits until the world has been closed: the last line of a server's {@code main}. No thread of a world keeps the process
     * alive, so that a {@code main} that returns ends its peers, without a word.
     *
     * @throws PeerException with {@code INTERRUPTED} when the thread is interrupted before
     */
    default void awaitClose() {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "the " + name() + " world does not tell of its end");
    }

    /** Closes all peers: what was written to streams still arrives, as {@link Peer#close} says. */
    @Override
    void close();
}
