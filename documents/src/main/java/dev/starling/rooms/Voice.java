package dev.starling.rooms;

import dev.starling.encoding.PeerId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Through whom a client is here: only he says something about it. */
sealed interface Voice {
    /** This peer's application. */
    enum Own implements Voice {
        APPLICATION
    }

    /** A browser that is connected with this peer. */
    final class Visitor implements Voice {
        final long number;
        final Set<Long> clients = new LinkedHashSet<>();
        /** Whether it has answered our first message: from then on what it says of clients may be an echo of ours. */
        boolean answered;

        /** Whether it is told where else the room can be entered. */
        boolean wantsDoors;

        /** Whether it gets long messages in pieces. */
        boolean takesPieces;

        /** Once it has said that it takes glimpses, which {@code y-websocket} does not know. */
        @Nullable
        Taker taker;

        Visitor(long number) {
            this.number = number;
        }
    }

    /** Another peer. */
    final class Member implements Voice {
        final PeerId peer;
        List<String> doors = List.of();
        long silentFromNs;
        /** Whether its glimpses come to us without the topic, which is slower: what comes there is older. */
        boolean beside;

        Member(PeerId peer) {
            this.peer = peer;
        }
    }
}
