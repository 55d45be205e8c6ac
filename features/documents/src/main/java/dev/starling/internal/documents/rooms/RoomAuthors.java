package dev.starling.internal.documents.rooms;

import dev.starling.encoding.PeerId;
import java.util.Optional;

/** What a room needs of a document whose authors are verified. Its browsers act as this peer. The room calls it under the document's lock. */
public interface RoomAuthors {
    /** Returns a new client id under which a browser may insert, or 0 if this peer may not write. */
    long lendClient();

    /** Returns a number that differs once other changes are withdrawn. A browser that has seen another one has an outdated document. */
    long revision();

    /** Commits a browser's update, or returns why it is refused. */
    Optional<String> apply(byte[] update, Object origin);

    /** Returns the name of another peer's person, or of this peer's. */
    String nameOf(Optional<PeerId> peer);

    /** Returns the name of the person that inserts under a client id, or an empty string. */
    String authorOf(long client);
}
