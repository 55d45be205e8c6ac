package dev.starling.document;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document as a value of another: only its name and options are part of that one. Whoever wants its content opens a {@link Document}
 * of his own and has it synchronised under this name.
 *
 * @param options such as {@code gc}, {@code autoLoad} and {@code meta}, where they are not as usual
 */
public record SubDocument(String guid, Map<String, @Nullable Object> options) {
    /** With the usual options. */
    public SubDocument(String guid) {
        this(guid, Map.of());
    }
}
