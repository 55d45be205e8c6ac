package dev.starling.internal.documents.rooms;

import dev.starling.encoding.PeerId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The source through which a client is in a room. Only that source may update the client's state. */
sealed interface PresenceSource {
    /** The local application. */
    enum Own implements PresenceSource {
        APPLICATION
    }

    /** A browser that is connected to this peer. */
    final class Visitor implements PresenceSource {
        final long number;
        final Set<Long> clients = new LinkedHashSet<>();
        /**
         * Whether the browser has responded to the first message. From then on, its awareness updates may be echoes.
         */
        boolean answered;

        /** The first client that the browser has named, which is its own unless it has none. */
        OptionalLong firstNamed = OptionalLong.empty();

        /** Whether the browser receives the URLs of the room's peers. */
        boolean wantsUrls;

        /** Whether the browser receives long messages in fragments. */
        boolean acceptsFragments;

        /**
         * Present once the browser has requested ephemeral updates, which plain {@code y-websocket} clients never do.
         */
        @Nullable
        EphemeralWindow window;

        Visitor(long number) {
            this.number = number;
        }
    }

    /** A remote peer. */
    final class Member implements PresenceSource {
        final PeerId peer;
        List<String> urls = List.of();
        long silentFromNs;
        /**
         * Whether its ephemeral updates arrive on a direct stream. Those in the topic are then older, and are ignored.
         */
        boolean direct;

        Member(PeerId peer) {
            this.peer = peer;
        }
    }
}
