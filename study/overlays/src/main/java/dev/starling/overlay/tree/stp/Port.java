package dev.starling.overlay.tree.stp;

import dev.starling.core.Env;
import dev.starling.overlay.tree.stp.SpanningTreeMessage.Hello;
import org.jspecify.annotations.Nullable;

/** A bridge's state for one link. */
final class Port {
    /** The role of a port (802.1D-1998 §8.4). */
    enum Role {
        ROOT,
        DESIGNATED,
        BLOCKED
    }

    final int peer;
    Role role = Role.BLOCKED;
    /** The neighbour's last hello, or null once it has expired. */
    @Nullable
    Hello lastHello;

    long helloExpiresNs = Env.NEVER;
    /** The time at which the port starts to forward, or {@link Env#NEVER} if it is blocked or already forwarding. */
    long forwardsFromNs = Env.NEVER;

    boolean forwarding;
    /** The time until which the neighbour counts as a child, based on its own announcement. */
    long childUntilNs = Long.MIN_VALUE;

    Port(int peer) {
        this.peer = peer;
    }
}
