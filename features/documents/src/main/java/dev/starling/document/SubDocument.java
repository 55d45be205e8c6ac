package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A reference to another document, used as a value. Only its id and options are part of the enclosing document. To read
 * its content, open a {@link Document} and synchronize it under that id.
 *
 * @param guid the id of the referenced document
 * @param options the Yjs options that differ from their defaults, such as {@code gc}, {@code autoLoad} and {@code meta}
 */
public record SubDocument(String guid, Map<String, @Nullable Object> options) {
    /** Creates a reference with the default options. */
    public SubDocument(String guid) {
        this(guid, Map.of());
    }
}
