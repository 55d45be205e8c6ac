package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.spaces.acts.Wire;
import java.util.Optional;

/**
 * The plain text of a commit or a signal.
 *
 * @param content a Yjs update in format 1, or the presence of a signal
 */
public record Change(String document, Bytes content) {
    byte[] encode() {
        return Wire.encode(out -> {
                    out.string(document);
                    Wire.write(out, content);
                })
                .backingArray();
    }

    static Optional<Change> decode(byte[] plain) {
        try {
            ByteReader in = new ByteReader(plain);
            return Optional.of(new Change(in.string(), Wire.bytes(in)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
