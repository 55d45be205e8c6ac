package dev.starling.reach;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import java.util.Optional;

/** @deprecated Use {@link Connectivity}. */
@Deprecated
public final class Paths extends PathTracker {
    /** @deprecated Use {@link PathKind}. */
    @Deprecated
    public enum Way {
        RELAYED,
        DIALED,
        TCP_OPEN,
        PUNCHED,
        SPRAYED,
        MAPPED;

        /** Returns the name used in JSON output. */
        public String code() {
            return PathKind.valueOf(name()).code();
        }
    }

    Paths() {}

    /** @deprecated Use {@link Connectivity#pathKind}. */
    @Deprecated
    public static Way of(Peer peer, Connection connection) {
        return Way.valueOf(Connectivity.pathKind(peer, connection).name());
    }

    /** @deprecated Use {@link Connectivity#whyRelayed}. */
    @Deprecated
    public static Optional<String> whyRelayed(Peer peer, Connection connection) {
        return Connectivity.whyRelayed(peer, connection);
    }
}
