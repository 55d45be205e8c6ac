package dev.starling.conformance;

import dev.starling.peer.World;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.function.Function;

/** The hosts of one case, in either world. */
interface Network extends AutoCloseable {
    /** Adds a public host ({@code OPEN}), or one behind its own NAT ({@code PRC} or {@code SYM}). */
    Host add(NatKind nat);

    @Override
    void close();

    /** A machine. The faults apply only to one behind a NAT. */
    interface Host {
        /** Runs a program on this host, and waits for its result. Sockets must be opened in such a program. */
        <T> T call(Function<World, T> program);

        /** Begins to drop all packets between this host and the internet, and returns at once. */
        void disconnect(Duration duration);

        /** Gives the NAT a new public address, with which it loses its mappings. */
        void changePublicAddress();
    }
}
