package dev.starling.internal.documents.rooms;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sync protocol of {@code y-protocols}. Each replica sends its state vector, receives the updates that it lacks,
 * and then receives every further update.
 */
public final class SyncMessages {
    private static final int VECTOR = 0;
    private static final int DIFFERENCE = 1;
    private static final int UPDATE = 2;

    private SyncMessages() {}

    /** Returns the first message of a replica (SyncStep1), which contains its state vector. */
    public static byte[] syncStep1(Document document) {
        return message(VECTOR, document.stateVector());
    }

    /** Wraps an update in format 1 in a message. */
    public static byte[] update(byte[] update) {
        return message(UPDATE, update);
    }

    private static byte[] message(int type, byte[] content) {
        ByteWriter out = new ByteWriter(content.length + 8);
        out.varUint(type);
        out.block(content);
        return out.toBytes();
    }

    /**
     * Handles a received message.
     *
     * @param message the bytes of the message
     * @param document the local replica
     * @param origin passed to observers and listeners if the message changes the document
     * @return the response, if one is needed
     * @throws MalformedUpdate if the message is invalid
     */
    public static Optional<byte[]> handle(byte[] message, Document document, @Nullable Object origin) {
        ByteReader in = new ByteReader(message);
        if (in.varUint() == VECTOR) {
            return Optional.of(message(DIFFERENCE, CRDT.integratedDifference(document, in.block())));
        }
        document.apply(updateIn(message), origin);
        return Optional.empty();
    }

    /** Returns the update in a message that is not a state vector, or throws {@link MalformedUpdate}. */
    static byte[] updateIn(byte[] message) {
        ByteReader in = new ByteReader(message);
        long type = in.varUint();
        if (type != DIFFERENCE && type != UPDATE) {
            throw new MalformedUpdate("received a Yjs sync message of the unknown kind " + type);
        }
        return in.block();
    }
}
