package dev.starling.document;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The messages by which two copies of a document become equal: each sends its state vector, gets what it lacks, and then every update. As
 * {@code y-protocols} has them.
 */
public final class SyncMessages {
    private static final int VECTOR = 0;
    private static final int DIFFERENCE = 1;
    private static final int UPDATE = 2;

    private SyncMessages() {}

    /** What a copy says first. */
    public static byte[] hello(Document document) {
        return message(VECTOR, document.stateVector());
    }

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
     * Takes in a message.
     *
     * @param origin for those who hear of the change
     * @return what is to be answered
     * @throws MalformedUpdate when it is none
     */
    public static Optional<byte[]> received(byte[] message, Document document, @Nullable Object origin) {
        ByteReader in = new ByteReader(message);
        long type = in.varUint();
        if (type == VECTOR) {
            return Optional.of(message(DIFFERENCE, document.difference(in.block())));
        }
        if (type != DIFFERENCE && type != UPDATE) {
            throw new MalformedUpdate("a message of the unknown kind " + type);
        }
        document.apply(in.block(), origin);
        return Optional.empty();
    }
}
