package dev.starling.internal.host.spi;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.Map;

/** The parts of a world that Starling's own modules use. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalWorld extends World {
    /**
     * Returns the internal view of a world.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalWorld of(World world) {
        return Internals.cast(world, InternalWorld.class);
    }

    /**
     * Returns a new driver for raw byte streams, without a peer. It is meant for protocols with their own handshake,
     * such as Gnutella. The caller should close it; otherwise it is closed with the world.
     */
    LinkDriver newLinkDriver();

    /** Returns the environment variables of this world's machine, such as those that name a proxy. A simulation has none. */
    Map<String, String> environment();
}
