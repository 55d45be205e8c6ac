package dev.starling.peer.names;

import dev.starling.peer.PeerException;
import dev.starling.peer.link.Resolving;
import java.util.function.Consumer;

/** Queries the TXT records of a name. The link drivers of both worlds and a host's {@code ProtocolHost} implement it. */
public interface TxtResolver {
    /**
     * Starts one query. This method and the cancellation of its result may be called from any thread.
     *
     * @param response called at most once, on any thread, and must not block. It receives {@link TxtRecords#NONE} if the name has no such records,
     *     and is not called if no name server responds, so the caller needs a timeout
     */
    Resolving resolveTxt(String name, Consumer<TxtRecords> response);

    /**
     * Returns the resolver of a link driver or a host.
     *
     * @throws PeerException with {@code UNSUPPORTED} if its world has none
     */
    static TxtResolver of(Object owner) {
        if (owner instanceof TxtResolver resolver) {
            return resolver;
        }
        throw new PeerException(
                PeerException.Code.UNSUPPORTED, "this world cannot query TXT records; use RealWorld or SimulatedWorld");
    }
}
