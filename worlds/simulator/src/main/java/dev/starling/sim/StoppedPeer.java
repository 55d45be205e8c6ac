package dev.starling.sim;

import dev.starling.identity.Identity;
import dev.starling.internal.simulator.SimHost;
import dev.starling.peer.PeerOptions;
import java.util.function.Consumer;

/**
 * A handle to a simulated peer that has left or crashed. Pass it to {@link SimulatedWorld#restart} to bring the peer
 * back on the same host, behind the same NATs. Instances are immutable; use them only on the threads of their
 * simulation.
 */
public final class StoppedPeer {
    private final Identity identity;
    private final Consumer<PeerOptions> options;
    private final SimHost host;

    StoppedPeer(Identity identity, Consumer<PeerOptions> options, SimHost host) {
        this.identity = identity;
        this.options = options;
        this.host = host;
    }

    /** Returns the identity of the absent peer. */
    public Identity identity() {
        return identity;
    }

    Consumer<PeerOptions> options() {
        return options;
    }

    SimHost host() {
        return host;
    }
}
