package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Builds one flat JSON object in compact ASCII. Keys with a null value are omitted. */
final class BodyWriter {
    private final StringBuilder out = new StringBuilder(512).append('{');

    /**
     * Adds a key. Byte strings are written in hexadecimal, numbers and booleans as literals, and all other values as
     * strings.
     */
    BodyWriter put(BodyField key, @Nullable Object value) {
        if (value == null) {
            return this;
        }
        if (out.length() > 1) {
            out.append(',');
        }
        out.append('"').append(key.json).append("\":");
        switch (value) {
            case Bytes bytes -> out.append('"').append(bytes.hex()).append('"');
            case Number number -> out.append(number);
            case Boolean truth -> out.append(truth);
            default -> StrictJson.appendString(out, value.toString());
        }
        return this;
    }

    /** Closes the object and returns its bytes. */
    Bytes end() {
        return Bytes.wrap(out.append('}').toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
