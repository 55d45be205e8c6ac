package dev.starling.internal.host.spi;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.util.Map;
import java.util.function.Function;

/**
 * The parts of a world that Starling's own modules use. A world whose class is internal implements this interface. A world whose class is
 * public API would expose these methods that way, so it {@linkplain #register registers} a separate object.
 */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalWorld {
    /**
     * Returns the internal view of a world.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalWorld of(World world) {
        return Internals.viewOf(world);
    }

    /** Sets the function with which {@link #of} gets the view of a final class's instances. The class calls this when it is initialized. */
    static <W extends World> void register(Class<W> type, Function<W, InternalWorld> view) {
        Internals.register(type, world -> view.apply(type.cast(world)));
    }

    /**
     * Returns a new driver for raw byte streams, without a peer. It is meant for protocols with their own handshake,
     * such as Gnutella. The caller should close it; otherwise it is closed with the world.
     */
    LinkDriver newLinkDriver();

    /** Returns the environment variables of this world's machine, such as those that name a proxy. A simulation has none. */
    Map<String, String> environment();
}
