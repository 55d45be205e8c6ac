package dev.starling.peer.host;

import dev.starling.peer.PeerException;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkDriver;
import java.util.SortedMap;

/** What a world does for one peer. All methods may be called from any thread unless they say otherwise. */
public interface WorldDriver {
    /**
     * The datagrams of this peer.
     *
     * @throws PeerException with UNSUPPORTED in a world that has none
     */
    default DatagramDriver datagrams() {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this world has no datagrams");
    }

    /** Runs application code on a thread of its own (virtual); in the simulated world it takes its turn. */
    void spawn(String name, Runnable body);

    /** A new place to wait. */
    WaitPoint waitPoint();

    /** The world's own counters for this peer: socket drops by reason, datagrams, bytes. */
    SortedMap<String, Long> counters();

    /**
     * Tells whoever runs the world of something that went wrong and that no caller hears of. Counters have it too.
     *
     * @param what has happened, with the values
     * @param why as far as it is known
     */
    default void warn(String what, String why) {}

    /**
     * A machine of this peer has thrown, which is a defect: the world tells whoever runs it, and closes the peer.
     *
     * @param cause what was thrown, on the machine's loop
     */
    default void broken(Throwable cause) {
        warn("a peer broke an invariant, which is a defect of Starling; please report it", cause.toString());
    }

    /**
     * Byte streams of this peer; made at the first call.
     *
     * @throws PeerException with UNSUPPORTED in a world that has none
     */
    default LinkDriver links() {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this world has no byte streams");
    }

    /** Closes sockets and ends the loop; returns when it has ended. Idempotent. Not from the loop itself. */
    void close();
}
