package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.Pin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The text by which a document refers to a file. It has a fixed length, and is recognized in any string of an update.
 *
 * @param key the file's own key
 */
public record Reference(Pin pin, Bytes key) {
    private static final String PREFIX = "starling-file:";
    private static final int BYTES = Wire.ID_BYTES + Long.BYTES + Wire.ID_BYTES;
    private static final int CHARS = PREFIX.length() + BYTES / 3 * 4;

    /** The largest number that the encoding of a pin has. */
    private static final long SIZE_MAX = (1L << 53) - 1;

    public String text() {
        ByteBuffer content = ByteBuffer.allocate(BYTES)
                .put(pin.id().backingArray())
                .putLong(pin.size())
                .put(key.backingArray());
        return PREFIX + Base64.getUrlEncoder().encodeToString(content.array());
    }

    /** Returns empty if the text is not exactly one reference. */
    public static Optional<Reference> parse(String text) {
        if (text.length() != CHARS || !text.startsWith(PREFIX) || text.endsWith("=")) {
            return Optional.empty();
        }
        byte[] content;
        try {
            content = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
        } catch (IllegalArgumentException otherText) {
            return Optional.empty();
        }
        long size = ByteBuffer.wrap(content).getLong(Wire.ID_BYTES);
        return size < 0 || size > SIZE_MAX
                ? Optional.empty()
                : Optional.of(new Reference(
                        new Pin(Bytes.of(content, 0, Wire.ID_BYTES), size),
                        Bytes.of(content, BYTES - Wire.ID_BYTES, Wire.ID_BYTES)));
    }

    /** Returns the pins of all references in a Yjs update in format 1, which has its strings in UTF-8. */
    static List<Pin> pinsIn(Bytes update) {
        if (update.length() < CHARS) {
            return List.of();
        }
        String text = new String(update.backingArray(), StandardCharsets.ISO_8859_1);
        Set<Pin> pins = new LinkedHashSet<>();
        for (int at = text.indexOf(PREFIX); at >= 0 && at + CHARS <= text.length(); at = text.indexOf(PREFIX, at + 1)) {
            parse(text.substring(at, at + CHARS)).ifPresent(reference -> pins.add(reference.pin()));
        }
        return List.copyOf(pins);
    }

    @Override
    public String toString() {
        return "the file " + pin.id().hex();
    }
}
